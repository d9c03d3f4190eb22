#!/bin/sh
# Runs each judging command into each of its verdicts. The first word, the exit code, JSON and JUnit must agree.
# usage: test_exit_codes.sh PROGRAM SOURCES
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/cli/lib.sh
. "$here/lib.sh"
# shellcheck source=tests/cli/lib_manifests.sh
. "$here/lib_manifests.sh"
unset GITHUB_ACTIONS

# Prints the member `verdict` of the last JSON document in out.txt.
json_verdict()
{
    python3 -S -c 'import json
text = open("out.txt").read()
print(json.loads(text if text.startswith("{\n") else text.splitlines()[-1])["verdict"])'
}

# junit_agrees NAME CODE: junit.xml has this verdict, and is red unless the exit code is 0.
junit_agrees()
{
    grep -q "<property name=\"verdict\" value=\"$1\"/>" junit.xml || fail "$title: JUnit has another verdict: $(cat junit.xml)"
    case $title in *--no-verdict*) return 0 ;; esac # Its report still lists the runs that failed.
    is_red=0
    ! grep -Eq '<(failure|error) ' junit.xml || is_red=1
    [ "$is_red" -eq $(($2 != 0)) ] || fail "$title: JUnit disagrees with exit code $2: $(cat junit.xml)"
}

# answers WORD CODE COMMAND ARGUMENT...: runs the command for its text, and again for its JSON and JUnit.
answers()
{
    word=$1 wanted=$2 command=$3
    shift 3
    title="$command $*"
    name=$(echo "$word" | tr '[:upper:]' '[:lower:]' | sed 's/review/fail/')
    rm -f fresh.db junit.xml
    run "$command" "$@"
    expect "$wanted" '' "$title"
    cp out.txt text.txt
    head -n 1 text.txt | grep -q "^$word  " || fail "$title: the first word is not $word: $(head -n 3 text.txt)"
    ! head -n 1 text.txt | grep -Eq '^PASS(  |.*, )but ' || fail "$title: $(head -n 1 text.txt)"
    case $command in report | fuzz) ;; *) set -- "$@" --junit junit.xml ;; esac
    rm -f fresh.db
    run "$command" "$@" --json
    expect "$wanted" '' "$title --json"
    [ "$(json_verdict)" = "$name" ] || fail "$title: JSON has the verdict $(json_verdict)"
    case $command in report | fuzz) ;; *) junit_agrees "$name" "$wanted" ;; esac
}

says() { grep -Eq -- "$1" text.txt || fail "$title: nothing matches $1: $(cat text.txt)"; }

# refuses PATTERN COMMAND ARGUMENT...: wrong input gives a message, and no verdict.
refuses()
{
    pattern=$1
    shift
    run "$@"
    expect 2 "$pattern" "$*"
    [ ! -s out.txt ] || fail "$*: prints $(cat out.txt)"
}

# The parameter `case` applies from the seed `from` on.
cat >s.lua <<'END'
return { name = "s", params = { case = "sound", from = 1 }, cluster = { writers = 1, readers = 2 }, closing = "short",
  run = function(c)
    local case, writer = c.seed >= c.params.from and c.params.case, c:node("writer-1")
    if case == "idle" then return end
    if case == "wrong" then error("a mistake") end
    if case == "endless" then c:clients{ rate = "500/s" } c:sleep("29m") end
    c:flush{ files = 2, bytes = "10MiB" }
    if case == "lossy" then
      writer:kill()
      writer:replace{ identity = "stable", volume = "lost" }
    end
    c:settle("5m")
    if case == "unaimed" then writer:hostile{ kind = "corrupt-body" } end
    if case == "held" then
      c:statefulset{ name = "r", role = "reader", updateStrategy = { type = "OnDelete" } }:rollout{}
    end
    c:sleep("1s")
  end }
END
sed 's/"s"/"t"/' s.lua >t.lua

