# How many samples of a delay had ended within a given time. A curve that ends below 100 % never got the rest.
load here.'/style.gp'
set lmargin at screen x(4.5 * font)
set rmargin at screen x(right)
set tmargin at screen y(2.2 * font)
# The legend stands below the axis, where it hides no curve.
columns = is_narrow ? 2 : 3
rows = node_count > 1 ? (node_count + columns) / columns : 0
bottom = height - (4 + 1.7 * rows + 0.6 * (rows > 0)) * font
set bmargin at screen y(bottom)
set key at screen x(4.5 * font), y(height - 0.4 * font) left bottom horizontal Left reverse maxcols columns maxrows rows samplen (is_narrow ? 2 : 3)
set label 2 ended.' (%)' at screen x(font), y(font) left textcolor rgb ink
set label 3 delay.' (logarithmic)' at screen x(right), y(bottom + 3.1 * font) right textcolor rgb soft
set yrange [0:102]
set ytics 0,20,100
set logscale x
eval 'set xtics ('.time_tics.')'
if (unbounded_count > 0) {
    set label 4 sprintf('%d of %d %s', unbounded_count, sample_count, never) \
        at screen x(right), y(font) right textcolor rgb bad
}
low = 10**floor(log10(fastest))
high = 10**ceil(log10(slowest) + 0.05)
set xrange [low:high]
if (node_count > 1) {
    plot for [i = 1:node_count] $nodes index i-1 using 1:2 with steps linewidth 1.5 dashtype node_dash[i] linecolor rgb node_colour[i] title short(node_name[i], is_narrow ? 12 : 24), \
         $all using 1:2 with steps linewidth 3 linecolor rgb ink title 'all nodes'
} else {
    plot $all using 1:2 with steps linewidth 2.5 linecolor rgb ink notitle
}
