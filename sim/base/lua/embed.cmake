# Writes the C file that embeds Lua modules: cmake -DROOT=folder -DMODULES=a.lua;b.lua -DOUTPUT=file -P embed.cmake
set(rows "")
foreach(path IN LISTS MODULES)
    file(READ ${ROOT}/${path} source)
    string(LENGTH "${source}" size)
    foreach(character "\\" "\"" "?") # Two question marks could begin a trigraph.
        string(REPLACE "${character}" "\\${character}" source "${source}")
    endforeach()
    string(REPLACE "\n" "\\n" source "${source}")
    string(REGEX REPLACE "\\.lua$" "" name ${path})
    string(REPLACE "/" "." name ${name})
    string(APPEND rows "    {\"${name}\", \"@${path}\", \"${source}\", ${size}},\n")
endforeach()
file(WRITE ${OUTPUT} "#include \"sim/base/lua/modules_internal.h\"
#pragma GCC diagnostic ignored \"-Woverlength-strings\"
const struct sim_lua_module sim_lua_modules[] = {\n${rows}    {0},\n};\n")
