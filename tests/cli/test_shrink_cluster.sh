#!/bin/sh
# `shrink` reduces the cluster and its settings, also when the seed draws them, and keeps the failure's meaning.
# usage: test_shrink_cluster.sh PROGRAM SOURCES BUILD
set -eu
. "$2/tests/cli/lib.sh"

# shrink NAME [OPTION...]: writes the scenario without its comments to small.txt.
shrink()
{
    name=$1
    shift
    run shrink "$name.lua" -q --out small.lua "$@"
    expect 0 '' "$name"
    grep -v '^--' small.lua >small.txt
}

has()
{
    grep -Fq -- "$1" small.txt || fail "$name: no $1: $(cat small.txt)"
}

lacks()
{
    ! grep -Eq -- "$1" small.txt || fail "$name: $1 is left: $(cat small.txt)"
}

# Arc gives up on a file whose origin refuses connections. A third node keeps the majority.
cat >drawn.lua <<'LUA'
return { name = "drawn", closing = "short", shortcuts = true,
  draw = function(_, rng) return { readers = rng:int(3, 4), workers = rng:int(5, 9) } end,
  cluster = function(_, drawn)
    return { writers = 2, compactors = 1, readers = drawn.readers, tls = true, release = "arc",
      zones = { ["reader-2"] = "b" }, config = { replication_pull_workers = drawn.workers } }
  end,
  network = function(_, drawn) return { latency = drawn.workers .. "ms" } end,
  storage = { capacity = "1GiB" },
  run = function(c)
    c:statefulset{ name = "set", role = "reader", readinessProbe = { periodSeconds = 2 } }
    c.net:refuse("writer-2")
    c:node("writer-2"):flush{ bytes = "1KiB" }
    c:sleep("20s")
    c.net:heal()
    c:sleep("5s")
  end }
LUA
shrink drawn --property converges
has 'readers = 0'
has 'release = "arc", writers = 2 }'
has 'c.net:heal()'
lacks 'draw =|tls|zones|config|network|storage|statefulset|c:warn'

# A setting that the failure needs keeps its value, and so does the limit that was exceeded.
cat >settings.lua <<'LUA'
return { name = "settings", closing = "short", cluster = { readers = 1 }, network = { bandwidth = "800kbit/s" },
  expect = { at_most = { ["lag.max"] = "2s" } },
  run = function(c) c:flush{ bytes = "400KB" } c:sleep("10s") end }
LUA
shrink settings
has '["lag.max"] = "2s"'
has '800kbit/s'

# A query makes its node pull a missing file, and a controller's wait can time out. The replay needs both calls.
cat >query.lua <<'LUA'
return { name = "query", closing = "short", cluster = { readers = 1 }, expect = { at_most = { bytes = "100KB" } },
  run = function(c)
    local path, reader = c:flush{ bytes = "64KB" }[1], c:readers()[1]
    c:sleep("1s")
    reader:remove(path)
    reader:query()
    c:sleep("1s")
  end }
LUA
shrink query --tries 1
has 'c:node("reader-1"):query()'
cat >wait.lua <<'LUA'
return { name = "wait", closing = "short", cluster = { readers = 1 },
  run = function(c)
    local set = c:statefulset{ name = "set", role = "reader", start_delay = "20s" }
    set:scale(2, { wait = false })
    set:wait("5s")
  end }
LUA
shrink wait --tries 1
has 'c:controller("set"):wait("5s")'

# The limit is exceeded by any release, but the scenario is about Arc.
cat >release.lua <<'LUA'
return { name = "release", closing = "short", cluster = { readers = 1, release = "arc" },
  expect = { at_most = { bytes = "1B" }, accept = { "arc" } }, run = function(c) c:flush{ bytes = 9 } c:sleep("1s") end }
LUA
shrink release
has 'release = "arc"'
has 'accept = { "arc" }'

# Either fault fails the check. In the original run the reader never learns of the file, so its disk plays no part.
cat >mechanism.lua <<'LUA'
return { name = "mechanism", closing = "short", cluster = { readers = 2 },
  run = function(c)
    c:node("reader-1"):disk{ full = true }
    c.net:isolate("reader-1", { for_ = "5s" })
    local path = c:flush{ bytes = 9 }[1]
    c:sleep("1s")
    c:check(c:node("reader-1"):has(path), "reader-1 lacks " .. path)
  end }
LUA
shrink mechanism
has ':isolate('
lacks ':disk'
grep -q '^-- verified: .*; not verified: that it passes without the defect' small.lua || fail "the header: $(cat small.lua)"

# The other program is run without a shell. This one passes only scenarios that pause a node.
cat >pause.lua <<'LUA'
return { name = "pause", closing = "short", cluster = { readers = 1 }, expect = { at_most = { bytes = "1B" } },
  run = function(c) c:node("reader-1"):pause("1ms") c:node("reader-1"):scrub() c:flush{ bytes = 9 } c:sleep("1s") end }
LUA
cat >'good; one' <<'SH'
#!/bin/sh
for file; do :; done
grep -q ':pause(' "$file" && echo '{"verdict":"pass"}'
SH
chmod +x 'good; one'
shrink pause --passes-with './good; one'
has ':pause('
lacks ':scrub'
grep -q '^-- verified: .*, and passes with \./good; one$' small.lua || fail "the header: $(cat small.lua)"
run shrink pause.lua --passes-with "$program"
expect 2 'the original run must pass with this program, but it exits with code 1$' "a program with the same failure"
run shrink pause.lua --passes-with ./absent
expect 2 'but it cannot be started$' "a program that does not exist"

# A search without time still writes a scenario that fails, and says that it was cut short.
shrink pause --budget 1ms
grep -q '^-- faults left: 2 of 2; the search was stopped early' small.lua || fail "the header: $(cat small.lua)"
run run small.lua -q
expect 1 '' "the result of a search without time"

# A script's own check needs its source, in which a module that is built into the program stays a `require`.
cat >module.lua <<'LUA'
local draw = require "sim.nemesis.draw"
return { name = "module", closing = "short", cluster = { readers = 0 },
  run = function(c) c:check(draw.any(c.rng, {}), "nothing was drawn") end }
LUA
shrink module --tries 1
has 'require "sim.nemesis.draw"'

finish
