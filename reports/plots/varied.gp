# A measure against the values of a key, with confidence intervals. A cross marks a value that overloads the cluster.
load here.'/style.gp'
set lmargin at screen x(5.2 * font)
set rmargin at screen x(right - font)
set tmargin at screen y(2.2 * font)
bottom = height - (4 + 1.55 * legend_rows) * font
set bmargin at screen y(bottom)
set label 1 measure at screen x(font), y(font) left textcolor rgb ink
set label 2 short(key, 40) at screen x(right), y(bottom + 3.1 * font) right textcolor rgb soft
set xrange [-0.03:1.03]
set yrange [low:high]
set xtics ()
last = -1
do for [i = 1:tic_count] {
    # A label is omitted if it would touch the one before it.
    room = (letters(strlen(short(tic_name[i], 14))) + font / 2) / (width - 8.4 * font)
    # The label of a tic is a format, so the value gets an ordinary label.
    set xtics add ('' tic_at[i])
    set label (tic_at[i] - last >= room ? short(tic_name[i], 14) : '') \
        at first tic_at[i], screen y(bottom + 1.5 * font) center textcolor rgb soft
    last = tic_at[i] - last >= room ? tic_at[i] : last
}
if (is_logarithmic) {
    set logscale y
    eval 'set ytics ('.time_tics.')'
}
if (limit_at >= 0) {
    set arrow 1 from limit_at, graph 0 to limit_at, graph 1 nohead dashtype 3 linewidth 1.5 linecolor rgb soft
    set label 'limit' at limit_at, graph 0.95 right offset -0.5, 0 textcolor rgb soft
}
set key at screen x(is_narrow ? font : 4.5 * font), y(height - 0.2 * font) left bottom vertical Left reverse maxrows legend_rows
# Markers are characters, because pages drop the definitions that gnuplot's own point types need.
plot for [i = 1:curve_count] $points index i-1 using 1:2 with lines linewidth 2.5 dashtype curve_dash[i] \
         linecolor rgb curve_colour[i] title short(curve_name[i], 38), \
     for [i = 1:curve_count] $points index i-1 using 1:3:(0):($4 - $3) with vectors nohead linewidth 2 \
         linecolor rgb curve_colour[i] notitle, \
     for [i = 1:curve_count] $points index i-1 using 1:2:($5 > 0 ? '' : '●') with labels textcolor rgb curve_colour[i] notitle, \
     for [i = 1:curve_count] $points index i-1 using 1:2:($5 > 0 ? '✖' : '') with labels textcolor rgb bad notitle
unset label
