#!/bin/sh
# Every verdict about a preview says which commit it follows, and commands with real processes refuse a preview.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

release=arc-27.01
notice='The model of Arc 27.01.1 is a preview. It follows commit [0-9a-f]{8} '
record='"previews": ?\[ *\{[^}]*"commit": ?"[0-9a-f]{8}"'

# has FILE PATTERN NAME: the file matches, with its lines joined.
has()
{
    tr '\n' ' ' <"$1" | tr -s ' ' | grep -Eq -- "$2" || fail "$3: $1 lacks $2: $(head -c 600 "$1")"
}

# begins_with_notice NAME: one of the first lines of the last output has the notice.
begins_with_notice()
{
    head -n 6 out.txt >head.txt
    has head.txt "$notice" "$1"
}

# ---- Verdicts ----

cat >s.lua <<'LUA'
return {
  name = "s", closing = "short", cluster = { readers = 1 }, breaks = { ["arc.."] = "scenario-check" },
  run = function(c)
    c:warn("Another warning.")
    c:flush{ files = 1 }
    c:check(c:leader().release == "current", "the release is current")
  end,
}
LUA
run_without_plots run s.lua --set release=v27.01.1-fips --out page
begins_with_notice run
has page/index.html "$notice" "the page of a run"
has page/result.json "$record" "the result of a run"
run run s.lua --set release=26.09.4 --json
has out.txt '"previews":\[\]' "a released version"
! grep -q 'is a preview' out.txt || fail "a released version is called a preview"

echo 'return { name = "one", closing = "short", cluster = { release = "26.09.4", readers = 1 },
  run = function(c) c:node("reader-1"):restart{ release = "27.01.1" } end }' >one.lua
run run one.lua
begins_with_notice "one node that is upgraded"

run sweep s.lua --set release=$release --seeds 1..2 --jobs 1 --db s.db --junit s.xml
begins_with_notice sweep
has s.xml "$notice" JUnit
run report s.db --markdown
has out.txt "$notice" Markdown
run matrix s.lua --jobs 1
begins_with_notice matrix
run matrix s.lua --jobs 1 --release 27.01
begins_with_notice "matrix --release"
for command in "sweep s.lua --set release=$release --seeds 1..1 --jobs 1" "report s.db" "matrix s.lua --jobs 1" \
    "explain s.lua --set release=$release --jobs 1" "shrink s.lua --set release=$release --jobs 1 --out small.lua"; do
    # shellcheck disable=SC2086 # a command and its arguments
    run $command --json
    has out.txt "$record" "$command"
done

for name in $release 27.01.1 v27.01.1-fips 27.01; do
    run describe "$name"
    expect 0 '' "describe $name"
    begins_with_notice "describe $name"
done
run describe 26.04.1
expect 2 'no peer replication' "describe a version without a model"

# ---- Manifests ----

"$program" check --example >old.yaml
sed 's/arc:26\.09\.4/arc:v27.01.1-fips/' old.yaml >new.yaml
run import-k8s new.yaml --out new.lua
mv err.txt out.txt
begins_with_notice import-k8s
has new.lua "release = \"$release\"" "the imported scenario"
! grep -q 'c:warn("The model' new.lua || fail "the imported scenario repeats the notice"
run import-k8s new.yaml --release 26.09.4 --out older.lua
has err.txt 'is newer than what --release selects, so the verdict says nothing' "an image simulated as an older one"

set -- --seeds 1 --data 1MB --no-fixes --jobs 1
run check new.yaml --only scale "$@" --out checked --junit check.xml
begins_with_notice check
has checked/index.html "$notice" "the page of a check"
has checked/check.json "$record" "the result of a check"
has check.xml "$notice" "the JUnit file of a check"
run check old.yaml --only upgrade "$@" --to old.yaml --to-release 27.01.1
has out.txt "$notice" "an upgrade that keeps the images"
has out.txt 'one-way' "an upgrade that keeps the images"
cp old.yaml same.yaml
run check old.yaml --only upgrade "$@" --to - --to-release 27.01.1 <same.yaml
expect 2 'must then be files' "the same from standard input"
sed 's/arc:26\.09\.4/arc:latest/' old.yaml >latest.yaml
run check old.yaml --only upgrade "$@" --to latest.yaml --to-release 27.01.1 --markdown
has out.txt "$notice" "Markdown of an upgrade"
sed '0,/arc:26\.09\.4/s//arc:27.01.1/' old.yaml >some.yaml
run check some.yaml --only scale "$@"
begins_with_notice "a check with one workload of the preview"
run check old.yaml --only scale "$@" --release 27.02.1
has out.txt 'simulated Arc 27.01.1: .* Arc 27.02.1 may differ' "a verdict names the version that was simulated"

# ---- Real processes ----

for version in $release 27.01.1 27.02.1; do
    for command in "conform 127.0.0.1:1" "conform 127.0.0.1:1 --listen 127.0.0.1:0" "conform --list" \
        "fuzz --peer 127.0.0.1:1 --out made" "fuzz --peer 127.0.0.1:1 --listen 127.0.0.1:0 --out made" \
        "node --role writer --data made"; do
        # shellcheck disable=SC2086 # a command and its arguments
        run $command --release $version
        expect 2 'wire protocol of Arc 27.01.1 was not settled' "$command as $version"
    done
    run run s.lua --live replisim --set "release=$version"
    expect 2 'wire protocol of Arc 27.01.1 was not settled' "a live run as $version"
done
run run one.lua --live replisim
expect 2 'wire protocol of Arc 27.01.1 was not settled' "a live run that upgrades one node"
[ ! -e made ] || fail "a refused command created its folder"
run conform --list
! grep -q $release out.txt || fail "conform lists the weaknesses of a preview"

finish
