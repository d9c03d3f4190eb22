-- Uses every call that has an effect at least once, in loops, in coroutines and with random draws, as scenarios do.
return {
  name = "every-call",
  about = "What is recorded of it can be told again, and is the same run then.",
  params = { readers = 2 },
  cluster = function(params)
    return {
      writers = 2, compactors = 1, readers = params.readers, zones = { ["reader-1"] = "b" },
      config = function() return { ["reconciliation.enabled"] = true } end,
    }
  end,
  network = { latency = "200us..1ms" },
  closing = "short",
  limit = "1h",

  run = function(c)
    local w, r = c:node("writer-1"), c:node("reader-1")
    local paths = c:flush{ files = "2..3", bytes = "1KiB..4KiB" }
    c:settle("1m")
    w:rewrite(paths[1], { bytes = "5KiB" })
    c:delete(paths[2])
    w:propose{ type = "DeleteFile", path = "db/odd/a.parquet", reason = "none" }
    r:put("db/odd/left.parquet", "1KiB..2KiB")
    c:reconcile(r, {})
    local compactor = c:node("compactor-1")
    compactor:flush{ files = 2, bytes = "1KiB", measurement = "mem" }
    c:settle("1m")
    pcall(c.compact, c, { inputs = 2 })
    pcall(r.flush, r, {})

    -- Calls on a node, made at random times.
    c:every("7s", function() pcall(w.flush, w, { bytes = "2KiB" }) end)
    for _ = 1, 2 do
      local node = c.rng:pick(c:readers())
      node:pause(c.rng:duration("10ms..50ms"))
      node:clock{ skew = "-1s..1s", drift_ppm = 20 }
      c:sleep("100ms..300ms")
      node:clock{}
    end
    r:disk{ slow = "1ms..2ms" }
    r:disk{}
    r:memory{ fail = 0.001, for_ = "1ms..2ms" }
    r:resize("1GiB..2GiB")
    r:hostile{ kind = "reset", p = 0.5, for_ = "1s" }
    r:hostile(nil)
    c:settle("2m")
    local more = w:flush{ bytes = "1KiB" }
    c:settle("2m")
    r:corrupt(more[1], { kind = "flip" })
    c:node("reader-2"):remove(more[1])
    r:scrub()
    c:node("reader-2"):scrub()
    r:corrupt_snapshot{ kind = "bad_path" }
    r:corrupt_snapshot(false)
    local snapshot = r:snapshot_volume()
    r:restart{ down = "1s..2s", grace = "3s" }
    r:stop{ grace = 5 }
    r:restore_volume(snapshot)
    r:start()
    r:kill{ host = false }
    r:start()
    c:wait(function() return r:ready() end, "2m", "reader-1")
    r:stop_at{ event = c:events(r) + 50 }
    c:sleep("2s")
    r:start()
    c:wait(function() return r:up() end, "2m", "reader-1 again")
    r:kill_at{ event = c:events(r) + 60 }
    c:sleep("2s")
    r:start()
    local started = c:wait_event("barrier-begin", { node = r, timeout = "1m..2m" })
    if started then started:pause("1s") end
    c:fault_at("stop-begin", { node = "reader-1", kind = "partition", for_ = "1s..2s" })
    r:replace{ identity = "stable", volume = "keep", grace = 1 }
    local added = c:add{ role = "reader", zone = "c" }
    c:wait(function() return added:ready() end, "5m", "the new node")
    c:rotate{ nodes = { added }, start_delay = "1s" }

    -- Calls that trigger consensus events.
    c:snapshot(w)
    c:truncate_log()
    c:transfer_leader("writer-2")
    c:force_election{ wait = false }
    c:sleep("20s")

    -- Calls that inject network faults.
    c.net:partition({ "reader-1" }, { "reader-2" }, { for_ = "1s..2s" })
    c.net:isolate("reader-2", { for_ = "1s" })
    c.net:link(w, r, { latency = "1ms..3ms", loss = 0.01, shared_bandwidth = "100Mbit/s" })
    c:flush{ files = 2, rate = "600/min", arrivals = "poisson" }
    c.net:firewall(w, r, { idle = "1s..2s", action = "reset", for_ = "3s" })
    c.net:late(w, r, "10ms..20ms")
    c.net:segment(w, r, { sizes = { 1, 100 } })
    c.net:refuse(r)
    c.net:blackhole("reader-2")
    c.net:reuse_handles(true)
    c.net:stale_dns("5s", { reuse = false })
    c:sleep("1s")
    c.net:heal()

    -- Creates a second cluster, and an attacker on a link of the first cluster.
    local other = c:cluster{ name = "other-one", writers = 1, readers = 1, share_secret = true }
    other:flush{ bytes = "1KiB" }
    other:node("writer-1"):restart{ down = "1s", force_new_cluster = true }
    other:node("reader-1"):pause("5ms")
    other.net:late(other:node("reader-1"), r, "1ms")
    local set = other:statefulset{ name = "one", role = "reader", machines = { "a", "b" }, start_delay = "1s..2s" }
    set:patch{ minReadySeconds = 1 }
    set:rollout()
    set:undo{ wait = false }
    set:wait()
    set:scale(2)
    set:pod(1):evict{ for_ = "1s..2s" }
    set:pod(1):delete_pod()
    local machine = other:machine("b")
    machine:cordon()
    machine:drain()
    machine:uncordon()
    machine:disconnect{ for_ = "1s" }
    machine:power_off()
    machine:recover()
    machine:destroy()
    other:deployment{ name = "two" }:wait()
    local clients = c:clients{ rate = "1/s", bytes = "1KiB..2KiB" }
    clients:write()
    c:check(clients:status().writes > 0, "the clients wrote nothing")
    clients:move{}
    clients:combine{ writes = 2 }
    c:assume_files{ count = 1000 }
    clients:stop()
    local a = c:attacker{ on_path = { w, r } }
    a:tamper{ type = "FetchFile", fields = { byte_offset = 7 }, p = 0.5, for_ = "1s" }
    a:drop{ type = "Heartbeat", p = 0.1, for_ = "1s" }
    a:send(w, "garbage")
    a:flood(w, { connections = 2, rate = 5, kind = "connect" })
    local seen
    c:go(function() seen = a:capture{} end)
    w:flush{ bytes = "3KiB" }
    c:wait(function() return seen ~= nil end, "2m", "a frame")
    pcall(a.replay, a, seen, { to = w })
    a:stop()
    local rogue = c:attacker{ member = r }
    rogue:send(w, { type = "ForwardApply", command = { type = "RemoveNode", node_id = w.id } })
    rogue:flood(w, { rate = 5, kind = "refused", for_ = "2s" })
    c:nemesis{ faults = { "pause", "segment" }, every = "1s..2s", heal = "1s..2s", until_ = c:now() + 6, swarm = false }
    c:sleep("10s")
    c:settle("5m")
  end,
}
