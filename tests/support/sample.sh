# shellcheck shell=bash
# Set `step` and `offset` for a test that runs one case in SAMPLE_STEP, and say so. SAMPLE_OFFSET chooses the cases.
choose_sample() { # WHAT_A_CASE_IS
    step=${SAMPLE_STEP:-1}
    offset=$((${SAMPLE_OFFSET:-0} % step))
    [ "$step" = 1 ] || echo "left out: all but one $1 in $step, at offset $offset"
}
