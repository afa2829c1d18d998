#!/usr/bin/env bash
# The terminal, the JSON, the database and the page agree on where a result comes from.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/replayed_export.sh
. "$root/tests/support/replayed_export.sh"
command -v gnuplot >/dev/null || skip 'gnuplot is missing'

page() { # OPTION...: its text is then the output; the pictures are left out
    PATH=/nonexistent exits 0 "$coalmine" report r.db -o r.html "$@"
    sed -n '/<header/,$s/<[^>]*>//gp' r.html | sed 's/&quot;/"/g' >"$out"
}
sweep() { # OPTION...: sets `answer` to the sentences above the table
    canary
    exits 0 "$coalmine" sweep c.yaml --runs 200 --db r.db "$@"
    answer=$(sed '/^$/,$d' "$out" | paste -sd ' ')
}
ranking() { sqlite3 r.db 'SELECT value FROM sweep_ranking, json_each(settings) WHERE sweep = (SELECT max(sweep) FROM sweeps) ORDER BY rank' | xargs; }

test_the_notes_on_an_export_are_everywhere() {
    panel p99 '230 ms'
    scenario 'request-duration: {csv: panel.csv}' 'clock: 2026-03-13 13:00:00'
    exits 0 "$coalmine" simulate s.yaml --db r.db
    says 'clock is outside the rows'
    says 'request-success-rate has no data, so its values are assumed'
    sed -n '/^panel.csv/,$p' "$out" >notes
    sqlite3 r.db 'SELECT notes FROM runs' | diff notes -
    "$coalmine" simulate s.yaml -o json | jq -r '.[0].notes[]' | diff notes -
    page
    grep -Fxf notes "$out" | diff notes -
    says 'Simulated release of prod/shop'
    says 'request-success-rate (assumed)'
    does_not_say 'request-duration (assumed)'
    exits 0 "$coalmine" report r.db -o r.svg
    equals "$(grep -c 'assumed: no data' r.svg)" 1
}
test_stated_numbers_are_not_called_assumed() {
    panel p99 '230 ms'
    scenario 'request-duration: {csv: panel.csv}, request-success-rate: 99.5'
    exits 0 "$coalmine" simulate s.yaml
    does_not_say assumed
}
test_a_recorded_release_is_not_called_simulated() {
    gzip -dc "$root/tests/golden/stored/flight-1.db.gz" >r.db
    page
    says default/web
    does_not_say Simulated
}

test_the_page_of_a_sweep_opens_with_the_worst_case() {
    sweep --set analysis.threshold=3,5 --rps 1,5,20 --errors 0.5%,2%
    local stopped
    stopped=$(sqlite3 r.db "SELECT printf('%.1f', 100 * min(p_rollback)) FROM sweep_points JOIN sweep_ranking USING (settings) WHERE rank = 1 AND release = 'bad'")
    [[ $answer == *"stops $stopped% of bad releases (at 1 req/s and 2% errors)"* ]]
    page
    [[ $(paste -sd ' ' "$out") == *"Worst case: ${answer#*worst case: }"* ]]
}
test_a_sample_without_a_wrong_verdict_gives_its_size() {
    sweep --rps 500
    [[ $answer == *'rolls back 0 of 200 healthy releases (at 0.1% errors), and stops 200 of 200 bad releases (at 5% errors).'* ]]
}
test_the_page_has_the_caveat_on_scrapes() {
    sweep --rps 20 --errors 0.5% --runs 1000 --set analysis.threshold=3 --set provider=contour --comply counted-requests # rate() in exact windows
    [[ $answer == *'With --scrape-interval 15s'* ]]
    page
    says "With --${answer#*With --}"
}
test_the_most_accurate_setting_may_still_miss_too_much() {
    sweep --rps 5 --errors 0.9%,2% --set analysis.threshold=1,5
    page
    says 'Most accurate of 2 settings: threshold 5'
    says 'At 5 req/s, this setting misses over 5% of the bad releases'
    exits 0 "$coalmine" report r.db --picture pareto -o r.svg
    grep -q 'most accurate, but wrong too often' r.svg
    exits 0 "$coalmine" report r.db --picture curve -o r.svg
    grep -q '5 (most accurate)' r.svg
    sweep --rps 200 --set analysis.threshold=3,5
    page --sweep 2
    does_not_say 'this setting misses'
}
test_a_map_of_healthy_and_bad_releases_has_no_better_shade() {
    sweep --set analysis.threshold=2,5 --rps 100
    page
    does_not_say 'Heat maps'
    exits 0 "$coalmine" report r.db --picture heatmap -o r.svg
    grep -q 'darker is more rollbacks' r.svg
}
test_a_page_has_a_map_of_the_error_rates_on_request() {
    sweep --set analysis.threshold=2,5 --rps 100
    page --x error-rate
    says 'Heat maps'
    exits 0 "$coalmine" report r.db --y error-rate -o r.html
    grep -q 'Darker is more rollbacks' r.html
    equals "$(grep -c 'light in every map' r.html)" 0
}

