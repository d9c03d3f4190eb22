# shellcheck shell=sh disable=SC2154 # variables of lib.sh
# Checks of the sweep databases and reports in tests/data/stored, for tests that have sourced lib.sh.

# unpack SAMPLE [DATABASE]: extracts the sample, and keeps a copy of its database in original.db.
unpack()
{
    tar -xzf "$sources/tests/data/stored/$1.tar.gz" --strip-components 1 --no-same-owner
    cp "${2:-$1.db}" original.db
}

# expect_report CSV DATABASE OPTION...: the report has every number that the released version reported in CSV.
expect_report()
{
    stored_csv=$1
    shift
    run report "$@" --csv
    expect 0 '' "the report of $1"
    python3 -c 'import csv, sys
old = list(csv.DictReader(open(sys.argv[1])))
new = [{column: row.get(column) for column in old[0]} for row in csv.DictReader(sys.stdin)]
missing = [row for row in old if row not in new]
sys.exit(f"{len(missing)} rows, such as {missing[0]}" if missing else 0)' "$stored_csv" <out.txt ||
        fail "the report of $1 lacks rows of $stored_csv"
}

# has_members JSON KEY...: out.txt has each member of the stored report, except its notes and warnings, which are prose.
# A report without a verdict is MEASURED now. Objects may have gained members.
# With keys, it compares only the capacities, and these members of each scenario.
has_members()
{
    python3 -c 'import json, sys
def compare(old, new, path):
    if isinstance(old, dict) and isinstance(new, dict):
        for key in old.keys() - {"notes", "warnings"}:
            compare(old[key], new.get(key, "absent"), f"{path}.{key}")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, item in enumerate(old):
            compare(item, new[index], f"{path}[{index}]")
    elif old != new:
        sys.exit(f"{path} is {new}, not {old}")
old, keys = json.load(open(sys.argv[1])), sys.argv[2:]
if old.get("verdict", "") is None:
    old["verdict"] = "measured"
if keys:
    old = {"scenarios": [{key: row[key] for key in keys} for row in old["scenarios"]],
           "studies": [{"capacities": study["capacities"]} for study in old["studies"]]}
compare(old, json.load(sys.stdin), "report")' "$@" <out.txt
}

# expect_conclusions JSON DATABASE KEY...: the JSON report has the stored capacities, and the stored values of these keys
# for each scenario.
expect_conclusions()
{
    stored_json=$1 reported=$2
    shift 2
    run report "$reported" --json
    expect 0 '' "the JSON report of $reported"
    has_members "$stored_json" "$@" || fail "the report of $reported has other conclusions"
}

# expect_reports NAME FILE OPTION...: the reports of FILE have all that NAME.csv and NAME.json have.
expect_reports()
{
    stored_name=$1
    shift
    expect_report "$stored_name.csv" "$@"
    run report "$@" --json
    expect 0 '' "the JSON report of $1"
    has_members "$stored_name.json" || fail "the report of $1 lacks members of $stored_name.json"
}

# expect_rows DATABASE EMPTY_TABLE...: it has each row that the sample has for a run. Runs are matched by path and seed.
# Only the named tables may be empty.
expect_rows()
{
    python3 -c 'import sqlite3, sys
old, new = sqlite3.connect("original.db"), sqlite3.connect(sys.argv[1])
last_seed, = old.execute("SELECT max(seed) FROM run").fetchone()
for table, in old.execute("SELECT name FROM sqlite_master WHERE type = ? AND name != ?", ("table", "sweep")):
    names = [f"t.[{row[1]}]" for row in old.execute(f"PRAGMA table_info({table})") if row[1] not in ("id", "run", "sweep")]
    columns, key = ", ".join(names), "id" if table == "run" else "run"
    query = f"SELECT r.path, r.seed, {columns} FROM {table} t JOIN run r ON r.id = t.{key} WHERE r.seed <= {last_seed}"
    rows = sorted(old.execute(query), key=repr)
    if not (rows or table in sys.argv[2:]) or rows != sorted(new.execute(query), key=repr):
        sys.exit(f"the table {table} differs")' "$@" || fail "$1 lacks stored rows"
}
