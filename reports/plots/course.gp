# A delay over time: the median and the range over the seeds of each setting. Each has a row of stops and faults below.
load here.'/delay_axis.gp'
line = 1.3 * font
entry = (is_narrow ? 2 : 1) * line
lanes = mark_count > 0 ? curve_count : 0
bottom = height - 3.2 * font - (lanes + key_count) * line
set tmargin at screen y(2.4 * font + curve_count * entry)
set bmargin at screen y(bottom)
set label delay.(is_narrow ? ', over time' : ' during the scenario: median and range over the seeds') \
    at screen x(font), y(font) left textcolor rgb ink
unset key
set xrange [from_s:to_s]
unit = unit_of(to_s)
step = round_up((to_s - from_s) / unit / (is_narrow ? 5 : 12))
set xtics ()
set for [i = ceil(from_s / unit / step):int(to_s / unit / step)] xtics add (sprintf('%g %s', i * step, unit_name(unit)) i * step * unit)
lane_y(lane) = bottom + 2 * font + lane * line
do for [i = 1:curve_count] {
    at_y = font + line + (i - 1) * entry
    do for [k = 0:(lanes > 0)] {
        set arrow from screen x(font), y(k ? lane_y(i) : at_y) rto screen x(3 * font), 0 nohead linewidth 2.5 \
            dashtype curve_dash[i] linecolor rgb curve_colour[i]
    }
    set label (is_narrow ? short(curve_name[i], 40) : short(curve_name[i], 70).'; '.curve_peak[i]) \
        at screen x(left), y(at_y) left textcolor rgb curve_colour[i]
    if (is_narrow) { set label curve_peak[i] at screen x(left), y(at_y + line) left textcolor rgb soft }
}
do for [i = 1:mark_count] {
    at_y = lane_y(mark_lane[i])
    set arrow from first mark_at[i], screen y(at_y - font / 2) to first mark_at[i], screen y(at_y + font / 2) nohead \
        linewidth 2 linecolor rgb fault
    set label mark_text[i] at first mark_at[i], screen y(at_y) left offset 0.3, 0 textcolor rgb curve_colour[mark_lane[i]]
    if (mark_lane[i] == slowest) { set arrow from mark_at[i], graph 0 to mark_at[i], graph 1 nohead back dashtype 3 linecolor rgb fault }
}
do for [i = 1:never_count] {
    set label '' at first never_at[i], never_s * (1.03 - 0.03 * never_lane[i]) front point pointtype 7 pointsize 0.5 \
        linecolor rgb curve_colour[never_lane[i]]
}
do for [i = 1:key_count] {
    set label key_text[i] at screen x(is_narrow ? font : left), y(lane_y(lanes + i) + 0.2 * font) left textcolor rgb soft
}
plot for [i = 1:curve_count] $course index i-1 using 1:3:4 with filledcurves fillstyle transparent solid 0.16 noborder \
         linecolor rgb curve_colour[i], \
     for [i = 1:curve_count] $course index i-1 using 1:2 with lines linewidth 2.5 dashtype curve_dash[i] linecolor rgb curve_colour[i], \
     for [i = 1:curve_count] $course index i-1 every ::0::0 using 1:2 with points pointtype 7 pointsize 0.5 linecolor rgb curve_colour[i]