test_the_written_setting_wins_a_tie() {
    sweep --rps 200 --set 'analysis.metrics[0].thresholdRange.min=97,98,99,90'
    [[ $answer == *'min=99 '*'3 settings tie at 0.1% and 5% errors, so your current one comes first'* ]]
    equals "$(sed -n 's/^[0-9]\. .*=//p' "$out" | xargs)" '99 (current) 97 98 90'
    equals "$(ranking)" '99 97 98 90'
    page
    says 'in a tie: metrics[0].thresholdRange.min 99'
    says '3 settings tie at 0.1% and 5% errors'
}
test_the_written_setting_may_be_spelt_differently() {
    sweep --rps 200 --set analysis.interval=2m,60s
    equals "$(ranking)" '60s 2m'
    sweep --rps 200 --set watch=5m,null
    says '1. watch=null'
}
test_an_omitted_annotation_equals_its_default() {
    sweep --rps 200 --runs 10 --set watch=5m,0s --set judge.request-duration=consecutive,threshold
    says '1. watch=0s judge.request-duration=threshold'
    sed -i 's|namespace: prod|&, annotations: {coalmine.dev/watch: 5m}|' c.yaml
    exits 0 "$coalmine" sweep c.yaml --rps 200 --runs 10 --set watch=0s,5m
    says '1. watch=5m'
}
test_a_tie_of_other_settings_keeps_their_order() {
    sweep --rps 200 --set analysis.threshold=4,2
    [[ $answer == *'they keep the order of --set'* ]]
    equals "$(ranking)" '4 2'
}
test_a_better_setting_beats_the_written_one() {
    sweep --rps 1 --set analysis.threshold=5,2
    says 'Most accurate of 2 settings: analysis.threshold=2'
    does_not_say ' tie'
}

test_the_legend_stands_beside_the_curves() {
    local setting
    for setting in threshold=2,5 'metrics[request-success-rate].thresholdRange.min=98,99'; do
        sweep --rps 20 --set "analysis.$setting"
        exits 0 "$coalmine" report r.db --picture curve -o r.svg --keep kept
        # gnuplot knows where the plot ends, and the SVG has the place of each text.
        plot_ends=$(cd kept && gnuplot -e 'load "picture.gp"; print int(GPVAL_TERM_XMAX)' 2>&1)
        title_begins=$(grep -B1 -F ">${setting%=*}<" r.svg | sed -n 's/.*translate(\([0-9]*\).*/\1/p')
        [ "$title_begins" -gt "$plot_ends" ] && [ $((title_begins + 7 * ${#setting})) -lt 1200 ] ||
            fail "the plot ends at $plot_ends, and the legend begins at $title_begins"
    done
    exits 0 "$coalmine" report r.db -o r.html
    grep -q 'Among the lines: .* (most accurate)' r.html
}

test_the_legend_fits_on_a_phone() {
    local height last
    sweep --rps 20 --set analysis.threshold=1..7
    exits 0 "$coalmine" report r.db -o r.html
    # The first picture is the curve, and 7 is the last entry of its legend.
    grep -m1 -o '<source[^>]*base64,[^"]*' r.html | sed 's/.*base64,//' | base64 -d >phone.svg
    height=$(sed -n 's/.*viewBox="0 0 420 \([0-9]*\).*/\1/p' phone.svg)
    last=$(grep -B1 '>7<' phone.svg | sed -n 's/.*translate([0-9.]*,\([0-9]*\).*/\1/p')
    [ "$last" -le $((height - 4)) ] || fail "the legend ends at $last, and the picture at $height"
}

test_a_database_of_0_16_1_is_drawn_and_takes_new_results() {
    gzip -dc "$root/tests/golden/stored/run-and-sweep-0.16.1.db.gz" >r.db
    exits 0 "$coalmine" report r.db --run bad -o r.svg
    page --run bad
    says 'rolled back after 9m'
    page --sweep 1
    says 'Most accurate of 2 settings: threshold 2'
    says 'of bad releases (at 1 req/s and 5% errors)'
    sweep --rps 200 --set analysis.threshold=3,5
    equals "$(ranking)" '5 3'
    panel p99 '230 ms'
    scenario 'request-duration: {csv: panel.csv}'
    exits 0 "$coalmine" simulate s.yaml --db r.db
    equals "$(sqlite3 r.db 'SELECT count(notes), (SELECT count(*) FROM sweeps) FROM runs')" '1|2'
}

run_cases
