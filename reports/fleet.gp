# The Canaries of one run, one below the other: the share of the traffic that each new version has.
#
# `coalmine report` writes the variables used here in front of this file, and the .dat files beside it:
#   title, x1, x_step, x_marks, y1  header; the axes end at x1 seconds and y1 percent
#   rows, top, row_height           one panel for each Canary, in pixels from the upper edge
#   name[], verdict[], color[]      what stands above each panel

set encoding utf8
unset key
set border 0
set xrange [0:x1]
set yrange [0:y1]
set xtics x_step scale 0 format "" textcolor rgb "#57606a"
set ytics y1 scale 0 format "%g%%" textcolor rgb "#57606a"
set grid xtics ytics lt 1 lw 1 lc rgb "#e6e9ed"
set lmargin at screen 110.0 / width
set rmargin at screen 1.0 - 40.0 / width
at(pixels) = 1.0 - 1.0 * pixels / height
set multiplot

set label 1 title at screen 40.0 / width, screen at(40) font font_title textcolor rgb "#1f2328"
do for [i = 1:rows] {
    y = top + (i - 1) * row_height
    set tmargin at screen at(y + 44)
    set bmargin at screen at(y + row_height)
    set label 2 name[i] at graph 0, screen at(y + 26) font font_bold textcolor rgb "#1f2328"
    set label 3 verdict[i] at graph 1, screen at(y + 26) right textcolor rgb color[i]
    if (i == rows) { set xtics format "%g"; eval "set xtics (".x_marks.")" }
    plot "promoted.dat" index i - 1 using 1:(0):1:2:(0):(y1) with boxxyerror fs solid 1.0 noborder lc rgb "#8fd3a1", \
         "" index i - 1 using (($1 + $2) / 2):(y1 / 2.0):3 with labels textcolor rgb "#0b4f2a", \
         "weights.dat" index i - 1 with fillsteps fs solid 1.0 noborder lc rgb "#f7c325", \
         "" index i - 1 with steps lw 2 lc rgb "#d19a00"
    unset label 1
}
unset multiplot
