#!/bin/sh
# The commands of docs/kubernetes.md print what the page shows. usage: test_kubernetes_page.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
cp "$sources/tests/data/kubernetes/rolling_update.events.json" events.json
cp "$sources/tests/data/kubernetes/rolling_update.pods.json" pods.json
cp "$sources/docs/deploy/statefulset.yaml" .
PATH=$(dirname "$program"):$PATH

# shellcheck disable=SC2016 # backticks of Markdown
sed -n '/^```console$/,/^```$/p' "$sources/docs/kubernetes.md" | grep -v '^```' >shown.txt
[ "$(grep -c '^\$ ' shown.txt)" -ge 7 ] || fail "the page has lost its commands"
while IFS= read -r line; do
    case $line in
    '$ '*)
        command=${line#??}
        sh -c "$command" >out.txt 2>&1 </dev/null || [ $? -eq 1 ] || fail "$command: $(cat out.txt)"
        ;;
    '' | ...) ;;
    *) grep -qF -- "${line% ...}" out.txt || fail "$command does not print '$line': $(cat out.txt)" ;;
    esac
done <shown.txt

# Pods that the StatefulSet still wants count as down until the end, not as retired. With no peer left running, they
# first use their whole grace period.
run run full_stop.lua --json
grep -Eq '"reader-2":\{[^}]*"down":(559|560)\.' out.txt || fail "time down: $(grep -o '"reader-2":{[^}]*}' out.txt)"

for story in "$sources"/scenarios/kubernetes/[a-z]*.lua; do
    grep -q "\`$(basename "$story" .lua)\`" "$sources/docs/kubernetes.md" || fail "the page does not name $story"
done
finish
