#!/bin/sh
# With `expect.judge = "clients"`, limits judge Arc's releases, and a comparison counts no limit twice.
# usage: test_judge_clients.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_manifests.sh
. "$2/tests/cli/lib_manifests.sh"

# first_line CODE TEXT: the last run exited with CODE, and its first line ends with TEXT.
first_line()
{
    expect "$1" '' "$title"
    head -n 1 out.txt | grep -q -- "$2\$" || fail "$title: the first line lacks '$2': $(head -n 1 out.txt)"
}

# ---- The templates ----
title="Arc's lost volume, with incomplete answers for a moment"
run run model-k8s-lost-volume --manifests arc.yaml
expect 0 '' "$title"
says 'readable (tolerated)' 'only by its limits'

title="the same with a stricter limit"
run run model-k8s-lost-volume --manifests arc.yaml --at-most incomplete=0s --json --quiet
expect 1 '' "$title"
says '"reason":"A limit was exceeded' 'incomplete=0s'

title="the same with a limit that cannot be tested"
run run model-k8s-lost-volume --manifests arc.yaml --at-most attacks=0
expect 1 '' "$title"
says 'was broken' 'attacks is untested'

title="a rollout that times out"
run run model-k8s-rollout --manifests arc.yaml --set timeout=1s --quiet
expect 1 '' "$title"

title="a rollout of current that destroys its emptyDirs"
sed 's|httpGet: {path: /readyz,|tcpSocket: {|' "$sources/tests/data/check/empty-dir.yaml" >scratch.yaml
run run model-k8s-rollout --manifests scratch.yaml --set files=40 --set file_size=4MiB --set rate=6/min \
    --set network.bandwidth=1MiB/s --json
expect 1 '' "$title"
has out.txt '"lost":"exceeded"'

scenario 'expect = { judge = "clients" },' 'c:flush{}'
run run s.lua
expect 2 'needs a limit' 'judge = "clients" without a limit'

# ---- The first line of --measure-only ----
scenario 'params = { pause = "9s", size = "1KiB", judged = "clients", check = true, timeout = "1m" },
  cluster = { writers = 1, readers = 1 },
  expect = function(p) return { judge = p.judged, at_most = { no_reader = "10s", bytes = "1MiB" } } end,' '
  local reader = c:node("reader-1")
  c:sleep("1s..2s")
  reader:pause(c.params.pause)
  c:sleep("20s")
  local path = c:flush{ bytes = c.params.size }[1]
  c:wait(function() return reader:has(path) end, c.params.timeout, "the file arrives")
  c:check(c.params.check or c.seed > 1, "the first seed passes")'
for command in run 'sweep --seeds 1..2'; do
    title="$command --measure-only"
    # shellcheck disable=SC2086 # The command has options.
    set -- $command s.lua --measure-only
    run "$@"
    first_line 0 '; limits met: bytes, no_reader'
    run "$@" --set pause=11s
    first_line 1 '; limits exceeded: no_reader; met: bytes'
    run "$@" --at-most wrong_rows=0s
    first_line 3 '; limits untested: wrong_rows; met: bytes, no_reader'
    run "$@" --set size=900KiB --set timeout=1ms
    first_line 1 '; limits undecided: bytes, no_reader'
done

# ---- Comparisons ----
# sweep NAME OPTION...: writes NAME.db.
sweep()
{
    name=$1
    shift
    run sweep s.lua --seeds 1..8 --jobs 1 --no-verdict --db "$name.db" "$@"
    expect 0 '' "the sweep $name"
}

# compare NEW OLD GATE FAILING: FAILING is the JSON list of what fails the gate.
compare()
{
    title="$1 against $2 with --gate $3"
    run report "$1.db" --against "$2.db" --gate "$3" --json
    tr -d ' \n' <out.txt >compact.txt
    has compact.txt "\"failing\":$4"
}

sweep base
sweep above --set pause=10.5s
sweep far --set pause=19s
sweep large --set size=2MiB
sweep large_check --set size=2MiB --set check=false
sweep base_all --set judged=all
sweep above_all --set judged=all --set pause=10.5s

compare above base all '[]'
compare far base all '["s/visible.p50","s/no_reader"]'
compare above_all base_all all '["s/checks.limits","s/newly-failing"]'
# A limit counts unless a gated row judges its metric.
compare above base checks=0% '["s/checks.limits"]'
title="a limit without a row"
run report large.db --against base.db --gate all
expect 1 '' "$title"
has out.txt s/checks.limits
# An exceeded limit in the baseline does not hide another failure on current.
compare large_check large all '["s/newly-failing"]'

title="an added scenario that exceeds a limit on current"
sed 's/name = "s"/name = "added"/; s/"9s"/"11s"/' s.lua >added.lua
sweep added added.lua
compare added base all '["added/newly-failing"]'
finish
