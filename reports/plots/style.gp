# Shared by all plots. Whoever loads this has set `width`, `height` and `font` in pixels, `is_narrow`, the colours of
# reports/run/palette.lua, and the arrays `shade` and `dash` for series that are not nodes.
set border 3 linecolor rgb axis linewidth 1
set tics nomirror out scale 0.6 textcolor rgb soft
set grid xtics ytics linecolor rgb grid linetype 1 linewidth 1
set xlabel textcolor rgb soft
set ylabel textcolor rgb soft
set title textcolor rgb ink
set key textcolor rgb soft samplen 3 spacing 1.1
# gnuplot's own dashes have such wide gaps that a curve looks faint.
set dashtype 2 (8, 4)
set dashtype 3 (3, 3)
set dashtype 4 (14, 3, 3, 3)
set dashtype 5 (20, 5)
time_tics = '"1 us" 1e-6, "10 us" 1e-5, "100 us" 1e-4, "1 ms" 1e-3, "10 ms" 1e-2, "100 ms" 0.1, "1 s" 1, "10 s" 10, "100 s" 100, "17 min" 1e3, "3 h" 1e4, "28 h" 1e5'
# Places from the left and from the top.
x(pixels) = pixels / width
y(pixels) = 1 - pixels / height
# Where plots end: the last label of an axis stands in the middle of its tic, and has room.
right = width - 2.2 * font
# About as wide as a text of so many letters.
letters(count) = count * font * 0.62
# No longer than `max`: the end of a name tells nodes apart as often as its beginning.
short(name, max) = strlen(name) <= max ? name : name[1:(max - 2) / 2].'..'.name[strlen(name) - (max - 3) / 2:*]
