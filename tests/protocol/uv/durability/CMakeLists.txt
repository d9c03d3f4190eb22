# The linker routes each system call that syscalls.c wraps to that file.
add_library(replisim_test_durability OBJECT syscalls.c monitor.c unsynced.c)
target_link_libraries(replisim_test_durability PUBLIC replisim_testlib)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS syscalls.c)
file(STRINGS syscalls.c wrapped REGEX "^WRAP[(]")
list(TRANSFORM wrapped REPLACE "^WRAP[(][^,]+, ([a-z0-9_]+),.*" "-Wl,--wrap=\\1")
target_link_options(replisim_test_durability INTERFACE ${wrapped})

set(libraries replisim_test_durability replisim_uv replisim_base)
replisim_add_test(uv.sync_monitor SOURCES test_sync_monitor.c LINK replisim_test_durability LABELS unit)
replisim_add_test(uv.store_sync SOURCES test_store_sync.c store_client.c LINK ${libraries} LABELS unit)
replisim_add_test(uv.store_races SOURCES test_store_races.c store_client.c LINK ${libraries} LABELS unit)
replisim_add_test(uv.host_sync SOURCES test_host_sync.c LINK ${libraries} LABELS unit)
