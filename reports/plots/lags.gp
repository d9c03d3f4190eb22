# How many samples of a delay had ended within a given time: the median run, and a band with nine of ten runs. A curve that
# ends below 100 % never got the rest.
load here.'/style.gp'
set lmargin at screen x(4.5 * font)
set rmargin at screen x(right)
set tmargin at screen y(2.2 * font)
# The legend is below the axis, where it hides no curve.
rows = is_narrow ? curve_count : (curve_count + 1) / 2
bottom = height - (4 + 1.55 * rows) * font
set bmargin at screen y(bottom)
set label 2 ended.(curve_count > 1 ? ' in the median run (%)' : ' (%)') at screen x(font), y(font) left textcolor rgb ink
set label 3 delay.' (logarithmic)' at screen x(right), y(bottom + 3.1 * font) right textcolor rgb soft
set yrange [0:102]
set ytics 0,20,100
set logscale x
# The axis has a label for each power of ten, and needs two of them.
is_short = floor(log10(high_s)) <= ceil(log10(low_s))
set xrange [(is_short ? 10**floor(log10(low_s * 1.1)) / 1.1 : low_s):(is_short ? 10**ceil(log10(high_s)) : high_s)]
eval 'set xtics ('.time_tics.')'
set key at screen x(is_narrow ? font : 4.5 * font), y(height - 0.2 * font) left bottom vertical Left reverse maxrows rows
# Bands are explained once, by the last curve.
plot for [i = 1:curve_count] $lags index i-1 using 1:2:(curve_band_name[i] eq '' ? $2 : $4) \
         with filledcurves fillstyle transparent solid 0.2 noborder linecolor rgb neutral title (i == curve_count ? curve_band_name[i] : ''), \
     for [i = 1:curve_count] $lags index i-1 using 1:3 \
         with steps linewidth 2.5 dashtype curve_dash[i] linecolor rgb curve_colour[i] title short(curve_name[i], 38)
unset label
