# The past of one service, hour by hour, and the good releases that its Canary would have rolled back.
#
# `coalmine report` writes the variables used here in front of this file, and hours.dat beside it:
#   title, subtitle       header; empty in a page
#   x0, x1, x_step        the time axis, in seconds since 1970
#   rps_step, errors_step a quarter of each panel's height
#   latency_step          the same; 0 = there is no panel for latency, and no latency.dat
#   lanes, lane_height    rows of past deploys, with lane_name[] and lane_color[], and the pixels of each
#   top                   pixels above the first panel
# hours.dat has: time, requests a second, percent of errors, percent of the releases rolled back.
# latency.dat has the 99th percentile in milliseconds in place of the errors.
# deploys1.dat, ... have the times of the deploys of each lane.

set encoding utf8
unset key
set border 0
set xrange [x0:x1]
set xtics x_step time scale 0 format "" textcolor rgb "#57606a"
set ytics scale 0 textcolor rgb "#57606a"
set grid xtics ytics lt 1 lw 1 lc rgb "#e6e9ed"
set lmargin at screen 70.0 / width
set rmargin at screen 1.0 - 30.0 / width
at(pixels) = 1.0 - 1.0 * pixels / height
set multiplot

set label 1 title at screen 20.0 / width, screen at(30) font font_title textcolor rgb "#1f2328"
set label 3 subtitle at screen 20.0 / width, screen at(62) textcolor rgb "#57606a"
set label 2 "Request rate (req/s)" at graph 0, screen at(top + 14) font font_bold textcolor rgb "#1f2328"
set label 4 "● false rollback" at graph (width > 600 ? 1 : 0), screen at(top + (width > 600 ? 14 : 36)) \
    offset (width > 600 ? -15 : 0), 0 textcolor rgb "#cf222e"
set tmargin at screen at(top + 54)
set bmargin at screen at(top + 250)
set yrange [0:4 * rps_step]
set ytics rps_step format "%g"
plot "hours.dat" using 1:2 with filledcurves y=0 fs solid 1.0 noborder lc rgb "#dbe7f5", \
     "" using 1:2 with lines lw 1 lc rgb "#0550ae", \
     "" using 1:($4 > 0 ? $2 : NaN):(0.4 + $4 / 150) with points pt 7 ps variable lc rgb "#cf222e"

unset label 1
unset label 3
unset label 4
if (lanes > 0) {
    set label 2 "Deploys" at graph 0, screen at(top + 284)
    set yrange [0:1]
    unset ytics
    unset grid
    do for [i = 1:lanes] {
        y = top + 296 + (i - 1) * lane_height
        set label 5 lane_name[i] at graph 0, screen at(y + 10) font font_small textcolor rgb lane_color[i]
        set tmargin at screen at(y + 20)
        set bmargin at screen at(y + 34)
        plot sprintf("deploys%d.dat", i) using 1:(1) with impulses lw 1.5 lc rgb lane_color[i]
        set label 2 ""
    }
    unset label 5
    set grid xtics ytics lt 1 lw 1 lc rgb "#e6e9ed"
    set ytics scale 0 textcolor rgb "#57606a"
    top = top + 36 + lanes * lane_height
}
set label 2 "Error rate, hourly" at graph 0, screen at(top + 284)
set tmargin at screen at(top + 306)
set bmargin at screen at(top + 430)
set yrange [0:4 * errors_step]
set ytics errors_step format "%g%%"
dates = x_step < 86400 ? "%H:%M" : "%b %d"
set xtics time format (latency_step > 0 ? "" : dates)
plot "hours.dat" using 1:3 with impulses lw 1.5 lc rgb "#8c959f", \
     "" using 1:($4 > 0 ? $3 : NaN):(0.4 + $4 / 150) with points pt 7 ps variable lc rgb "#cf222e"

if (latency_step > 0) {
    set label 2 "p99 latency (ms), hourly" at graph 0, screen at(top + 464)
    set tmargin at screen at(top + 486)
    set bmargin at screen at(top + 610)
    set yrange [0:4 * latency_step]
    set ytics latency_step format "%g"
    set xtics time format dates
    plot "latency.dat" using 1:3 with lines lw 1.5 lc rgb "#8c959f", \
         "" using 1:($4 > 0 ? $3 : NaN):(0.4 + $4 / 150) with points pt 7 ps variable lc rgb "#cf222e"
}
unset multiplot
