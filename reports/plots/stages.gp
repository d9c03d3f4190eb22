# Where the time of a delay went: a bar for each group of samples, from fast to slow.
load here.'/style.gp'
# Both delays end with the same stages, which have the same colours.
array fills[8] = [0x7a6a00, 0x1d7a80, 0xc8372d, 0x8a4fa3, 0xb35900, 0x5f6c7b, 0x0b6fa4, 0x247a4e]
fill(stage) = fills[|fills| - |stages| + stage]
columns = is_narrow ? 2 : |stages| / 2
left = is_narrow ? 0.6 * font : letters(14) + font
bottom = height - 4 * font
lanes_top = bottom - group_count * lane_height

# The legend in the order of the bars.
do for [s = 1:|stages|] {
    at_x = left + ((s - 1) % columns) * (right - left) / columns
    at_y = (1 + 1.5 * ((s - 1) / columns)) * font
    set object s rectangle from screen x(at_x), y(at_y + 0.4 * font) to screen x(at_x + font), y(at_y - 0.4 * font) \
        fillcolor rgb fill(s) fillstyle solid 1 noborder
    set label s stages[s] at screen x(at_x + 1.4 * font), y(at_y) left textcolor rgb soft
}
do for [i = 1:group_count] {
    at_y = lanes_top + (i - 0.5) * lane_height
    if (is_narrow) {
        set label 10 + i group_names[i].', '.group_bounds[i] at screen x(left), y(at_y - 0.3 * lane_height) left textcolor rgb ink
    } else {
        set label 10 + i group_names[i] at screen x(0.5 * font), y(at_y - 0.6 * font) left textcolor rgb ink
        set label 20 + i group_bounds[i] at screen x(0.5 * font), y(at_y + 0.6 * font) left textcolor rgb soft
    }
}
set lmargin at screen x(left)
set rmargin at screen x(right)
set tmargin at screen y(lanes_top)
set bmargin at screen y(bottom)
set xrange [0:100]
set yrange [group_count - 0.5:-0.5]
unset ytics
unset key
set border 1
set grid noytics
set label 30 'share of the time (%)' at screen x(right), y(bottom + 3.2 * font) right textcolor rgb soft
sink = is_narrow ? 0.2 : 0
half = is_narrow ? 0.24 : 0.32
# A share that has room for it says how large it is.
room = 100 * letters(6) / (right - left)
plot $shares using 2:1:2:3:($1 + sink - half):($1 + sink + half):(fill(int($4) + 1)) with boxxyerror fillstyle solid 1 noborder linecolor rgb variable, \
     '' using (($2 + $3) / 2):($3 - $2 < room ? 1/0 : $1 + sink):(sprintf('%.0f %%', $3 - $2)) with labels textcolor rgb '#fefefe'
