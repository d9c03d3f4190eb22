#!/bin/sh
# replisim check: the conditions that a baseline sets, what fails against it, and the files that --out keeps.
# usage: test_check_baseline.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
cp "$sources/tests/data/check/sound-writer-and-readers.yaml" db.yaml

# check MANIFESTS OPTION...: checks pod crashes, and prints JSON.
check() { run check "$@" --only pod-crash --no-fixes --json; }

# holds EXPRESSION: evaluates Python over the JSON `d` of the last check. `s` has its symptoms by id.
holds()
{
    python3 -c 'import json, sys
d = json.load(open("out.txt"))
s = {symptom["id"]: symptom for operation in d["operations"] for symptom in operation["symptoms"]}
sys.exit(not eval("(" + sys.argv[1] + ")"))' "$1" || fail "$title: not true: $1"
}

# edit STATEMENT: writes edited.json, which is known.json after this Python statement on `d` or its operation `o`.
edit()
{
    python3 -c 'import json, sys
d = json.load(open("known.json"))
o = d["operations"][-1]
exec(sys.argv[1])
json.dump(d, open("edited.json", "w"))' "$1"
}

title='a baseline supplies the conditions'
check db.yaml --data 1.2MiB --ingest 0.3MiB/min --seeds 3..3 --at-most no_leader=0s --out known
expect 1 '' "$title"
cp out.txt known.json
check db.yaml --baseline known.json --out out
expect 0 '' "$title"
holds 'd["load"] == json.load(open("known.json"))["load"] and d["load"]["data_bytes"] == 1258292 and d["seeds"] == [3]
    and d["limits_s"]["no_leader"] == 0 and {"--data", "--seeds", "--at-most"} < set(d["baseline"]["inherited"])'

title='other seeds and a looser limit apply'
check db.yaml --baseline known.json --seeds 7..7 --data 1258292B --at-most no_leader=1h --out out
expect 0 '' "$title"
holds 'd["seeds"] == [7] and d["limits_s"]["no_leader"] == 3600 and d["operations"][0]["resolved"] == []'

title='another load applies, but cannot fail unchanged manifests'
check db.yaml --baseline known.json --data 2MiB --at-most no_leader=1h --out out
expect 0 '' "$title"
holds 'd["load"]["data_bytes"] == 2097152 and d["baseline"]["conflicts"] == ["--data 2MiB"]'
for option in '--data 31GiB --file-size 1GiB' '--at-most visible.max=1ms'; do
    # shellcheck disable=SC2086 # options and their values
    check db.yaml --baseline known.json $option
    expect 2 "known.json was not made with $option," "$title"
    expect 2 "replisim check db.yaml $option --only pod-crash --no-fixes --json >new-baseline.json" "$title"
done

title='a damaged baseline'
for damage in 'd["seeds"] = [5, 1]' 'd["load"]["file_bytes"] = 0' 'd["load"] = 7' 'd["counts"]["readers"] = "2"' \
    'o["scenario"] = []' 'o["symptoms"][0]["mean"]["files"] = -1' 'd["at_most"][0]["amount"] = None'; do
    edit "$damage"
    check db.yaml --baseline edited.json
    expect 2 '^replisim.*--baseline edited.json: .*`' "$title: $damage"
done

title='a finding that the user deleted from the baseline'
edit 'd["findings"] = []'
check db.yaml --baseline edited.json --out out
expect 1 '' "$title"

title='a stored scenario that does not run excuses nothing'
edit 'd["findings"] = o["symptoms"] = []; o["scenario"] = "return 7"'
check db.yaml --baseline edited.json --out out
expect 1 '' "$title"
holds 'any("scenario does not run" in text for text in d["warnings"])'

title='less time to stop'
run check db.yaml --data 64KiB --seeds 1 --only scale --no-fixes --out graceful
for row in 30:0 20:0 5:1; do
    sed "s/terminationGracePeriodSeconds: 45/terminationGracePeriodSeconds: ${row%:*}/" db.yaml >cut.yaml
    run check cut.yaml --only scale --no-fixes --baseline graceful/check.json --out out
    expect "${row#*:}" '' "$title: ${row%:*} s"
done
grep -q 'are killed 5 s after' out.txt || fail "$title: $(cat out.txt)"

grep -q short-grace/db out.txt || fail "$title: it is not listed as not judged: $(cat out.txt)"

title='a lost safeguard fails although no run shows it, and gets a fix'
sed 's/maxUnavailable: 1/maxUnavailable: 3/' db.yaml >cut.yaml
run check cut.yaml --only scale --baseline graceful/check.json --out out
expect 1 '' "$title"
grep -q 'maxUnavailable: 1' out/fix-1-*.yaml || fail "$title: $(cat out.txt)"

title='a failing check keeps a baseline in --out'
sed 's|path: /readyz, port: 9300|path: /readyz, port: 9301|' db.yaml >bad.yaml
ln -s known/check.json link.json
ln -s known linked
for paths in 'link.json known' 'known/check.json linked/../linked/'; do
    check bad.yaml --baseline "${paths% *}" --out "${paths#* }"
    expect 1 '' "$title"
    cmp -s known.json known/check.json || fail "$title: $paths"
    cmp -s out.txt known/check-failed.json || fail "$title: the result is missing"
done
check db.yaml --baseline known.json --junit ./known.json
expect 2 'would overwrite it' "--junit names the baseline"

title='--out has only the files of the last check, and those of the user'
run check bad.yaml --data 64KiB --seeds 1 --only delete-all --out known
ls known/fix-* known/try-fixes.sh known/delete-all.lua >listed.txt || fail "$title: nothing to remove"
touch known/scale.lua known/fix-1-my-own.yaml
check db.yaml --data 64KiB --seeds 1 --accept no/such/item --out known
[ "$(cd known && echo *)" = 'check.json fix-1-my-own.yaml index.html pod-crash.lua scale.lua' ] ||
    fail "$title: $(ls known)"
holds 'any("--accept no/such/item matches nothing" in text for text in d["warnings"])'

title='--out cannot be written'
mkdir -p blocked/check.json
run check bad.yaml --data 64KiB --seeds 1 --only pod-crash --no-fixes --out blocked
expect 2 'blocked/check.json: was not written by replisim' "$title"
[ ! -s out.txt ] || fail "$title: $(cat out.txt)"
finish
