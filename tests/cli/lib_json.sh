# shellcheck shell=sh
# Checks of JSON files, for tests that have sourced lib.sh.

# holds FILE NAME CONDITION...: each condition is a Python expression in which `r` is the document in FILE.
holds()
{
    document=$1 subject=$2
    shift 2
    untrue=$(python3 -S -c 'import json, sys
r = json.load(open(sys.argv[1]))
print(*[text for text in sys.argv[2:] if not eval(f"({text})")], sep="; ")' "$document" "$@" 2>&1) || true
    [ -z "$untrue" ] || fail "$subject: not true: $untrue"
}

# extract_scenarios BASELINE: writes the scenario of each operation in a check.json to OPERATION.lua.
extract_scenarios()
{
    python3 -S -c 'import json, pathlib, sys
for operation in json.load(sys.stdin)["operations"]:
    if "scenario" in operation:
        pathlib.Path(operation["name"] + ".lua").write_text(operation["scenario"])' <"$1"
}
