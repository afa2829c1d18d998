# shellcheck shell=bash
# Runs the steps of a long check, and prints the time and the CPU seconds of each. A step that exits 77 was skipped, with its reason as last line.
steps_dir=$(mktemp -d) steps_beside=()
trap 'rm -rf "$steps_dir"' EXIT

# A goal of make also succeeds if it could run nothing, or only a part. Its last line says so.
step_verdict() { # STATUS LAST_LINE
    case $1:$2 in
    77:* | '0:0 passed,'* | '0:skipped: '* | 0:*': SKIPPED: '*) echo skipped ;;
    0:*' failed, '[1-9]*' skipped'*) echo 'in part' ;;
    0:*) echo ok ;;
    *) echo FAILED ;;
    esac
}
step() { # COMMAND...
    local start=$SECONDS output=$steps_dir/output-$BASHPID words=$* status verdict user system TIMEFORMAT='%0U %0S'
    echo "== $words"
    # In a subshell, `time` does not count other steps that end meanwhile.
    (
        time "$@" 2>&3 3>&-
    ) 3>&2 2>"$output.cpu" | tee "$output"
    status=${PIPESTATUS[0]}
    read -r user system < <(tail -n 1 "$output.cpu")
    verdict=$(step_verdict "$status" "$(grep -av '^make.*: Leaving directory' "$output" | tail -n 1)")
    printf '%5d s  %-7s %5d s of CPU  %s\n' $((SECONDS - start)) "$verdict" $((user + system)) "${words:0:100}" | tee -a "$steps_dir/times"
    return "$status"
}
# The same in the background. Its output follows at the end.
beside() { # COMMAND...
    step "$@" >"$steps_dir/beside-${#steps_beside[@]}" 2>&1 </dev/null &
    steps_beside+=($!)
}
await_steps() {
    local i
    for i in "${!steps_beside[@]}"; do
        wait "${steps_beside[i]}"
        cat "$steps_dir/beside-$i"
    done
    steps_beside=()
}
# Prints all times, and ends the script: with 1 if a step failed.
finish_steps() {
    await_steps
    echo "== the steps"
    cat "$steps_dir/times"
    printf '%5d s  in all\n' $SECONDS
    ! grep -q '^ *[0-9]* s  FAILED' "$steps_dir/times"
    exit
}
