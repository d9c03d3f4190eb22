#!/bin/sh
# The event of a rescan counts the files that the node lacks, and not those that it has to check.
# usage: test_rescan_event.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

cat >rescan.lua <<'END'
return { name = "rescan", cluster = { writers = 1, readers = 1 }, closing = "short", params = { missing = 0 },
  run = function(c)
    local paths, reader = c:flush{ files = 12 }, c:node("reader-1")
    c:settle("1m")
    for index = 1, c.params.missing do reader:remove(paths[index]) end
    c:sleep("6m")
  end }
END

for shortcuts in false true; do
    for missing in 0 2; do
        run run rescan.lua --release 26.09.4 --set shortcuts=$shortcuts --set missing=$missing --trace trace.jsonl --json
        counted=$(jq -s 'map(select(.node == "reader-1" and has("missing_files")))[0].missing_files' trace.jsonl)
        [ "$counted" = $missing ] || fail "with shortcuts=$shortcuts, the rescan counts $counted of $missing missing files"
    done
done
finish
