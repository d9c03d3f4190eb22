# One run over time: lanes, and panels of curves below them. reports/run/timeline_plot.lua computes the layout.
# When a page zooms, its script replaces the first plot, redraws the panels, and moves the data of all others.
# It finds the curves by the order of these plots (panel_data in timeline_plot.lua).
load here.'/style.gp'
set multiplot
unset key
unset grid
unset tics
unset border
set lmargin at screen x(left)
set rmargin at screen x(right)
set xrange [0:axis_end]
whole_height = 'set tmargin at screen 1; set bmargin at screen 0; set yrange [height:0]'

eval whole_height
plot tick_at using 2:(top):(0):(bottom - top) with vectors nohead linecolor rgb grid, \
     for [at_y in sprintf('%f %f', top - 0.7 * font, bottom + font)] tick_at using 2:(at_y + 0):(tick_text[$1]) with labels textcolor rgb soft

# The final checks.
if (axis_end > shown_end) {
    plot tick_at every ::0::0 using (shown_end):(top):(shown_end):(axis_end):(top):(bottom) \
        with boxxyerror fillstyle solid 1 noborder linecolor rgb grid
}

do for [p = 1:panel_count] {
    set tmargin at screen y(panel_top[p])
    set bmargin at screen y(panel_bottom[p])
    set yrange [0:panel_highest[p]]
    set ytics 0, panel_step[p] nomirror scale 0 textcolor rgb soft
    set grid noxtics ytics linecolor rgb grid linetype 1 linewidth 1
    plot for [i = panel_first[p]:panel_first[p] + panel_areas[p] - 1] '$curve'.i using 1:($2 / panel_unit[p]) \
             with filledcurves x1 fillstyle solid 0.3 noborder linecolor rgb curve_colour[i], \
         for [i = panel_first[p]:panel_last[p]] '$curve'.i using 1:($2 / panel_unit[p]) \
             with lines linewidth curve_width[i] dashtype curve_dash[i] linecolor rgb curve_colour[i]
}
unset ytics
unset grid

eval whole_height
do for [i = 1:text_count] {
    set label text_text[i] at screen x(text_x[i]), y(text_y[i]) left textcolor rgb text_colour[i]
}
do for [i = 1:sample_count] {
    set arrow from screen x(sample_x[i]), y(sample_y[i]) to screen x(sample_x[i] + 2 * font), y(sample_y[i]) nohead \
        linewidth sample_width[i] dashtype sample_dash[i] linecolor rgb sample_colour[i]
}
# A bar is a thick line. The tick at its start keeps a short one visible.
plot for [i = 1:pen_count] '$pen'.i using 1:(lane_y[int($3)]):2:(0) with vectors nohead linewidth pen_width[i] linecolor rgb pen_colour[i], \
     for [i = 1:pen_count] '$pen'.i using 1:(lane_y[int($3)] - pen_tick[i] * font / 28):(0):(pen_tick[i] * font / 14) \
         with vectors nohead linewidth pen_tick_width[i] linecolor rgb pen_colour[i], \
     for [i = 1:note_count] note_at every ::i-1::i-1 using 2:(note_y[i]):(note_is_last[i] ? '' : note_text[i]) with labels left textcolor rgb soft, \
     for [i = 1:note_count] note_at every ::i-1::i-1 using 2:(note_y[i]):(note_is_last[i] ? note_text[i] : '') with labels right textcolor rgb soft
unset multiplot
