cmake_minimum_required(VERSION 4.4)
project(replisim VERSION 0.6.0 LANGUAGES C
        DESCRIPTION "Deterministic simulation and protocol testing of peer file replication")

if((CMAKE_C_COMPILER_ID STREQUAL GNU AND CMAKE_C_COMPILER_VERSION VERSION_LESS 16) OR
   (CMAKE_C_COMPILER_ID STREQUAL Clang AND CMAKE_C_COMPILER_VERSION VERSION_LESS 22))
    message(FATAL_ERROR "replisim needs GCC 16 or Clang 22, but ${CMAKE_C_COMPILER} is version "
        "${CMAKE_C_COMPILER_VERSION}. Delete ${CMAKE_BINARY_DIR}, and see docs/guides/install.md")
endif()

include(GNUInstallDirs)
# Data files are installed here, relative to the prefix. The program finds them from its own path
# (sim/cli/common/data.c).
set(REPLISIM_DATA share/replisim)
set(REPLISIM_HELPERS libexec/replisim)

# sim/setup.sh unpacks libraft here if the system's version is too old.
list(APPEND CMAKE_PREFIX_PATH ${CMAKE_SOURCE_DIR}/build/libraft)
find_package(PkgConfig REQUIRED)
pkg_check_modules(LIBCRYPTO REQUIRED IMPORTED_TARGET libcrypto>=3.0.3)
pkg_check_modules(SQLITE3 REQUIRED IMPORTED_TARGET sqlite3)
# Link these statically where archives exist. libraft's interface and Lua's messages differ between systems, and a run
# must not. The other libraries are small, and missing on many hosts.
set(CMAKE_FIND_LIBRARY_SUFFIXES .a ${CMAKE_FIND_LIBRARY_SUFFIXES})
pkg_check_modules(RAFT REQUIRED IMPORTED_TARGET raft>=0.22.1)
pkg_check_modules(LZ4 REQUIRED IMPORTED_TARGET liblz4) # for libraft's log on disk
pkg_search_module(LUA REQUIRED IMPORTED_TARGET lua5.4 lua-5.4 lua54 lua)
if(NOT LUA_VERSION MATCHES "^5[.]4")
    message(FATAL_ERROR "replisim needs Lua 5.4, but found ${LUA_VERSION}; see docs/guides/install.md")
endif()
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson>=2.14)
pkg_check_modules(YAML REQUIRED IMPORTED_TARGET yaml-0.1)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
list(POP_FRONT CMAKE_FIND_LIBRARY_SUFFIXES)

option(REPLISIM_SANITIZE "Build with AddressSanitizer and UndefinedBehaviorSanitizer" OFF)
option(REPLISIM_TESTS "Build the tests and the benches" ON)
option(REPLISIM_FUZZ "Build the fuzz targets for libFuzzer, with sanitizers (clang only)" OFF)
option(REPLISIM_FUZZ_INSTALL "Build the preset fuzz too, and install its targets" OFF)
option(REPLISIM_PROFILE_GUIDED "Build with profile-guided and link-time optimisation (GCC only)" OFF)
option(REPLISIM_HARDEN "Build with the hardening flags that Ubuntu's GCC has by default" OFF)
# The first configuration decides, because a change of the launcher compiles everything again.
option(REPLISIM_USE_CCACHE "Compile with ccache if it is installed" ${REPLISIM_TESTS})
if(REPLISIM_TESTS)
    pkg_check_modules(CHECK REQUIRED IMPORTED_TARGET check)
    # Some 150 programs are linked, and mold needs a tenth of the time.
    # Not every version works: mold 2.37 cannot read the linker scripts of GCC 16.
    include(CheckLinkerFlag)
    check_linker_flag(C -fuse-ld=mold REPLISIM_MOLD_WORKS)
    if(REPLISIM_MOLD_WORKS)
        add_link_options(-fuse-ld=mold)
    endif()
endif()
if(REPLISIM_USE_CCACHE)
    # In its depend mode, ccache does not run the preprocessor a second time when the cache is empty.
    find_program(REPLISIM_CCACHE ccache)
    if(REPLISIM_CCACHE AND NOT DEFINED CMAKE_C_COMPILER_LAUNCHER)
        set(CMAKE_C_COMPILER_LAUNCHER env CCACHE_DEPEND=1 ${REPLISIM_CCACHE})
    endif()
