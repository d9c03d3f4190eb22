# The share of defects that nothing has noticed yet, by processor time.
# Arguments: style.gp, the data with a block for each curve, the picture, and the curves' titles.
width = 760
height = 380
font = 13
set terminal svg size width, height font 'sans-serif,'.font background 'white'
set output ARG3
ink = 'black'
soft = axis = 'gray30'
grid = 'gray90'
load ARG1
set logscale x
set autoscale xfix
set yrange [-2:102]
set xtics (@time_tics)
set format y '%.0f %%'
set xlabel 'processor time for each defect (logarithmic)'
set ylabel 'defects not yet found'
set key top right
plot for [i = 1:words(ARG4)] ARG2 index i - 1 with steps linewidth 2 linetype i dashtype i \
    title word(ARG4, i)
