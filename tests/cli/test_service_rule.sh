#!/bin/sh
# The outcome follows the pods that a Service would list, and each of its figures can have a limit and a gate.
# usage: test_service_rule.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

# ---- With and without a controller, times differ by at most the probe's period, and counts by its writes ----
for release in current arc-26.09; do
    for step in new_reader lost_volume stalling_peer; do
        set -- run "$sources/tests/cli/with_controller.lua" --release $release --set step=$step --measure-only --json
        "$program" "$@" --set controller=true >controller.json
        run "$@"
        holds out.txt "$step on $release" 'all(abs(value - json.load(open("controller.json"))["outcome"][key]) <= 1
            for key, value in r["outcome"].items() if isinstance(value, (int, float)))'
        [ "$release $step" = "current new_reader" ] || holds out.txt "$step on $release" 'r["outcome"]["late"] > 10'
    done
done

# scenario BODY: writes s.lua, in which `set` has two readers that get the queries, and `writers` three writers.
scenario()
{
    cat >s.lua <<END
return { name = "s", params = { fault = true }, cluster = { writers = 3, readers = 2 }, closing = "short",
  shortcuts = true,
  run = function(c)
    local function statefulset(role)
      return c:statefulset{ name = role .. "s", role = role, volumeClaimTemplates = { storage = "9Gi" },
        readinessProbe = { periodSeconds = 10 } }
    end
    local writers, set = statefulset("writer"), statefulset("reader")
    c:clients{ rate = "1/s", queries = set }
    c:sleep("5s..6s")
    if c.params.fault then $1 end
    c:sleep("2m")
  end }
END
}

# figure BODY CONDITION...: the conditions hold for the outcome `o` of a run with this fault.
figure()
{
    scenario "$1"
    run run s.lua --json
    python3 -S -c 'import json, sys; json.dump(json.load(sys.stdin)["outcome"], sys.stdout)' <out.txt >outcome.json
    subject=$1
    shift
    holds outcome.json "$subject" "$@"
}
figure '' 'r["dead_endpoint_s"] == r["no_leader_s"] == r["restarts"] == r["unready"] == 0'
figure 'set:pod(0):pause("15s")' 'r["dead_endpoint_s"] == 15' 'r["no_reader_s"] == 0'
figure 'writers:pod(2):pause("15s")' 'r["dead_endpoint_s"] == 15' 'r["no_writer_s"] == 0'
figure 'c:machine(set:pod(0)):power_off{ for_ = "70s" }' '40 <= r["dead_endpoint_s"] <= 55' 'r["restarts"] == 1'
figure 'set:pod(0):kill() c:sleep("20s") set:pod(0):stop() c:sleep("1m") set:rollout{}' 'r["restarts"] == r["unready"] == 0'
figure 'set:rollout{ livenessProbe = { periodSeconds = 1 } } set:pod(0):pause("1m")' 'r["restarts"] == 1'
figure 'c:machine(set:pod(0)):power_off{}' 'r["unready"] == 1'
figure 'writers:pod(0):pause("30s") writers:pod(1):pause("30s") set:pod(0):pause("30s")' 'r["no_leader_s"] > 25'

title='a crash loop'
scenario 'set:patch{ crash_after = "15s" }'
run run s.lua
has out.txt 'was in a crash loop' '  pods         restarts '
run run s.lua --set fault=false
lacks out.txt 'crash loop' '  pods '

# ---- Gates ----
# gate BODY ROW: this fault fails `--gate all` in that row.
gate()
{
    scenario "$1"
    rm -f new.db
    # Without its fault, each of these scenarios has the same runs.
    [ -e old.db ] || run sweep s.lua --seeds 1..10 --no-verdict --quiet --set fault=false --db old.db
    run sweep s.lua --seeds 1..10 --no-verdict --db new.db
    cp out.txt sweep.txt
    run report new.db --against old.db --gate all
    expect 1 '' "$1"
    grep -Eq "^$2 .* worse" out.txt || fail "$1: $2 is not worse: $(cat out.txt)"
}
gate 'c:machine(set:pod(0)):power_off{}' 'unready pods'
gate 'set:patch{ crash_after = "50s" }' restarts
gate 'set:pod(0):pause("8s")' 'dead endpoint'
run report new.db --against old.db --gate all --gate dead_endpoint=10s --gate refused=5%
lacks out.txt 'worse: dead endpoint'
run report new.db --at-most dead_endpoint=5s
expect 1 '' 'a limit of report on an outage'
run report new.db --at-most refused=0 --at-most restarts=0
expect 0 '' 'limits of report on counts'

