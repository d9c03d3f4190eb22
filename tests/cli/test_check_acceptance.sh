#!/bin/sh
# A name that `replisim check` prints for --accept covers only the edits that were reviewed.
# usage: test_check_acceptance.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_manifests.sh
. "$2/tests/cli/lib_manifests.sh"

# gate CODE NEW OPTION...: leaves the printed names in $names.
gate()
{
    wanted=$1
    shift
    run check "${against:---from=arc.yaml}" --data 1MiB --writes 1/s --ingest 1GB/day --seeds 1 --only "${only:-pod-crash}" \
        --no-fixes --jobs 1 --out out "$@"
    expect "$wanted" '' "$title"
    names=$(sed -n 's/^accept  *--accept //p' out.txt)
}

# covers REVIEWED LATER...: the names that are printed for the first manifests accept them, and none of the others.
covers()
{
    title="the acceptance of $1"
    gate 1 "$1"
    reviewed=$names
    ! echo "$reviewed" | tr , '\n' | grep -Evx '[A-Za-z0-9/._-]+@[0-9a-f]{8}' || fail "$title: $reviewed"
    gate 0 "$1" --accept "$reviewed"
    lacks out/check.json 'matches nothing' 'printed for other edits'
    shift
    for later in "$@"; do
        title="the acceptance $reviewed of $later"
        gate 1 "$later" --accept "$reviewed" --verbose
        says 'was printed for other edits'
    done
}

# alike FIRST OTHER...: the same names are printed for all these manifests.
alike()
{
    title="the names for $*"
    gate 1 "$1"
    first=$names
    shift
    for other in "$@"; do
        gate 1 "$other"
        [ "$names" = "$first" ] || fail "$title: $names for $other, instead of $first"
    done
}

pod() { sed "s|^      containers:|      $1\n&|"; }
writers() { sed "0,/^      containers:/s||      $1\n&|"; }

# ---- Edits that are not known to be harmless ----

sed 's|image: |&mirror.example.com/|' arc.yaml >mirror.yaml
sed 's|image: |&other.example.com/|' arc.yaml >other.yaml
sed '0,/mirror.example/s//other.example/' mirror.yaml >half.yaml
sed 's/26\.09\.4/&@sha256:3f/' mirror.yaml >pinned.yaml
covers mirror.yaml other.yaml half.yaml pinned.yaml
title='every view prints the digest'
gate 1 other.yaml --accept "$reviewed" --junit junit.xml
says "replace it with $names"
has out/index.html "</span> $names</pre>"
has out/check.json "\"change/_all\": \"$names\""
grep -Eq -- '--accept change/arc-reader@[0-9a-f]{8}' junit.xml || fail "$title: $(cat junit.xml)"
gate 0 other.yaml --accept change/_all

title='the old value is a part of the digest'
against=--from=other.yaml
gate 1 mirror.yaml --accept "$reviewed"
against=''

with_variable ARC_LOG_LEVEL debug <mirror.yaml | sed 's/^  name: arc-writer$/&\n  labels: {team: a}/' >unrelated.yaml
mkdir split
awk '/^---/ { count++ } { gsub(/image: [^ ]*/, "&  # a comment"); print >("split/" 99 - count ".yaml") }' mirror.yaml
alike mirror.yaml unrelated.yaml split

title='an element that replaces another'
for name in a b c; do writers "imagePullSecrets: [{name: $name}]" <arc.yaml >pull-$name.yaml; done
against=--from=pull-a.yaml
covers pull-b.yaml pull-c.yaml
against=''

title='an edit of a member that --select omits'
awk '/image:/ { count++ } count == 2 { sub(/26[.]09[.]4/, "26.06.2") } 1' arc.yaml >older.yaml
gate 1 older.yaml --select arc-writer
says 'arc-reader'
for side in arc older; do
    awk '/image:/ { count++ } count == 2 { sub(/:9100,/, ":9200,") } 1' $side.yaml >apart-$side.yaml
done
against=--from=apart-arc.yaml
gate 0 apart-older.yaml --select arc-writer
against=''

# ---- Items and findings that the manifests show ----

with_variable GOMEMLIMIT 4GiB <arc.yaml >bounded.yaml
with_variable GOGC off <bounded.yaml >off.yaml
with_variable GOGC off <arc.yaml >unbounded.yaml
against=--from=bounded.yaml
covers off.yaml unbounded.yaml
against=''

writers 'runtimeClassName: a' <arc.yaml >class.yaml
writers 'runtimeClassName: b' <arc.yaml >class-b.yaml
covers class.yaml class-b.yaml
with_variable ARC_QUERY_TIMEOUT 200 <arc.yaml >cut.yaml
with_variable ARC_QUERY_TIMEOUT 1 <arc.yaml >deeper.yaml
covers cut.yaml deeper.yaml
title='a further edit leaves an acceptance valid, and needs its own'
writers 'runtimeClassName: a' <cut.yaml >both.yaml
gate 1 both.yaml --accept "$reviewed"
[ "${names%@*}" = field/arc-writer/runtimeClassName ] || fail "$title: $names"

for version in 1 2; do
    echo "--- {apiVersion: v1, kind: ConfigMap, metadata: {name: job}, data: {mode: v$version}}" | cat arc.yaml - |
        writers 'initContainers: [{name: i, image: "vault-token:1", envFrom: [{configMapRef: {name: job}}]}]' >"job-$version.yaml"
done
sed s/token:1/token:2/ job-1.yaml >job-3.yaml
covers job-1.yaml job-2.yaml job-3.yaml

# Either of two edits makes Kubernetes refuse the change, so undoing one changes nothing.
sed 's/30Gi/40Gi/' arc.yaml >larger.yaml
sed 's/30Gi/2Gi/' arc.yaml >smaller.yaml
sed '0,/accessModes/s//storageClassName: slow\n        &/' larger.yaml >twice.yaml
covers larger.yaml smaller.yaml twice.yaml

# ---- Harm in the runs ----

sed 's/"5000"/"9000"/' arc.yaml >late.yaml
sed 's/"5000"/"20000"/' arc.yaml >later.yaml
only=steady
covers late.yaml later.yaml
only=''

# ---- Secrets ----

for secret in a b; do
    with_variable ARC_AUTH_BOOTSTRAP_TOKEN "hunter-$secret" <arc.yaml >"key-$secret.yaml"
    pod "initContainers: [{name: i, image: i, args: [--token=$secret, 'pg://u:$secret@h'], env: [{name: DB_PASSWORD, value: $secret}]}]" \
        <arc.yaml >"init-$secret.yaml"
    printf -- '--- {apiVersion: v1, kind: Secret, metadata: {name: s}, stringData: {file: %s}}\n' "$secret" |
        cat arc.yaml - | pod 'imagePullSecrets: [{name: s}]' >"secret-$secret.yaml"
done
alike key-a.yaml key-b.yaml
alike init-a.yaml init-b.yaml
sed 's/file: a/file: old/' secret-a.yaml >secret.yaml
against=--from=secret.yaml
alike secret-a.yaml secret-b.yaml

# ---- A baseline ----

run check arc.yaml --data 1MiB --writes 1/s --ingest 1GB/day --seeds 1 --only pod-crash --no-fixes --out known
against=--baseline=known/check.json
covers class.yaml class-b.yaml
finish
