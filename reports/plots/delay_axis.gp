# The vertical axis of a delay, from the variables that reports/run/percentiles.lua sets.
load here.'/style.gp'
left = 5.2 * font
set lmargin at screen x(left)
set rmargin at screen x(right)
unit_of(seconds) = seconds < 1 ? 1e-3 : seconds < 180 ? 1.0 : seconds < 10800 ? 60.0 : 3600.0
unit_name(unit) = unit < 1 ? 'ms' : unit == 1 ? 's' : unit == 60 ? 'min' : 'h'
decade(number) = 10.0**floor(log10(number))
round_up(number) = decade(number) * (number <= 2 * decade(number) ? 2 : number <= 5 * decade(number) ? 5 : 10)
set ytics ()
if (is_linear) {
    unit = unit_of(high_s)
    step = round_up(high_s / unit / 6)
    set yrange [0:1.04 * (never_s > 0 ? never_s : high_s)]
    set for [i = 0:int(1.04 * high_s / unit / step)] ytics add (sprintf('%g %s', i * step, unit_name(unit)) i * step * unit)
} else {
    set logscale y
    set yrange [low_s / 1.3:1.3 * (never_s > 0 ? never_s : high_s)]
    set for [i = -4:floor(log10(1.3 * high_s))] ytics add (i < 0 ? sprintf('%g ms', 10.0**(i + 3)) : sprintf('%g s', 10.0**i) 10.0**i)
}
if (never_s > 0) { set ytics add ('never' never_s) }
