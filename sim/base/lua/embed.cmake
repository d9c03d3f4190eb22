# Writes the C file that embeds Lua modules:
#   cmake -DROOT=folder -DMODULES=a.lua;b.lua -DOUTPUT=file [-DLUAC=compiler] -P embed.cmake
# With a compiler, the modules are embedded as bytecode, so that no process has to parse them.
file(WRITE ${OUTPUT}.part "#include \"sim/base/lua/modules_internal.h\"
#pragma GCC diagnostic ignored \"-Woverlength-strings\"
const struct sim_lua_module sim_lua_modules[] = {\n")
foreach(path IN LISTS MODULES)
    set(read cat ${path})
    if(LUAC)
        set(read ${LUAC} -o - ${path})
    endif()
    execute_process(COMMAND ${read} COMMAND od -A n -v -t x1 OUTPUT_VARIABLE digits
        WORKING_DIRECTORY ${ROOT} COMMAND_ERROR_IS_FATAL ANY)
    string(REPLACE "\n" "" digits "${digits}")
    string(REPLACE " " "\\x" bytes "${digits}")
    string(LENGTH "${bytes}" length)
    math(EXPR size "${length} / 4")
    string(REGEX REPLACE "\\.lua$" "" name ${path})
    string(REPLACE "/" "." name ${name})
    file(APPEND ${OUTPUT}.part "    {\"${name}\", \"@${path}\", \"${bytes}\", ${size}},\n")
endforeach()
file(APPEND ${OUTPUT}.part "    {0},\n};\n")
file(RENAME ${OUTPUT}.part ${OUTPUT})
