# New by old, a line each: a dot for the median, a bar for its interval. What lies wholly right of the grey band is worse.
load here.'/style.gp'
longest = 0
do for [i = 1:row_count] { longest = strlen(row_names[i]) > longest ? strlen(row_names[i]) : longest }
longest = longest > 34 ? 34 : longest
left = is_narrow ? 1.2 * font : letters(longest) + 1.5 * font
bottom = height - 4 * font
set lmargin at screen x(left)
set rmargin at screen x(right)
set tmargin at screen y(font)
set bmargin at screen y(bottom)
set logscale x 2
set xrange [low:high]
set yrange [row_count - 0.5:-0.5]
set label 1000 'now / before (logarithmic)' at screen x(right), y(height - 0.9 * font) right textcolor rgb soft
set xtics ('1/16' 0.0625, '1/4' 0.25, '1/2' 0.5, '0.8' 0.8, '1' 1, '1.25' 1.25, '2' 2, '4' 4, '16' 16)
unset ytics
unset grid
set grid xtics linecolor rgb grid linetype 1 linewidth 1
set border 1
unset key
sink = is_narrow ? 0.2 : 0
do for [i = 1:row_count] {
    at_y = font + (i - 0.5 - (is_narrow ? 0.25 : 0)) * (bottom - font) / row_count
    set label i short(row_names[i], is_narrow ? 40 : 34) at screen x(is_narrow ? left : 0.5 * font), y(at_y) left textcolor rgb ink
}
plot $limits using 1:($3 + 0.5):1:2:($3):($3 + 1) with boxxyerror fillstyle solid 1 noborder linecolor rgb grid, \
     $changes using 2:($1 + sink):3:4:5 with xerrorbars pointtype 7 pointsize 0.7 linewidth 2.5 linecolor rgb variable
unset label
