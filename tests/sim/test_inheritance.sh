#!/bin/sh
# A release that only inherits agrees with its parent in everything but its name and its version.
#
# usage: test_inheritance.sh PROGRAM SOURCES PROGRAM_WITH_HEIR
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
original=$program
program=$3

parent=$("$program" list releases | cut -d ' ' -f 1 | sed -n '/^heir$/{x;p;};h')
[ -n "$parent" ] || { fail "the program has no release heir" && finish; }

# agree NAME: parent.txt and heir.txt are equal, apart from the name of the release.
agree()
{
    [ -s parent.txt ] || fail "$1: there is no output"
    sed "s/\\bheir\\b/$parent/g" heir.txt | diff parent.txt - >difference.txt ||
        fail "$1: $(head -c 2000 difference.txt)"
}

# The pages list the known defects, the ignored keys, and `breaks` of every bundled scenario.
for page in properties config scenarios; do
    (cd "$sources" && "$original" list $page --markdown) >parent.txt
    (cd "$sources" && "$program" list $page --markdown) >heir.txt
    cmp -s parent.txt heir.txt || fail "the page of $page changes: $(diff parent.txt heir.txt | head -n 6)"
done

# These scenarios cover the checkers' model, timed-out waits, and steps that depend on the release.
set --
for name in reference/negative_size reference/registered_once reference/snapshot_is_silent reference/last_flush \
    reference/handshake_too_slow reference/name_that_no_disk_takes reference/fetch_replay reference/empty_file \
    kubernetes/forgetful_firewall kubernetes/full_stop steps/merge; do
    set -- "$@" "$sources/scenarios/$name.lua"
done
run matrix "$@" --json
expect 0 '' "the matrix"
mv out.txt matrix.json

cat >accepts.lua <<'LUA'
local tables = require "replisim.tables"
return {
  name = "accepts", closing = "short", cluster = { readers = 1 }, expect = { accept = { "arc.." } },
  run = function(c)
    local release = c:leader().release
    for _, key in ipairs(tables.config) do
      for _, name in ipairs(key.releases) do
        if name == release then print("uses " .. key.name) end
      end
    end
    for fact, value in pairs(tables.release_facts[release]) do
      print(fact, value)
    end
    c:flush{ files = 1, bytes = 0 }
    c:sleep("30s")
  end,
}
LUA

for side in parent heir; do
    release=$([ $side = heir ] && echo heir || echo "$parent")
    {
        sed 's/{"scenario"/\n/g' matrix.json | tail -n +2 | grep -F "\"release\":\"$release\"" | sed 's/}[],}]*$//'
        "$program" matrix "$@" --release "$release" --json
        "$program" describe "$release" | grep -A 20 'Known to violate'
        "$program" run accepts.lua --seed 1 --verbose --set "release=$release" 2>&1 |
            grep -Ev '^  (ran|fingerprint) |] (version|first_version|preview)\b'
    } | sed -E 's/(Arc |"version":")[0-9.]+/\1VERSION/g' >$side.txt
done
grep -q '"as_declared":true' heir.txt || fail "the matrix has no row for the heir"
grep -q '^  accepted converges' heir.txt || fail "no defect is tolerated: $(tail -n 5 heir.txt)"
agree "verdicts, defects and keys"

# The heir is the newest release of its program, as its parent is in the other one. Each is selected by its version.
version=$("$program" run accepts.lua --set "release=$parent" 2>&1 | sed -n 's/.*\] version\t//p')
if [ -z "$version" ]; then
    echo "No image selects $parent, so check and the importer are not compared."
    finish
    exit
fi
for sample in arc-no-query-gate arc-reader-empty-dir; do
    for side in parent heir; do
        tag=$([ $side = heir ] && echo 90.01.1 || echo "$version")
        checker=$([ $side = heir ] && echo "$program" || echo "$original")
        sed "s/arc:26\.09\.4/arc:$tag/" "$sources/tests/data/check/$sample.yaml" >arc.yaml
        rm -rf checked
        "$checker" check arc.yaml --only rolling-restart --seeds 1 --data 20MiB --out checked --json 2>err.txt |
            sed "s/$tag/VERSION/g" | grep -v '"wall_s' >$side.txt
    done
    grep -q '"release": "heir"' heir.txt || fail "$sample: the version does not select the heir"
    grep -q '"verdict": "fail"' heir.txt || fail "$sample: there is no finding to compare"
    agree "check of $sample"
done

# The importer refuses an unknown role, and takes the newest release for a version that has no model.
sed -e 's/arc:26\.09\.4/arc:99.01.1/' -e '/ARC_CLUSTER_ROLE/s/reader/raeder/' \
    "$sources/tests/data/check/arc-no-query-gate.yaml" >arc.yaml
# The names differ in length, which moves line breaks, so the words are compared. The checksum covers the names.
checksum='s/(checksum [0-9a-f]*)//'
"$original" import-k8s arc.yaml 2>&1 | sed "s/$version/VERSION/g; $checksum" | tr -s ' ' '\n' >parent.txt
"$program" import-k8s arc.yaml 2>&1 | sed "s/90\.01\.1/VERSION/g; $checksum" | tr -s ' ' '\n' >heir.txt
grep -qx '"heir",' heir.txt || fail "the newest release is not chosen: $(head -n 5 heir.txt)"
agree "the importer"

finish
