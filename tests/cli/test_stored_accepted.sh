#!/bin/sh
# The baselines that a released `replisim check` wrote with --accept still work, and so do the names that it printed
# (accepted.tar.gz in tests/data/stored).
# usage: test_stored_accepted.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
tar -xzf "$sources/tests/data/stored/accepted.tar.gz" --strip-components 1 --no-same-owner

# ---- The baseline supplies its conditions, and lists all its findings and items, whether --accept named them or not ----
run check old.yaml --baseline out/check.json --only rolling-restart --no-fixes --jobs 1 --json
expect 0 '' "the baseline"
stored='json.load(open("out/check.json"))'
holds out.txt "the baseline" "all(r[key] == ${stored}[key] for key in ('seeds', 'at_most', 'limits_s'))" \
    "all(r['load'][key] == ${stored}['load'][key] for key in ('data_bytes', 'file_bytes'))" \
    "{each['id'] for each in r['operations'][-1]['symptoms'] if each['is_failure'] and each['baseline']['status'] == 'listed'}
        == {each['id'] for each in ${stored}['findings']} != set()" \
    "sum(item['is_accepted'] for item in r['not_judged']) == len(${stored}['not_judged'])"

# ---- It accepts a setting only with the value that it has stored ----
sed 's/UNHEARD_OF, value: "1"/UNHEARD_OF, value: "2"/' old.yaml >edited.yaml
run check edited.yaml --baseline out/check.json --only rolling-restart --no-fixes --jobs 1
expect 1 '' "another value of the accepted setting"

# ---- The result of a change is a baseline too ----
run check new.yaml --baseline change/check.json --only pod-crash --no-fixes --jobs 1
expect 0 '' "the baseline of a change"

# ---- The command of the change passes again, and replaces its folder ----
# shellcheck disable=SC2046 # No word of the command has quotes.
run_without_plots $(jq -r '.command | ltrimstr("replisim ")' change/check.json)
expect 0 '' "the stored command"
finish
