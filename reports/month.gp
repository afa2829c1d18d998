# The past of one service, hour by hour, and the good releases that its Canary would have rolled back.
#
# `coalmine report` writes the variables used here in front of this file, and hours.dat beside it:
#   title, subtitle       header; empty in a page
#   x0, x1, x_step        the time axis, in seconds since 1970
#   rps_step, errors_step a quarter of each panel's height
#   latency_step          the same; 0 = there is no panel for latency, and no latency.dat
#   deploys_height        pixels for the marks of past deploys; 0 = there are none
#   top                   pixels above the first panel
# hours.dat has: time, requests a second, percent of errors, percent of the releases rolled back.
# latency.dat has the 99th percentile in milliseconds in place of the errors.
# deploys.dat has: time, the verdict (0 promoted, 1 rolled back, 2 cannot tell), and 1 if it was reverted.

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
set label 2 "Error rate, hourly" at graph 0, screen at(top + 284)
if (deploys_height > 0) {
    set label 2 "Error rate, hourly, and deploys"
    set label 5 "▽ promoted" at graph 0, screen at(top + 308) textcolor rgb "#1a7f37"
    set label 6 "▼ rolled back" at graph 0, screen at(top + 308) offset 11, 0 textcolor rgb "#8250df"
    set label 7 "◇ cannot tell" at graph 0, screen at(top + 308) offset 23, 0 textcolor rgb "#57606a"
    set label 8 "× you reverted it" at graph 0, screen at(top + (width > 600 ? 308 : 326)) \
        offset (width > 600 ? 35 : 0), 0 textcolor rgb "#1f2328"
    set tmargin at screen at(top + 336)
    set bmargin at screen at(top + 382)
    set yrange [0:1]
    unset ytics
    plot "deploys.dat" using 1:($2 == 0 ? 0.3 : NaN) with points pt 10 ps 1.1 lw 1.5 lc rgb "#1a7f37", \
         "" using 1:($2 == 1 ? 0.3 : NaN) with points pt 11 ps 1.3 lc rgb "#8250df", \
         "" using 1:($2 == 2 ? 0.3 : NaN) with points pt 12 ps 1.1 lw 1.5 lc rgb "#57606a", \
         "" using 1:($3 == 1 ? 0.75 : NaN) with points pt 2 ps 0.8 lw 2 lc rgb "#1f2328"
    unset for [n = 5:8] label n
    set label 2 ""
    set ytics scale 0 textcolor rgb "#57606a"
    top = top + deploys_height
}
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
