#!/bin/sh
# The commands of docs/kubernetes.md print what the page shows. usage: test_kubernetes_page.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
cp "$sources/tests/data/kubernetes/rolling_update.events.json" events.json
cp "$sources/tests/data/kubernetes/rolling_update.pods.json" pods.json
cp "$sources/docs/deploy/statefulset.yaml" .
PATH=$(dirname "$program"):$PATH

prints_as_shown "$sources/docs/kubernetes.md" 7

# Pods that the StatefulSet still wants count as down until the end, not as retired. With no peer left running, they
# first use their whole shutdown_timeout.
run run full_stop.lua --json
grep -Eq '"reader-2":\{[^}]*"down":(574|575)\.' out.txt || fail "time down: $(grep -o '"reader-2":{[^}]*}' out.txt)"

for story in "$sources"/scenarios/kubernetes/[a-z]*.lua; do
    grep -q "\`$(basename "$story" .lua)\`" "$sources/docs/kubernetes.md" || fail "the page does not name $story"
done
finish
