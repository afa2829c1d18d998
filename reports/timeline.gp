# The picture of one rollout: phases, traffic, metrics against their bounds, webhooks, alerts and warnings.
#
# `coalmine report` writes the variables used here in front of this file, and the .dat files beside it:
#   title, subtitle, verdict, verdict_color   header
#   late_onset, late_advice                   two more lines, if an export turns bad after the last check
#   x0, x1, x_step, x_marks                   time axis, in seconds since the run began
#   left, right                               margins, in pixels
#   height, top_traffic, bottom_traffic, ...  where the panels stand, in pixels from the upper edge
#   metrics, name[], unit[], y0[], y1[], ...  one panel per metric
#   assumed[]                                 1 if the metric has no data
#   left_out                                  the number of metrics without a panel
#   hooks, hook[]                             one lane per webhook
#   traffic                                   what the weights are shares of
#   crowd                                     the counts of the releases, if they are too many to label
# Keep it readable: `coalmine report --keep DIR` hands it to people who want their own picture.

set encoding utf8
unset key
set border 0
set style fill solid 1.0 noborder
set samples 2
set xrange [x0:x1]
set xtics x_step scale 0 format "" textcolor rgb "#57606a"
set ytics scale 0 textcolor rgb "#57606a"
set grid xtics lt 1 lw 1 lc rgb "#e6e9ed"
set multiplot

at(pixels) = 1.0 - pixels / height
margin = right < 40 ? 2 : 40 # where the names begin
mark = crowd eq "" ? mark : 0.55 * mark
set lmargin at screen left / width
set rmargin at screen 1.0 - right / width

# ---- header -----------------------------------------------------------------------------------------------
set label 1 title at screen margin / width, screen at(40) font font_title textcolor rgb "#1f2328"
set label 2 subtitle at screen margin / width, screen at(72) textcolor rgb "#57606a"
set label 3 verdict at screen 1.0 - right / width, screen at(40) right font font_title textcolor rgb verdict_color
set label 5 late_onset at screen margin / width, screen at(102) font font_bold textcolor rgb verdict_color
set label 6 late_advice at screen margin / width, screen at(128) textcolor rgb "#1f2328"

# ---- what happened from outside, as labels above the phases ------------------------------------------------
set tmargin at screen at(top_marks)
set bmargin at screen at(bottom_marks)
set yrange [0:mark_rows]
unset ytics
unset grid
set label 4 crowd at graph 0, graph 0.6 textcolor rgb "#1f2328"
plot "marks.dat" using ($4 == 0 ? $1 : NaN):(mark_rows - $3 - 0.5):5:2 with labels left offset 0.6,0 textcolor rgb variable, \
     "" using ($4 == 1 ? $1 : NaN):(mark_rows - $3 - 0.5):5:2 with labels right offset -0.6,0 textcolor rgb variable, \
     "" using 1:(0):(0):(mark_rows - $3):2 with vectors nohead lw 1.5 lc rgb variable
unset label 1; unset label 2; unset label 3; unset label 4; unset label 5; unset label 6

# ---- phases ------------------------------------------------------------------------------------------------
set tmargin at screen at(top_phases)
set bmargin at screen at(bottom_phases)
set yrange [0:1]
plot "phases.dat" using 1:(0):1:2:(0):(1):3 with boxxyerror lc rgb variable, \
     "" using (($1 + $2) / 2):(0.5):4 with labels textcolor rgb "#1f2328", \
     "marks.dat" using 1:(0):(0):(1):2 with vectors nohead lw 1.5 lc rgb variable

# ---- traffic -----------------------------------------------------------------------------------------------
set tmargin at screen at(top_traffic)
set bmargin at screen at(bottom_traffic)
set yrange [0:100]
set ytics 25 nomirror scale 0 format "%g%%" textcolor rgb "#57606a"
set label 10 traffic at screen margin / width, screen at(top_traffic - 18) font font_bold textcolor rgb "#1f2328"
set label 11 "primary" at screen 1.0 - (right + 75) / width, screen at(top_traffic - 18) right textcolor rgb "#7b90a8"
set label 12 "canary" at screen 1.0 - right / width, screen at(top_traffic - 18) right font font_bold textcolor rgb "#d19a00"
plot "traffic.dat" using 1:(100):2 with filledcurves lc rgb "#dfe6ee", \
     "promoted.dat" using 1:(0):1:2:(0):(100) with boxxyerror lc rgb "#8fd3a1", \
     "" using (($1 + $2) / 2):(88):3 with labels textcolor rgb "#0b4f2a", \
     "traffic.dat" using 1:3:(0) with filledcurves fs pattern 4 lc rgb "#f7c325", \
     "" using 1:2:(0) with filledcurves lc rgb "#f7c325", \
     for [y = 25:75:25] y with lines lw 1 lc rgb "#40ffffff", \
     "" using 1:2 with lines lw (crowd eq "" ? 2 : 1) lc rgb "#d19a00", \
     "steps.dat" using 1:2:3 with labels left offset 0.3,0.7 textcolor rgb "#8a6500", \
     "outages.dat" using 1:(0):1:2:(0):(100) with boxxyerror lc rgb "#80cf222e", \
     "" using 1:(94):3 with labels left offset 0.5,0 textcolor rgb "#82071e", \
     "marks.dat" using 1:(0):(0):(100):2 with vectors nohead lw 1.5 lc rgb variable
unset label 10; unset label 11; unset label 12

