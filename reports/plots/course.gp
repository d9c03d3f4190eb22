# The longest delay over time: the median and the range over the seeds of each setting, with stops and faults below.
load here.'/delay_axis.gp'
line = 1.25 * font
title_lines = is_narrow && has_band ? 2 : 1
key_y(row) = font + (title_lines + row) * line
bottom = height - 2.4 * font - lanes * line
set tmargin at screen y(key_y(legend_lines + (symbols ne '')) + 0.2 * font)
set bmargin at screen y(bottom)
heading = delay.', the longest at each moment'
about = 'line: median run; band: all runs'
set label (is_narrow || !has_band ? heading : heading.' ('.about.')') at screen x(font), y(font) left textcolor rgb ink
if (title_lines > 1) { set label about at screen x(font), y(font + line) left textcolor rgb soft }
if (symbols ne '') { set label symbols at screen x(font), y(key_y(legend_lines)) left textcolor rgb soft }
unset key
set xrange [from_s:to_s]
unit = unit_of(to_s)
step = round_up((to_s - from_s) / unit / (is_narrow ? 5 : 12))
set xtics () offset 0, 0.5
set for [i = ceil(from_s / unit / step):int(to_s / unit / step)] xtics add (sprintf('%g %s', i * step, unit_name(unit)) i * step * unit)
do for [i = 1:(legend_lines > 0 ? curve_count : 0)] {
    at_x = font + ((i - 1) % per_line) * width / per_line
    at_y = key_y((i - 1) / per_line)
    set arrow from screen x(at_x), y(at_y) rto screen x(3 * font), 0 nohead linewidth 2.5 \
        dashtype curve_dash[i] linecolor rgb curve_colour[i]
    set label short(curve_name[i], is_narrow ? 38 : 50) at screen x(at_x + 3.5 * font), y(at_y) left textcolor rgb curve_colour[i]
}
do for [i = 1:mark_count] {
    set arrow from mark_at[i], graph 0 to mark_at[i], graph 1 nohead back dashtype 3 linewidth 1.5 linecolor rgb fault
    if (mark_text[i] ne '') {
        at_y = bottom + 1.7 * font + mark_lane[i] * line
        set arrow from first mark_at[i], screen y(at_y - font / 2) to first mark_at[i], screen y(at_y + font / 2) nohead \
            linewidth 2 linecolor rgb fault
        if (mark_is_left[i]) {
            set label mark_text[i] at first mark_at[i], screen y(at_y) right offset -0.4, 0 textcolor rgb soft
        } else {
            set label mark_text[i] at first mark_at[i], screen y(at_y) left offset 0.4, 0 textcolor rgb soft
        }
    }
}
# Each cross is two short lines, because pages drop the definitions that gnuplot's own point types need.
do for [i = 1:never_count] {
    do for [slope = -1:1:2] {
        set arrow from first never_at[i] - 3 * (to_s - from_s) / width, first never_s * (0.975 - 0.025 * slope) \
            rto first 6 * (to_s - from_s) / width, first never_s * 0.05 * slope \
            nohead front linewidth 1.5 linecolor rgb curve_colour[never_lane[i]]
    }
}
if (limit_s >= 0) { set arrow from graph 0, first limit_s to graph 1, first limit_s nohead front dashtype 2 linewidth 1.5 linecolor rgb bad }
plot for [i = 1:curve_count] $course index i-1 using 1:3:4 with filledcurves fillstyle transparent solid 0.16 noborder \
         linecolor rgb curve_colour[i], \
     for [i = 1:curve_count] $course index i-1 using 1:2 with lines linewidth 2.5 dashtype curve_dash[i] linecolor rgb curve_colour[i]