# ---- run ----
answers PASS 0 run s.lua
answers PASS 0 run s.lua --set case=lossy --at-most lost=2
says 'seed 1; writes were lost'
answers MEASURED 0 run s.lua --set case=lossy --measure-only
says 'seed 1; writes were lost'
answers FAIL 1 run s.lua --set case=lossy
answers FAIL 1 run s.lua --set case=lossy --measure-only --at-most no_reader=1h
answers FAIL 1 run s.lua --config replication_enabled=false
answers FAIL 1 run s.lua --set case=lossy --at-most attacks=0 # FAIL outranks UNDECIDED.
answers UNDECIDED 3 run s.lua --set case=idle --at-most visible.max=1s
says 'reason +The limit on visible.max is untested'
answers UNDECIDED 3 run s.lua --set case=unaimed
says 'reason +s.lua:13: n:hostile had no effect'
answers UNDECIDED 3 run s.lua --set case=held --measure-only
says 'reason +s.lua:15: set:rollout had no effect'
answers ERROR 3 run s.lua --set case=endless --timeout 2s
refuses 'a mistake' run s.lua --set case=wrong

# ---- sweep ----
answers PASS 0 sweep s.lua --seeds 3
says 'seeds 1\.\.3$'
answers PASS 0 sweep s.lua --seeds 3 --set case=unaimed --set from=3
says '2 passed, 1 undecided'
answers UNDECIDED 3 sweep s.lua --seeds 3 --set case=unaimed --set from=2
answers PASS 0 sweep s.lua --seeds 4 --shard 0/2
answers PASS 0 sweep s.lua --seeds 1000000 --budget 1s
answers MEASURED 0 sweep s.lua --seeds 2 --measure-only
answers MEASURED 0 sweep s.lua --seeds 2 --set case=lossy --no-verdict --db fresh.db
says '^MEASURED .*2 runs failed; writes were lost'
answers FAIL 1 sweep s.lua --seeds 3 --set case=lossy --set from=3
answers UNDECIDED 3 sweep s.lua --seeds 3 --set case=unaimed
says 'reproduce: replisim run s.lua --seed 1 --set case=unaimed'
answers UNDECIDED 3 sweep s.lua --seeds 2 --vary case=sound,unaimed
answers INCOMPLETE 3 sweep s.lua --seeds 3 --budget 0
answers INCOMPLETE 3 sweep s.lua --each-step --budget 0
answers ERROR 2 sweep s.lua --seeds 2 --set case=wrong
answers ERROR 3 sweep s.lua --seeds 1 --set case=endless --timeout 100ms
refuses 'expected a number of seeds' sweep s.lua --seeds 0
mkdir linked && cp s.lua linked && ln -s gone.lua linked/t.lua
refuses 'linked/t.lua: is a broken link' sweep linked

run sweep s.lua --seeds 2 --db forced.db
answers PASS 0 sweep s.lua --seeds 3 --db forced.db --resume --force
answers UNDECIDED 3 sweep s.lua --seeds 4 --db forced.db --resume --force --at-most visible.max=1h
says 'have not judged 3 stored runs'
tar -xzf "$sources/tests/data/stored/lossy.tar.gz" --strip-components 1 lossy/lossy.db lossy/lossy.lua
answers UNDECIDED 3 sweep lossy.lua --seeds 1..2 --db lossy.db --resume --force
rm lossy.db

# half NAME OPTION...: NAME.db gets one of two shards.
half()
{
    database=$1.db
    shift
    run sweep s.lua t.lua --seeds 4 --shard 0/2 --db shard.db "$@"
    run merge "$database" shard.db
    mv shard.db "shard-$database"
}
half half
half failed --set case=lossy
answers PASS 0 sweep s.lua t.lua --seeds 4 --resume --budget 0 --shard 0/2 --db shard-half.db
answers INCOMPLETE 3 sweep s.lua t.lua --seeds 4 --resume --budget 0 --db half.db
answers FAIL 1 sweep s.lua t.lua --seeds 4 --resume --budget 0 --set case=lossy --db failed.db

