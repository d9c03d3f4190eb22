# shellcheck shell=sh disable=SC2154 # lib.sh sets the variables.
# Shared by the tests of the fixes that `replisim check` recommends; sourced after lib.sh.
# Each sample in tests/data/check names the change that corrects it in a line "# Fix: NAME".
unset GITHUB_ACTIONS
samples=$sources/tests/data/check

# json FILE EXPRESSION: prints a Python expression, in which `report` is the document.
json()
{
    python3 -c 'import json, sys; report = json.load(open(sys.argv[1])); print(eval(sys.argv[2]))' "$@"
}

# expect_first_fix NAME OPTION...: the first finding of the sample has the expected fix. Writes into the directory NAME.
expect_first_fix()
{
    name=$1
    shift
    run check "$samples/$name.yaml" --out "$name" "$@"
    expect 1 "" "$name"
    found=$(json "$name/check.json" '" ".join(report["findings"][0].get("fix", {}).get("changes", []))')
    [ "$found" = "$(sed -n 's/^# Fix: //p' "$samples/$name.yaml")" ] || fail "$name: the first fix is '$found'"
}
