replisim_library(replisim_reports FOLDERS run DEPENDS replisim_lua replisim_process PRIVATE PkgConfig::LIBCRYPTO)
replisim_library(replisim_lag_reports FOLDERS lag DEPENDS replisim_reports PRIVATE PkgConfig::SQLITE3)

install(DIRECTORY plots DESTINATION ${REPLISIM_DATA}/reports FILES_MATCHING PATTERN *.gp)
install(FILES page.html.in timeline.js DESTINATION ${REPLISIM_DATA}/reports)
