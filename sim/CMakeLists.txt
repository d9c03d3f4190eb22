# These libraries are deterministic: they use no clock, randomness or environment (layering.symbols).
replisim_library(replisim_base FOLDERS base DEPENDS replisim_protocol PkgConfig::JANSSON PkgConfig::XXHASH m)
replisim_library(replisim_lua FOLDERS base/lua DEPENDS replisim_base PkgConfig::LUA m)
replisim_library(replisim_sim
    FOLDERS guarantees engine lag result ports/* cluster truth workload attack checkers checkers/*
        kubernetes nemesis run tools/node/traces
    DEPENDS replisim_base replisim_fault replisim_raft PkgConfig::XXHASH)
# Results have sentences that Lua modules write. The simulator needs no Lua headers for that.
target_link_libraries(replisim_sim INTERFACE $<LINK_ONLY:replisim_lua>)
replisim_library(replisim_script FOLDERS script script/* DEPENDS replisim_sim replisim_lua)
replisim_library(replisim_import FOLDERS tools/import tools/import/* DEPENDS replisim_lua PRIVATE PkgConfig::YAML)

# These libraries start processes, read clocks and write files.
replisim_library(replisim_process FOLDERS base/process DEPENDS replisim_base)
replisim_library(replisim_shrink FOLDERS tools/search/shrink tools/search/explain
    DEPENDS replisim_script replisim_process replisim_lua replisim_reports)
replisim_library(replisim_sweep FOLDERS tools/search/sweep tools/search/sweep/load tools/search/sweep/summary
    DEPENDS replisim_live replisim_lag_reports replisim_lua
    PRIVATE PkgConfig::SQLITE3)
replisim_library(replisim_search FOLDERS tools/search DEPENDS replisim_sweep replisim_lag_reports replisim_lua)
replisim_library(replisim_preflight FOLDERS tools/check DEPENDS replisim_search replisim_import replisim_lua)
replisim_library(replisim_node FOLDERS tools/node tools/node/calibrate
    DEPENDS replisim_script replisim_process replisim_uv)
replisim_library(replisim_peer FOLDERS tools/peer DEPENDS replisim_sim replisim_lua replisim_process replisim_uv)
replisim_library(replisim_live FOLDERS tools/live/* DEPENDS replisim_script replisim_process replisim_uv)

# replisim_embed_lua(TARGET COMPILER) adds the program's own Lua modules to a target (base/lua/host.h). With a compiler,
# they are embedded as bytecode, so that no process has to parse them.
function(replisim_embed_lua target compiler)
    set(root ${CMAKE_SOURCE_DIR})
    file(GLOB_RECURSE modules CONFIGURE_DEPENDS RELATIVE ${root} ${root}/sim/*.lua ${root}/reports/*.lua)
    set(chunks ${root})
    if(compiler)
        set(chunks ${CMAKE_CURRENT_BINARY_DIR}/bytecode)
    endif()
    foreach(path IN LISTS modules)
        string(REGEX REPLACE "\\.lua$" "" name ${path})
        string(REPLACE "/" "." name ${name})
        if(compiler)
            add_custom_command(OUTPUT ${chunks}/${path} DEPENDS ${root}/${path} WORKING_DIRECTORY ${root} VERBATIM
                COMMAND ${compiler} -o ${chunks}/${path} ${path})
            target_sources(${target} PRIVATE ${chunks}/${path})
            cmake_path(GET path PARENT_PATH folder)
            file(MAKE_DIRECTORY ${chunks}/${folder})
        endif()
        string(MAKE_C_IDENTIFIER ${name} array)
        string(APPEND arrays "static const unsigned char ${array}[] = {\n#embed <${path}>\n};\n")
        string(APPEND rows "{\"${name}\", \"@${path}\", (const char *)${array}, sizeof ${array}},\n")
    endforeach()
    file(CONFIGURE OUTPUT lua_modules.c @ONLY CONTENT [[#include "sim/base/lua/modules_internal.h"
@arrays@const struct sim_lua_module sim_lua_modules[] = {
@rows@{}};
]])
    target_sources(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/lua_modules.c)
    # A planted bug puts its own folder before this one. Recorded options would name the build folder in the program.
    target_compile_options(${target} PRIVATE --embed-dir=${chunks} -gno-record-gcc-switches)
    # In some modes, ccache does not notice that an embedded file has changed.
    set_property(TARGET ${target} PROPERTY C_COMPILER_LAUNCHER env CCACHE_DISABLE=1)
endfunction()
if(NOT CMAKE_CROSSCOMPILING) # Bytecode depends on the host's byte order.
    find_program(REPLISIM_LUAC luac5.4)
endif()
replisim_embed_lua(replisim_lua "${REPLISIM_LUAC}")

add_subdirectory(cli)
add_subdirectory(package)
