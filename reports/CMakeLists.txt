replisim_room(replisim_reports
    DEPENDS PkgConfig::JANSSON
    SOURCES
        csv.c
        explanation.c
        format.c
        gnuplot.c
        html.c
        html_lag.c
        html_plot.c
        lag.c
        markup.c
        plot.c
        read.c
        remarks.c
        report.c
        spacetime.c
        stages.c
        staleness.c)
install(DIRECTORY plots DESTINATION ${REPLISIM_DATA}/reports FILES_MATCHING PATTERN *.gp)
install(FILES page.html.in DESTINATION ${REPLISIM_DATA}/reports)
add_subdirectory(many)
