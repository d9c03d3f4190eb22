# A delay by percentile. The horizontal position is the number of nines, so that the tail gets most of the width.
load here.'/delay_axis.gp'
bottom = height - (4 + 1.7 * legend_rows) * font
set tmargin at screen y(2.2 * font)
set bmargin at screen y(bottom)
set label delay.(is_linear ? '' : ' (logarithmic)') at screen x(font), y(font) left textcolor rgb ink
set label 'percentile of all '.samples at screen x(right), y(bottom + 3.1 * font) right textcolor rgb soft
set xrange [0:nines_max]
set xtics ('50' log10(2), '90' 1, '99' 2, '99.9' 3, '99.99' 4, '99.999' 5)
set key at screen x(is_narrow ? font : left), y(height - 0.2 * font) left bottom vertical Left reverse maxrows legend_rows
plot for [i = 1:curve_count] $curves index i-1 using 1:2 with fsteps linewidth 2.5 dashtype curve_dash[i] \
     linecolor rgb curve_colour[i] title short(curve_name[i], 38)
