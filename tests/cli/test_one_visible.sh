#!/bin/sh
# Every output has the same `visible`. One of two readers is down for a minute and gets no queries, so only its lag is long.
# usage: test_one_visible.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

cat >down.lua <<'END'
return { name = "down", cluster = { writers = 1, readers = 2 }, closing = "short",
  run = function(c)
    c:clients{ rate = "1/s" }
    c:sleep("5s")
    c:window("down")
    c:node("reader-2"):stop()
    c:sleep("1m")
    c:node("reader-2"):start()
    c:sleep("20s")
  end }
END

# expect_longest WHAT: the greatest number on the standard input is the maximum of the outcome.
expect_longest()
{
    awk -v max="$max" '$1 > most { most = $1 } END { exit !(NR && most > max - 1e-6 && most < max + 1e-6) }' ||
        fail "$1 does not have the maximum $max"
}

run_without_plots run down.lua --seed 1 --out run
expect 0 '' "the run"
holds run/result.json "result.json" 'r["version"] == 2' 'r["outcome"]["max_s"] < 1 and r["lag_seconds"]["max"] > 50' \
    'r["visible_seconds"]["count"] == r["outcome"]["timed"]' 'not any("wait" in key or "per_node" in key for key in r)'
max=$(jq .outcome.max_s run/result.json)
timed=$(jq .outcome.timed run/result.json)
for member in .visible_seconds.max '.visible_parts[].max' .slowest_write.visible_s '.course.visible.longest_us[] / 1e6'; do
    jq "$member" run/result.json >numbers.txt
    expect_longest "$member" <numbers.txt
done
tail -n +2 run/visible.csv | cut -d , -f 4 >numbers.txt
expect_longest visible.csv <numbers.txt
[ "$(wc -l <numbers.txt)" -eq "$timed" ] || fail "visible.csv does not have one row for each write"
[ ! -e run/waits.csv ] || fail "there is a second CSV file"

run sweep down.lua --seeds 1..1 --db down.db --quiet
for table in visible visible_part; do
    sqlite3 down.db "SELECT max FROM $table" >numbers.txt
    expect_longest "the table $table" <numbers.txt
done
run report down.db --csv
awk -F , '$3 ~ /visible[.]max$/ { print $4 }' out.txt >numbers.txt
expect_longest "report --csv" <numbers.txt
lacks out.txt per_node former
run report down.db --openmetrics
has out.txt "replisim_visible_seconds_bucket{scenario=\"down\",le=\"1.0\"} $timed" \
    "replisim_visible_seconds_bucket{scenario=\"down\",le=\"+Inf\"} $timed"
lacks out.txt per_node
finish