title='the table of a sweep'
has sweep.txt 'median run  worst run  seed' 'Zero in every run: refused writes, lost writes, never visible'
grep -Eq '^dead endpoint +8 s +8 s +1$' sweep.txt || fail "$title: $(cat sweep.txt)"

# ---- Limits ----
cat >harm.lua <<'END'
return { name = "harm", closing = "short", cluster = { writers = 1, readers = 2, release = "arc-26.09" },
  expect = { accept = { "arc-26.09" } },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local attacker = c:attacker{ on_path = { writer, reader } }
    c:clients{ rate = "1/s" }
    local request = attacker:capture{ type = "FetchFile", from = reader, to = writer }
    c:sleep("10s")
    writer:kill()
    c:sleep("20s")
    writer:start()
    c:sleep("1m")
    attacker:replay(request, { to = writer })
  end }
END
run run harm.lua --quiet
expect 1 '' 'harm without limits'
sed -i 's/accept = { "arc-26.09" }/&, at_most = { lost = "any", never_visible = "any" }/' harm.lua
run run harm.lua
expect 0 '' 'harm that the scenario allows'
head -n 1 out.txt | grep -q 'attacks were accepted' || fail "the verdict does not name the attack: $(cat out.txt)"
run sweep harm.lua --seeds 1..1 --db harm.db
head -n 1 out.txt | grep -q 'attacks were accepted' || fail "the sweep does not name the attack: $(cat out.txt)"
run run harm.lua --json
python3 -S -c 'import json, sys
o = json.load(sys.stdin)["outcome"]
print("refused", o["refused"] + o["unanswered"], "\nnever_visible", o["never_visible"])
print("late", o["late"] + o["never_visible"], "\nattacks", o["attacks_accepted"], "\nguarantees", len(o["broken"]))' \
    <out.txt >counts.txt
while read -r name count; do
    [ "$count" -gt 0 ] || fail "the scenario has no harm of the kind $name"
    for command in 'run harm.lua --quiet' 'report harm.db'; do
        # shellcheck disable=SC2086
        run $command --at-most "$name=$count"
        expect 0 '' "$command at $name=$count"
        # shellcheck disable=SC2086
        run $command --at-most "$name=$((count - 1))"
        expect 1 '' "$command below $name=$count"
    done
done <counts.txt
sed 's/at_most = {/& refused = 5,/' harm.lua >limited.lua
run run limited.lua
expect 1 '' 'expect.at_most'
has out.txt 'refused is '
scenario 'set:patch{ crash_after = "15s" }'
for limit in restarts=1 unready=0; do
    run run s.lua --at-most $limit
    expect 1 '' "$limit"
done
run run s.lua --at-most attacks=0 --at-most wrong_rows=0s
has out.txt 'The limit on attacks is untested'
run report new.db --at-most attacks=0
has out.txt 'UNDECIDED  the limit on accepted attacks is undecided'

# ---- Nothing that is unknown counts as met ----
title='an attack without an answer'
sed 's/"FetchFile"/"LeaveNotify"/; s/c:clients.*/c:at(1, function() reader:restart() end)/; s/writer:kill()\|writer:start()//' \
    harm.lua >silent.lua
run run silent.lua --at-most attacks=0
has out.txt 'The limit on attacks is undecided'

title='damage that only the final checks reveal'
scenario 'set:pod(0):corrupt(c:manifest()[1].path)'
run run s.lua --json
holds out.txt "$title" '{"incomplete_s", "wrong_rows_s"} <= set(r["outcome"]["lower_bounds"])'

title='a new limit for stored runs'
run sweep harm.lua --seeds 1..2 --db harm.db --resume --force --at-most refused=99
expect 3 'stored runs keep their verdicts' "$title"
has out.txt UNDECIDED
sqlite3 harm.db 'UPDATE outcome SET dead_endpoint_s = NULL WHERE run = 1'
run report harm.db
has out.txt '(measured in 1 of 2 runs)'
finish
