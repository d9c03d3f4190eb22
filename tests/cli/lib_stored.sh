# shellcheck shell=sh disable=SC2154 # variables of lib.sh
# Checks of the sweep databases and reports in tests/data/stored, for tests that have sourced lib.sh.
# stored_results.py lists the values that have another name now.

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
    python3 -S "$sources/tests/cli/stored_results.py" csv "$stored_csv" <out.txt ||
        fail "the report of $1 lacks rows of $stored_csv"
}

# has_members JSON KEY...: out.txt has each member of the stored report, except its notes and warnings, which are prose.
# A report without a verdict is MEASURED now. Objects may have gained members.
# With keys, it compares only the capacities, and these members of each scenario.
has_members()
{
    python3 -S "$sources/tests/cli/stored_results.py" json "$@" <out.txt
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
    python3 -S "$sources/tests/cli/stored_results.py" rows "$@" || fail "$1 lacks stored rows"
}
