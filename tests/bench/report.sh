#!/bin/sh
# Measures the CPU time and memory of a report over many runs, and the size of its pages. The database is filled with
# copies of one run, with different lags for each seed.
# usage: report.sh PROGRAM [RUNS]
set -eu
program=$1
runs=${2:-10000}
if ! command -v sqlite3 >/dev/null 2>&1 || ! [ -x /usr/bin/time ]; then
    echo "SKIPPED: no sqlite3, or no /usr/bin/time"
    exit 77
fi
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT INT TERM
cd "$scratch"
cat >one.lua <<'END'
return {
  name = "one",
  about = "Four readers follow a writer, and one restarts.",
  cluster = { writers = 1, readers = 4 },
  run = function(c)
    c:flush{ files = 60, bytes = "4KiB" }
    c:node("reader-1"):restart()
    c:settle("2m")
  end,
}
END
"$program" sweep one.lua --seeds 1..1 --db many.db -q
# Add synthetic data that the run lacks: two windows, five nodes, 60 buckets, 20 pairs, 20 slow copies.
sqlite3 many.db <<END
PRAGMA synchronous = OFF;
PRAGMA journal_mode = OFF;
CREATE TEMP TABLE number AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < $runs) SELECT i FROM n;
CREATE TEMP TABLE node AS SELECT 'reader-' || i AS name FROM number WHERE i <= 5;
CREATE TEMP TABLE stretches AS SELECT '' AS name UNION SELECT 'update';
CREATE TEMP TABLE stages AS SELECT value AS name FROM json_each('["down","unheard","queued","failed","transfer","verify"]');
CREATE TEMP TABLE buckets AS SELECT k.i AS k, (SELECT '[' || group_concat(printf('[%.6g,%d]', 0.001 * pow(2, (i + k.i % 7) / 8.0), 1 + (i * k.i) % 9)) || ']'
  FROM number WHERE i <= 60) AS text FROM number AS k WHERE k.i <= 500;
UPDATE run SET path = 'gone/one.lua', repeat = 'replisim run gone/one.lua --seed 1';
INSERT INTO run SELECT i, sweep, path, scenario, i, end, verdict, error, error_kind, fingerprint, wall_seconds, virtual_seconds,
  events, nodes, files, bytes_replicated, bytes_hashed, vacuous, 1500, 0, 0.05 + i % 97 / 1e4, 0.1 + i % 89 / 1e3, 0.2 + i % 83 / 1e3,
  0.3 + i % 79 / 1e2, 'replisim run gone/one.lua --seed ' || i, lost_files FROM run, number WHERE i > 1;
INSERT INTO document SELECT i, result, extra FROM document, number WHERE i > 1;
INSERT INTO lag SELECT i, node, count, unbounded, p50, p90, p99, max FROM lag, number WHERE i > 1 AND run = 1;
INSERT INTO counter SELECT i, node, name, value FROM counter, number WHERE i > 1 AND run = 1;
DELETE FROM stretch; DELETE FROM lag_part; DELETE FROM presence; DELETE FROM stage; DELETE FROM transfer; DELETE FROM slow_copy;
INSERT INTO stretch SELECT i, name <> '', name, 10 * (name <> ''), 60 FROM number, stretches;
INSERT INTO lag_part SELECT i, stretches.name, node.name, 'lag', 300, 0, 0, 0, 0, 0, 0.05, 0.1, 0.2, 0.3 + i % 79 / 1e2, text
  FROM number, stretches, node JOIN buckets ON k = 1 + i % 500;
INSERT INTO presence SELECT i, name, 1.5, 0.5, i % 3 = 0, 2 + i % 9, 20, 0.5 + (i % 3 = 0) FROM number, node;
INSERT INTO stage SELECT i, stretches.name, node.name, stages.name, 300, i % 11 FROM number, stretches, node, stages;
INSERT INTO transfer SELECT i, a.name, b.name, 60, 245760, 0, i % 5, 0, 1 FROM number, node AS a, node AS b WHERE a.name <> b.name;
INSERT INTO slow_copy SELECT n.i, m.i, 'reader-1', 'db/cpu/2026/11/22/00/cpu-' || m.i || '.parquet', 12, 0.3 + n.i % 79 / 1e2, 0.1, 0.1, 0, 0, 0.1, 0,
  'writer-1', 2, 'file_not_on_peer' FROM number AS n, number AS m WHERE m.i <= 20;
END
echo "$runs runs of five nodes, $(($(wc -c <many.db) / 1048576)) MiB"

# Prints the CPU seconds that sqlite3 needs for the synthetic rows. Like a report, it is bound by reading and memory.
measure_baseline()
{
    /usr/bin/time -f '%U %S' -o took.txt sqlite3 many.db "PRAGMA temp_store = MEMORY;
        SELECT count(*) FROM (SELECT * FROM stage UNION SELECT * FROM stage);
        SELECT count(*) FROM (SELECT * FROM slow_copy UNION SELECT * FROM slow_copy);
        SELECT count(*) FROM (SELECT * FROM lag_part UNION SELECT * FROM lag_part)" >/dev/null
    awk '{ print $1 + $2 }' took.txt
}

# measure NAME ARGUMENT...: prints the metrics of the median of three rounds.
measure()
{
    name=$1
    shift
    for _ in 1 2 3; do
        baseline_s=$(measure_baseline)
        /usr/bin/time -f '%U %S %M' -o took.txt "$program" report many.db "$@" >said.txt
        awk -v baseline="$baseline_s" '{ print ($1 + $2) / baseline, $1 + $2, $3 / 1024 }' took.txt
    done >rounds.txt
    sort -g rounds.txt | awk -v name="$name" 'NR == 2 {
        printf "report, %s: %.2f s\n", name, $2
        print "metric", name "_cpu", $1
        print "metric", name "_memory", $3 }'
}

measure text
measure pages --out pages
measure window --window update
measure gate --against many.db --gate lag.p99=5%
find pages -type f -printf '%s\n' | sort -n | awk 'END { if (NR > 0) print "metric page_size", $1 / 1024 }'
