# Above: how far nodes were behind. Below: what each said of itself meanwhile. A curve is named by the lane with its line.
load here.'/style.gp'
# Height and colour of a bar by its state: ready, not ready, down, behind.
array tall[4] = [0.40, 0.22, 0.09, 0.62]
array fill[4] = [0x9ed2b4, 0x0b6fa4, 0xc8372d, 0xd06a00]
array states[4] = ['ready', 'not ready', 'down', 'ready, but over 1 s behind']

longest = 0
do for [i = 1:lane_count] { longest = strlen(lane_names[i]) > longest ? strlen(lane_names[i]) : longest }
longest = longest > 24 ? 24 : longest
sample = 2 * font
left = is_narrow ? 3.6 * font : letters(longest) + sample + 1.5 * font
left = left < 4.5 * font && !is_narrow ? 4.5 * font : left
bottom = height - 4 * font
lanes_top = bottom - lane_count * lane_height
legend_rows = is_narrow ? 2 : 1
curves_bottom = lanes_top - (2.2 + 1.5 * legend_rows) * font
curves_top = 2.4 * font

set multiplot
set lmargin at screen x(left)
set rmargin at screen x(right)
set xrange [0:end]
unset key

set tmargin at screen y(curves_top)
set bmargin at screen y(curves_bottom)
top = highest > 0 ? highest * 1.05 : 1
set yrange [0:top]
set format x ''
set label 1 'Staleness ('.highest_unit.')' at screen x(left), y(font) left textcolor rgb ink
grey = is_any_down ? 'grey: a node was down' : ''
bar = fault_count > 0 ? 'bar: '.(is_narrow ? 'a fault' : faults_text).(is_any_down ? '; ' : '') : ''
set label 2 bar.grey at screen x(right), y(font) right textcolor rgb soft
plot $down using 1:(0):1:2:(0):(top) with boxxyerror fillstyle solid 0.16 noborder linecolor rgb '#5f6c7b', \
     $faults using 1:(0):1:2:(top * 0.965):(top) with boxxyerror fillstyle solid 1 noborder linecolor rgb '#8a4fa3', \
     for [i = 1:curve_count] $curves index i-1 using 1:2 with lines linewidth 2 dashtype dash[i] linecolor rgb shade[i]
unset label

# The legend: as tall as in the lanes.
do for [s = 1:4] {
    place = is_narrow ? (s - 1) % 2 : s - 1
    line = is_narrow ? (s - 1) / 2 : 0
    at_x = left + (is_narrow ? place * 8 * font : letters(place == 0 ? 0 : place == 1 ? 9 : place == 2 ? 22 : 30) + place * 1.2 * font)
    at_y = curves_bottom + (1.6 + 1.5 * line) * font
    half = tall[s] * lane_height / 2 * (is_narrow ? 0.5 : 0.8)
    set object s rectangle from screen x(at_x), y(at_y + half) to screen x(at_x + font), y(at_y - half) \
        fillcolor rgb fill[s] fillstyle solid 1 noborder
    set label 2 + s states[s] at screen x(at_x + 1.4 * font), y(at_y) left textcolor rgb soft
}

set tmargin at screen y(lanes_top)
set bmargin at screen y(bottom)
set yrange [lane_count - 0.5:-0.5]
set format x '%g'
set label 1 'time since the scenario began ('.end_unit.')' at screen x(right), y(bottom + 3.2 * font) right textcolor rgb soft
unset ytics
unset grid
set grid xtics linecolor rgb grid linetype 1 linewidth 1
set border 1
# Names stand left of their lanes, on narrow screens above them.
sink = is_narrow ? 0.18 : 0
do for [i = 1:lane_count] {
    from_x = is_narrow ? left : 0.5 * font
    at_y = lanes_top + (i - 0.5 - (is_narrow ? 0.3 : 0)) * lane_height
    has_curve = lane_curves[i] > 0 && lane_curves[i] <= curve_count
    if (has_curve) {
        set arrow i from screen x(from_x), y(at_y) to screen x(from_x + sample), y(at_y) nohead \
            linewidth 2 dashtype dash[lane_curves[i]] linecolor rgb shade[lane_curves[i]]
    }
    set label 10 + i short(lane_names[i], 24) at screen x(from_x + sample + 0.5 * font), y(at_y) left textcolor rgb ink
}
plot $lanes using 1:3:1:2:($3 + sink - tall[int($4)] * (is_narrow ? 0.6 : 1) / 2):($3 + sink + tall[int($4)] * (is_narrow ? 0.6 : 1) / 2):(fill[int($4)]) \
    with boxxyerror fillstyle solid 1 noborder linecolor rgb variable
unset multiplot
