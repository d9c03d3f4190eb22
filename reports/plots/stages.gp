# Where the time of a delay went: a row for each stage, and a column for each group of samples, from fast to slow.
load here.'/style.gp'
left = is_narrow ? 0.6 * font : letters(19) + font
top = 3.4 * font
set lmargin at screen x(left)
set rmargin at screen x(width - 0.5 * font)
set tmargin at screen y(top)
set bmargin at screen y(top + |stages| * lane_height)
set xrange [0:|group_names|]
set yrange [|stages| - 0.5:-0.5]
unset tics
unset key
unset grid
unset border
do for [i = 1:|group_names|] {
    set label group_names[i] at first i - 1, screen y(font) left textcolor rgb ink
    set label (is_narrow ? '≤ ' : 'up to ').group_bounds[i] at first i - 1, screen y(2.3 * font) left textcolor rgb soft
}
if (!is_narrow) { set label 'Share of the time' at screen x(0.6 * font), y(font) left textcolor rgb ink }
# Names are left of their rows, and above them on narrow screens.
do for [i = 1:|stages|] {
    set label stages[i] at screen x(0.6 * font), first i - 1 - (is_narrow ? 0.22 : 0) left textcolor rgb ink
}
sink = is_narrow ? 0.2 : 0
half = 0.45 * font / lane_height
# A full bar leaves room for its percentage.
full = 1 - letters(6) * |group_names| / (width - left)
plot $shares using 1:2:1:($1 + full):($2 + sink - half):($2 + sink + half) with boxxyerror fillstyle solid 1 noborder linecolor rgb grid, \
     '' using 1:2:1:($1 + full * $3):($2 + sink - half):($2 + sink + half) with boxxyerror fillstyle solid 1 noborder linecolor rgb soft, \
     '' using ($1 + full):($2 + sink):(sprintf('%.0f %%', 100 * $3)) with labels left offset 0.3, 0 textcolor rgb soft
