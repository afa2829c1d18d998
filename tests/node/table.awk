# Passes on what the plays said, and adds the table of lost requests and the count. Exit 1 if one failed.
# A step's line is: ok|FAILED|seen OPERATOR PLAY STEP: LOST of SENT ...
{ print }
$1 == "ok" { passed++ }
$1 == "FAILED" { failed++ }
$1 ~ /^(ok|FAILED|seen)$/ && $6 == "of" {
    step = substr($4, 1, length($4) - 1)
    if (!($3 in known_plays)) { known_plays[$3]; plays[++play_count] = $3 }
    played[step]
    lost[$2, $3, step] += $5
    sent[$2] += $7
}
function cell(operator, play, step) { return (operator, play, step) in lost ? lost[operator, play, step] : "–" }
END {
    count = split("install add good cold testers shares switch manual upgrade bad tenth relapse smoke config shared-config abort half promote revert turn-back second-fix crash uninstall delete remove update", order, " ")
    for (s = 1; s <= count; s++) if (order[s] in played) steps[++step_count] = order[s]
    beside = "flagger" in sent
    printf "\nLost requests%s, of %d%s:\n\n| play |", beside ? ", Coalmine / Flagger" : "", sent["coalmine"], beside ? " / " sent["flagger"] : ""
    for (s = 1; s <= step_count; s++) printf " %s |", steps[s]
    printf "\n| --- |"
    for (s = 1; s <= step_count; s++) printf " --- |"
    for (p = 1; p <= play_count; p++) {
        printf "\n| %s |", plays[p]
        for (s = 1; s <= step_count; s++) {
            ours = cell("coalmine", plays[p], steps[s])
            printf " %s |", ours == "–" ? "" : ours (beside ? " / " cell("flagger", plays[p], steps[s]) : "")
        }
    }
    printf "\n\n%d passed, %d failed\n", passed, failed
    exit (failed > 0 || play_count == 0)
}
