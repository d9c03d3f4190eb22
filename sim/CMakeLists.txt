# These libraries are deterministic: they use no clock, randomness or environment (layering.symbols).
replisim_library(replisim_base FOLDERS base DEPENDS replisim_protocol PkgConfig::JANSSON)
replisim_library(replisim_sim
    FOLDERS engine lag result store consensus net cluster workload attack check check/* kubernetes nemesis run
        live/conform live/traces
    DEPENDS replisim_base replisim_fault replisim_raft PkgConfig::XXHASH)
replisim_library(replisim_script FOLDERS script script/* DEPENDS replisim_sim PkgConfig::LUA m)
replisim_library(replisim_import FOLDERS import DEPENDS replisim_sim PRIVATE PkgConfig::YAML)

# These libraries start processes, read clocks and write files.
replisim_library(replisim_process FOLDERS base/process DEPENDS replisim_base)
replisim_library(replisim_shrink FOLDERS search/shrink DEPENDS replisim_script replisim_process replisim_reports)
replisim_library(replisim_sweep FOLDERS search/sweep
    DEPENDS replisim_script replisim_process replisim_reports
    PRIVATE PkgConfig::SQLITE3)

add_subdirectory(cli)
add_subdirectory(package)
