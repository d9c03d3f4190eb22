replisim_library(replisim_protocol
    FOLDERS . base wire membership manifest registration replication maintenance node node/* arc_models
    DEPENDS PkgConfig::LIBCRYPTO)
replisim_library(replisim_raft FOLDERS raft DEPENDS replisim_protocol PkgConfig::RAFT)

option(REPLISIM_COVERAGE "Count the executed lines of protocol/ outside uv/, for tests/scenarios/coverage.py" OFF)
if(REPLISIM_COVERAGE)
    # Optimisation would merge lines. The hash function is exempt, since it would take most of the time.
    target_compile_options(replisim_protocol PRIVATE --coverage -O0)
    target_compile_options(replisim_raft PRIVATE --coverage -O0)
    target_link_options(replisim_protocol INTERFACE --coverage)
    set_source_files_properties(wire/sha256.c PROPERTIES COMPILE_OPTIONS -O2)
endif()

# This library has the ports of a real process. libuv is linked statically if its archive exists, which Debian 13 names
# differently.
pkg_search_module(UV REQUIRED IMPORTED_TARGET libuv-static>=1.44 libuv>=1.44)
pkg_check_modules(LIBSSL REQUIRED IMPORTED_TARGET libssl>=3.0.3)
replisim_library(replisim_uv FOLDERS uv uv/* DEPENDS replisim_raft PkgConfig::UV PkgConfig::LIBSSL)
# libraft's archive uses these libraries, so they must follow it on the link line.
set_property(TARGET PkgConfig::RAFT APPEND PROPERTY INTERFACE_LINK_LIBRARIES ${UV_LINK_LIBRARIES} ${LZ4_LINK_LIBRARIES})