endif()

# All targets share these settings: the language, the warnings and the include root.
add_library(replisim_options INTERFACE)
target_include_directories(replisim_options INTERFACE ${CMAKE_SOURCE_DIR})
# No target may fall back to the header of an older libraft in the system.
target_include_directories(replisim_options SYSTEM INTERFACE ${RAFT_INCLUDE_DIRS})
target_compile_features(replisim_options INTERFACE c_std_23)
set(CMAKE_C_EXTENSIONS OFF)
target_compile_options(replisim_options INTERFACE
    -Wall -Wextra -Wpedantic -Wconversion -Wsign-conversion -Wshadow -Wstrict-prototypes
    -Wmissing-prototypes -Wvla -Wundef -Wwrite-strings -Wcast-qual -Wformat=2
    -ffp-contract=off -fno-common)
target_compile_definitions(replisim_options INTERFACE _POSIX_C_SOURCE=200809L)
# A sweep forks one worker per run. Binding symbols at startup avoids binding them again in each worker.
if(UNIX AND NOT APPLE)
    target_link_options(replisim_options INTERFACE -Wl,-z,relro,-z,now)
endif()
if(REPLISIM_HARDEN)
    target_compile_options(replisim_options INTERFACE
        -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3 -fstack-protector-strong -fstack-clash-protection
        $<$<STREQUAL:${CMAKE_SYSTEM_PROCESSOR},x86_64>:-fcf-protection>)
endif()
if(REPLISIM_SANITIZE)
    target_compile_options(replisim_options INTERFACE
        -fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer)
    target_link_options(replisim_options INTERFACE -fsanitize=address,undefined)
endif()

if(REPLISIM_FUZZ)
    if(NOT CMAKE_C_COMPILER_ID MATCHES "Clang")
        message(FATAL_ERROR "REPLISIM_FUZZ needs clang, which has libFuzzer: -DCMAKE_C_COMPILER=clang-22")
    endif()
    target_compile_options(replisim_options INTERFACE
        -fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer)
    # Edges, stack depth and string comparisons guide the fuzzer. Tracing integer comparisons too would take half of the
    # time, and most of them are the sanitizers' address checks.
    set(replisim_guide_options -fsanitize=fuzzer-no-link -fno-sanitize-coverage=trace-cmp,indirect-calls)
    target_link_options(replisim_options INTERFACE -fsanitize=address,undefined)
endif()

# Installed files contain no path of the build host. Debuggers find the sources relative to the checkout's root.
foreach(kind debug macro)
    list(APPEND replisim_path_options
        -f${kind}-prefix-map=${CMAKE_BINARY_DIR}=build -f${kind}-prefix-map=${CMAKE_SOURCE_DIR}=.)
endforeach()

if(REPLISIM_PROFILE_GUIDED OR DEFINED REPLISIM_INSTRUMENT_FOR)
    include(sim/package/profile.cmake)
endif()

# replisim_library(NAME FOLDERS folder... DEPENDS target... PRIVATE target...): a static library of the C files in
# these folders. "node/*" stands for the subfolders of node.
function(replisim_library name)
    cmake_parse_arguments(LIBRARY "" "" "FOLDERS;DEPENDS;PRIVATE" ${ARGN})
    list(TRANSFORM LIBRARY_FOLDERS APPEND /*.c)
    file(GLOB sources CONFIGURE_DEPENDS ${LIBRARY_FOLDERS})
    add_library(${name} STATIC ${sources})
    target_compile_options(${name} PRIVATE ${replisim_path_options} ${replisim_guide_options})
    target_link_libraries(${name} PUBLIC replisim_options ${LIBRARY_DEPENDS} PRIVATE ${LIBRARY_PRIVATE})
endfunction()

enable_testing()
add_subdirectory(protocol)
add_subdirectory(fault)
add_subdirectory(sim)
add_subdirectory(reports)
if(REPLISIM_TESTS)
    add_subdirectory(tests)
endif()
if(REPLISIM_TESTS OR REPLISIM_FUZZ)
    add_subdirectory(tests/fuzz)
endif()

install(DIRECTORY scenarios docs/types DESTINATION ${REPLISIM_DATA})
# `replisim check --example` prints this file.
install(FILES tests/data/check/arc-reader-empty-dir.yaml DESTINATION ${REPLISIM_DATA}/tests/data/check)
