# shellcheck shell=bash
# until_true COMMAND...: wait until it succeeds. To be sourced.
# It gives up when the process that was started last has ended, because nothing will change then, and after ten minutes, which
# is a hang on any machine. WITHIN=SECONDS sets a shorter limit.
until_true() {
    local start=$SECONDS end=$((SECONDS + ${WITHIN:-600}))
    until "$@" >/dev/null 2>&1; do
        if ! kill -0 $! 2>/dev/null || [ $SECONDS -gt $end ]; then
            "$@" >/dev/null 2>&1
            return
        fi
        # A call of kubectl takes about 0.1 s of CPU, so poll less often after the first two seconds.
        if [ $((SECONDS - start)) -lt 2 ]; then sleep 0.1; else sleep 0.25; fi
    done
}
