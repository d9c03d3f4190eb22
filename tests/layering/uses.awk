# Reads folders.txt, then one use per line, and prints each use that the order of the folders forbids.
# A use is "FILE KIND TARGET [SYMBOL]", where KIND is include, library, require or call.

BEGIN {
    # These libraries may be included only in the folders that wrap them. Tests may include anything.
    only["^raft"] = "^(protocol/(uv/)?raft|protocol/uv|sim/ports/consensus)$"
    only["^uv[.]h$"] = "^(protocol/uv|sim/tools/(live|node|peer))"
    only["^l(ua|auxlib|ualib)"] = "^(sim/script|sim/base/lua|sim/tools/import/host|reports/(run|lag)|sim/tools/search/(shrink|explain|sweep/summary)|sim/tools/(check|peer|live/driver))"
    only["^yaml"] = "^sim/tools/import"
    only["^jansson"] = "^(sim|reports)"
    only["^(sys/socket|pthread|threads)[.]h$"] = "^(protocol/uv|sim/(base/process|tools/(live|node|peer)|cli))"
    # The checker of the guarantees must not see the state or the observations of a node.
    confined["sim/guarantees"] = "^(protocol|sim)/base$"
}

# Returns the folder of folders.txt that a file belongs to.
function folder_of(path)
{
    if (path ~ /^tests\//)
        return "tests"
    sub(/[.][ch]$/, "", path)
    if (!(path in owner_of))
        sub(/\/?[^\/]*$/, "", path)
    return path in owner_of ? owner_of[path] : path
}

FNR == NR {
    if ($0 !~ /^#/) {
        level++
        for (i = 1; i <= NF; i++) {
            for (part = split($i, parts, "+"); part > 1; part--)
                owner_of[parts[part]] = parts[1]
            level_of[parts[1]] = level
        }
    }
    next
}

{
    file = $1
    kind = $2
    target = $3
    from = folder_of(file)
    if (!(from in level_of)) {
        print file ": folders.txt has no folder " from
        next
    }
    if (kind == "library") {
        for (pattern in only)
            if (target ~ pattern && from != "tests" && from !~ only[pattern])
                print file ": <" target "> does not belong here"
        next
    }
    if (kind == "require")
        gsub(/[.]/, "/", target)
    to = folder_of(target)
    if (from == to || (from == "tests" && to in level_of))
        next
    if (!(to in level_of) || level_of[to] >= level_of[from] || (from in confined && to !~ confined[from]))
        print file ": " from " may not " kind " " (kind == "call" ? $4 " in " target : "\"" $3 "\"")
    else if (target ~ /_internal[.]h$/)
        print file ": \"" target "\" is private to " to
}