# ---- report ----
for case in sound lossy unaimed wrong; do
    run sweep s.lua --seeds 12 --set case=$case --db $case.db
done
run sweep s.lua --seeds 12 --set case=lossy --set from=11 --db rare.db
answers PASS 0 report sound.db --at-most visible.max=1m
answers PASS 0 report lossy.db --at-most lost=2
answers PASS 0 report sound.db --against sound.db --gate all
answers MEASURED 0 report sound.db
answers MEASURED 0 report lossy.db
says '^MEASURED .*lost'
answers FAIL 1 report lossy.db --at-most no_reader=1h
answers FAIL 1 report lossy.db --against sound.db --gate all
answers INCOMPLETE 3 report half.db --at-most visible.max=1m
answers UNDECIDED 3 report unaimed.db --at-most visible.max=1m
answers UNDECIDED 3 report sound.db --at-most attacks=0
answers UNDECIDED 3 report rare.db --against sound.db --gate all
refuses . report wrong.db --at-most visible.max=1m

# ---- check ----
# checks WORD CODE MANIFESTS OPTION...
checks()
{
    word=$1 wanted=$2
    shift 2
    answers "$word" "$wanted" check "$@" --data 20MiB --writes 1/s --only pod-crash --seeds 1 --no-fixes --jobs 1 \
        --fail-on manifests --out checked
}

# scenario FOLDER BODY
scenario()
{
    mkdir "$1"
    echo "return { name = '$1', run = function(c) c:sleep('1s') $2 end }" >"$1/own.lua"
}
scenario failing 'c:check(false, "harm")'
scenario unaimed 'c:writers()[1]:hostile{ kind = "corrupt-body" }'
scenario wrong 'error("a mistake")'
sed 's/^    spec:$/&\n      runtimeClassName: other/' arc.yaml >unknown.yaml
checks PASS 0 arc.yaml --from arc.yaml
checks FAIL 1 arc.yaml --scenarios failing --scenario-seeds 1
checks REVIEW 1 unknown.yaml --from arc.yaml
checks REVIEW 1 arc.yaml --scenarios unaimed --scenario-seeds 2
checks UNDECIDED 3 arc.yaml --scenarios unaimed --scenario-seeds 2 --no-strict
says 'n:hostile had no effect'
sed 's/Seconds: 45/Seconds: 50/' arc.yaml >grace.yaml
checks UNDECIDED 3 grace.yaml --from arc.yaml --scenarios unaimed --scenario-seeds 6
says 'n:hostile had no effect'
checks INCOMPLETE 3 arc.yaml --budget 1ms --no-strict
answers INCOMPLETE 3 check arc.yaml --from grace.yaml --only pod-crash,zone-loss --data 20MiB --seeds 1 --no-fixes
checks ERROR 2 arc.yaml --scenarios wrong --scenario-seeds 1
mkdir failing/nightly && mv failing/own.lua failing/nightly && cp unaimed/own.lua failing
refuses 'holds the scenario failing/nightly/own.lua' check arc.yaml --scenarios failing --out failing/nightly

# ---- fuzz and conform ----
# shellcheck source=tests/cli/faulty_server.sh
. "$here/faulty_server.sh"
serve none
echo '{"replisim_fuzz": 1, "side": "server", "needs_file": false, "reproduced": false, "steps": ["fetch"]}' >unproven.json
set -- --peer "$address" --node-id faulty --out found
answers PASS 0 fuzz "$@" --cases 1 --file db/a
answers FAIL 1 fuzz "$@" --cases 1 --strict
answers INCOMPLETE 3 fuzz "$@" --cases 1
answers UNDECIDED 3 fuzz "$@" --replay unproven.json
refuses db/b fuzz "$@" --file db/b
set -- "$address" --node-id faulty --quick
answers PASS 0 conform "$@" --file db/a
answers FAIL 1 conform "$@" --strict
answers INCOMPLETE 3 conform "$@"
refuses db/b conform "$@" --file db/b
finish
