#!/bin/sh
# A summary names a known defect of Arc only if a rerun without it removes the harm.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

# summarize ARGUMENT...: runs a command that must fail, and joins the wrapped lines of its output in said.txt.
summarize()
{
    title="$*"
    run "$@"
    expect 1 '' "$title"
    tr -s ' \n' '  ' <out.txt >said.txt
}

cat >own_file.lua <<'END'
return { name = "own-file", shortcuts = true, cluster = { writers = 3, readers = 1 }, params = { fails = false },
  run = function(c)
    c:node("writer-2"):flush{ files = 2 }
    c:settle()
    if c.params.fails then return c:check(false, "this check fails on any release") end
    c:node("writer-2"):replace{ identity = "stable", volume = "lost" }
    c:sleep("1m")
  end }
END

# The most common defects are tried first, and are innocent here.
summarize run own_file.lua --release arc
has said.txt 'reason The guarantee' 'broken readable' 'defect own-files-not-pulled (fixed in'
lacks said.txt registration-not-retried
summarize sweep own_file.lua --seeds 1 --vary release=current,arc
has said.txt 'defect own-files-not-pulled (fixed in'

# No defect is blamed for what stays without all of them, or for a failure of `current`.
summarize run own_file.lua --release arc --set fails=true
has said.txt 'defect (no named defect explains this failure)'
summarize run own_file.lua --release current --set fails=true
lacks said.txt ' defect '

# Removing unregistered-after-restart also adds deletion records. It is not blamed for harm that these alone end.
summarize run compaction-deletion-slept-through --release arc-26.09 --set shortcuts=true
has said.txt 'broken nothing-else'
lacks said.txt unregistered-after-restart compaction-not-atomic
summarize run reference-killed-before-it-registered --release arc-26.09 --set shortcuts=true
has said.txt 'defect unregistered-after-restart (no fix is released)'

cat >hostile.lua <<'END'
return { name = "hostile", shortcuts = true, cluster = { writers = 3, readers = 2 }, run = function(c)
  c:flush{ files = 5 }
  c:settle()
  c:node("writer-1"):hostile{ kind = "corrupt-body" }
  c:node("reader-2"):replace{ identity = "stable", volume = "lost" }
  c:sleep("30s")
end }
END

# This release survives the hostile peer, and fails only through known violations. `accept` tolerates them.
summarize run hostile.lua --release arc-26.09
has said.txt 'reason The property mac-binds-all' '0 lost, 0 never visible'
lacks said.txt --without broken
sed 's/run = /expect = { accept = { "arc-26.09" } }, &/' hostile.lua >accepted.lua
run run accepted.lua --release arc-26.09
expect 0 '' "expect.accept"
has out.txt 'accepts the known defects'

# This one does not survive it, so the harm comes before the known violations.
summarize run hostile.lua --release arc
has said.txt 'reason The guarantee' 'broken readable'
lacks said.txt mac-binds-all

# A removal that only keeps the reader unready does not help it to its files. The named one does.
summarize run model-hostile-peer --release arc
has said.txt 'defect corrupt-peer-asked-again (fixed in 26.09.3)'
run run model-hostile-peer --release arc --set cluster.without=corrupt-peer-asked-again --json
jq -e '.lag_seconds.missing + .lag_seconds.after_story == 0' out.txt >/dev/null || fail "the harm remains without the named defect"

# Any kind of reason can have a named defect.
summarize run model-replay --release arc-27.01
has said.txt 'defect replay-accepted (no fix is released)'
summarize run reference-body-without-deadline --release 26.09.1
has said.txt 'defect fetch-without-timeout'
finish