# ---- metrics -----------------------------------------------------------------------------------------------
set grid xtics ytics lt 1 lw 1 lc rgb "#e6e9ed"
do for [i = 1:metrics] {
    set tmargin at screen at(top_metric[i])
    set bmargin at screen at(bottom_metric[i])
    set yrange [y0[i]:y1[i]]
    set ytics y_step[i] nomirror scale 0 format "%.6g".unit[i] textcolor rgb "#57606a"
    file = sprintf("metric%d.dat", i)
    bounds = sprintf("bounds%d.dat", i)
    gaps = sprintf("gaps%d.dat", i)
    set label 10 name[i] at screen margin / width, screen at(top_metric[i] - 14) font font_bold textcolor rgb "#1f2328"
    set label 11 bound_text[i] at screen 1.0 - right / width, screen at(top_metric[i] - 14) right textcolor rgb "#cf222e"
    set label 12 (assumed[i] ? "assumed: no data" : "") at graph 0.5, graph 0.3 center front font font_bold textcolor rgb "#57606a"
    plot bounds using 1:(y0[i]):($2 > y0[i] ? $2 : y0[i]) with filledcurves lc rgb "#fdeceb", \
         bounds using 1:(y1[i]):($3 < y1[i] ? $3 : y1[i]) with filledcurves lc rgb "#fdeceb", \
         gaps using 1:(y0[i]):1:2:(y0[i]):(y1[i]) with boxxyerror fs solid noborder lc rgb "#eef0f3", \
         gaps using (($1 + $2) / 2):((y0[i] + y1[i]) / 2):3 with labels textcolor rgb "#8c959f", \
         bounds using 1:($2 > y0[i] ? $2 : NaN) with lines dt 2 lw 1.5 lc rgb "#cf222e", \
         bounds using 1:($3 < y1[i] ? $3 : NaN) with lines dt 2 lw 1.5 lc rgb "#cf222e", \
         file using 1:2 with lines dt 1 + 2 * assumed[i] lw 2 lc rgb "#57606a", \
         file using 1:($3 == 0 ? $2 : NaN) with points pt 7 ps 1.1 * mark lc rgb (assumed[i] ? "#afb8c1" : "#009e73"), \
         file using 1:($3 == 1 ? $2 : NaN) with points pt 13 ps 1.7 * mark lc rgb "#cf222e", \
         file using 1:($3 == 3 ? $2 : NaN) with points pt 6 ps 1.2 * mark lw 1.5 lc rgb "#57606a", \
         file using 1:($3 == 2 ? y0[i] + 0.08 * (y1[i] - y0[i]) : NaN) with points pt 2 ps 1.4 * mark lw 2.5 lc rgb "#cf222e", \
         file using 1:($3 == 2 ? y0[i] + 0.08 * (y1[i] - y0[i]) : $2):4 with labels left offset 0.5,0.9 textcolor rgb "#cf222e", \
         "marks.dat" using 1:(y0[i]):(0):(y1[i] - y0[i]):2 with vectors nohead lw 1.5 lc rgb variable
    unset label 10; unset label 11; unset label 12
}

# ---- webhooks ----------------------------------------------------------------------------------------------
unset grid # no line may cross a webhook's name
if (hooks > 0) {
    set tmargin at screen at(top_hooks)
    set bmargin at screen at(top_hooks + hooks * hook_height)
    set yrange [hooks + 0.25:0.25]
    unset ytics
    set label "webhooks" at screen margin / width, screen at(top_hooks - 14) font font_bold textcolor rgb "#1f2328"
    array effect[4] = ["passes", "blocks", "fails", "no effect"]
    array shape[4] = [7, 5, 13, 6]
    array ink[4] = ["#009e73", "#0969da", "#cf222e", "#6e7781"]
    set for [i = 1:4] label effect[i] at screen 1.0 - (right + (5 - i) * (right < 40 ? 72 : 90)) / width, screen at(top_hooks - 14) font font_small textcolor rgb ink[i] \
        point pt shape[i] ps mark lc rgb ink[i] offset 0.5,0
    set for [i = 1:hooks] label hook[i] at screen margin / width, first i - 0.45 front textcolor rgb "#57606a"
    lane(word) = strcol(3) eq word ? column(2) : NaN
    plot for [i = 1:hooks] i with lines lw 1 lc rgb "#d0d7de", \
         for [i = 1:hooks] "marks.dat" using 1:(i - 0.18):(0):(0.36):2 with vectors nohead lw 1.5 lc rgb variable, \
         "hooks.dat" using 1:(lane("none")) with points pt 6 ps 1.1 * mark lw 1.5 lc rgb ink[4], \
         "" using 1:(lane("passes")) with points pt 7 ps 1.3 * mark lc rgb ink[1], \
         "" using 1:(lane("blocks")) with points pt 5 ps 1.3 * mark lc rgb ink[2], \
         "" using 1:(lane("fails")) with points pt 13 ps 1.7 * mark lc rgb ink[3]
    unset label
}

# ---- warnings, alerts --------------------------------------------------------------------------------------
set grid xtics noytics lt 1 lw 1 lc rgb "#e6e9ed"
if (left_out > 0) {
    set label sprintf("%d more %s left out", left_out, left_out == 1 ? "metric is" : "metrics are") at screen margin / width, screen at(top_left_out + 26) font font_bold textcolor rgb "#57606a"
}
set tmargin at screen at(top_lanes)
set bmargin at screen at(bottom_lanes)
set yrange [0.4:2.6]
set ytics ("warnings" 2, "alerts" 1) nomirror scale 0 textcolor rgb "#57606a"
set xtics format "%g"
eval "set xtics (".x_marks.")"
plot "marks.dat" using 1:(0.4):(0):(2.2):2 with vectors nohead lw 1.5 lc rgb variable, \
     "lanes.dat" using 1:2:3 with points pt 7 ps 1.3 * mark lc rgb variable
unset multiplot
