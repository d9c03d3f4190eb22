-- The scenario ends while a reader refills its volume and receives new files. The fault `kind` is still active then, or
-- has ended three minutes earlier. tests/cli/test_lower_bounds_faults.sh runs it.
local DISK = {
  full = true, free = "1KiB", slow = "50ms", read_error = 0.9, write_error = 0.9, short_write = 0.9,
  sync_error = 0.9, stat_error = 0.9, list_error = 0.9, torn = 0.5, lose_unsynced = true,
  lie_about_sync = true, no_append = true, uninterruptible = "200ms", reorder = "20ms",
  no_timestamps = true,
}
local FILE = "db/cpu/first.parquet"

--- Returns a function for each fault. Its argument is the duration, or nil for a fault that outlasts the scenario.
local function list_faults(c, writer, reader)
  local other = c:node("reader-2")
  local function clock(key, value)
    return function(for_) other:clock { [key] = value, for_ = for_ } end
  end
  local function link(key, value)
    return function(for_) c.net:link(writer, reader, { [key] = value, for_ = for_ }) end
  end
  local function stop_after(attacker, for_)
    if not for_ then return end
    c:sleep(for_)
    attacker:stop()
  end
  local function attack(method, options)
    local attacker = c:attacker { on_path = "all" }
    attacker[method](attacker, options)
    c:flush { files = 1 }
    return attacker
  end
  local function restart(node)
    node:kill()
    node:start()
  end
  return {
    partition = function(for_) c.net:partition(writer, reader, { for_ = for_ }) end,
    isolate = function(for_) c.net:isolate(reader, { for_ = for_ }) end,
    link = link("bandwidth", "64KiB/s"),
    link_latency = link("latency", "200ms"),
    link_loss = link("loss", 0.2),
    link_timed = function(for_) link("bandwidth", "64KiB/s")(for_ or "1m") end,
    link_stall = function(for_) c.net:link(writer, reader, { stall = for_ or "1m" }) end,
    refuse = function(for_) c.net:refuse(writer, { for_ = for_ }) end,
    blackhole = function(for_) c.net:blackhole(writer, { for_ = for_ }) end,
    firewall = function(for_) c.net:firewall(writer, reader, { idle = "100ms", for_ = for_ }) end,
    late = function(for_) c.net:late(writer, reader, "2s", { for_ = for_ }) end,
    segment = function() c.net:segment(writer, reader, { coalesce = true }) end,
    reuse_handles = function() c.net:reuse_handles(true) end,
    stale_dns = function()
      c.net:stale_dns("30s")
      other:replace { identity = "stable", start_delay = "100ms" }
    end,
    stop = function()
      reader:stop()
      reader:start()
    end,
    kill = function() restart(reader) end,
    pause = function(for_) writer:pause(for_ or "1m") end,
    replace = function() other:replace { identity = "stable", start_delay = "5s" } end,
    rotate = function() c:go(function() c:rotate { nodes = { other } } end) end,
    restore_volume = function()
      local snapshot = reader:snapshot_volume()
      reader:kill()
      reader:restore_volume(snapshot)
      reader:start()
    end,
    clock = clock("skew", "6m"),
    clock_ahead = clock("skew", "4m"),
    clock_behind = clock("skew", "-4m"),
    clock_drift = clock("drift_ppm", -100000),
    clock_apart = function(for_)
      reader:clock { skew = "4m", for_ = for_ }
      other:clock { skew = "-4m", for_ = for_ }
      restart(other)
    end,
    memory = function(for_) reader:memory { fail = 0.001, for_ = for_ } end,
    corrupt = function()
      reader:corrupt(FILE, { kind = "truncate" })
      restart(reader)
    end,
    remove = function()
      reader:remove(FILE)
      restart(reader)
    end,
    nemesis = function(for_)
      c:nemesis { faults = { "link" }, every = "100ms", heal = for_ or "1m",
        until_ = for_ and c:now() + 5 }
    end,
    corrupt_snapshot = function(for_)
      c:snapshot(other)
      other:corrupt_snapshot { kind = "flip" }
      if not for_ then other:replace { volume = "keep", identity = "stable", start_delay = "5s" } end
    end,
    ["disk.stuck"] = function(for_) reader:disk { stuck = for_ or "1m" } end,
    tamper = function(for_)
      attack("tamper", { type = "FetchFile", fields = { nonce = "x" }, for_ = for_ })
    end,
    drop = function(for_) attack("drop", { type = "FetchFile", for_ = for_ }) end,
    drop_stopped = function(for_) stop_after(attack("drop", { type = "FetchFile" }), for_) end,
    flood = function(for_) c:attacker {}:flood(writer, { kind = "slow-frame", for_ = for_ }) end,
    flood_stopped = function(for_)
      local attacker = c:attacker {}
      attacker:flood(writer, { kind = "slow-frame" })
      stop_after(attacker, for_)
    end,
    send = function() c:attacker {}:send(writer, { type = "FetchFile", path = FILE }) end,
    replay = function()
      local attacker = c:attacker { on_path = "all" }
      attacker:replay(attacker:capture { type = "Heartbeat" })
    end,
  }
end

return {
  name = "cut-refill",
  params = { kind = "", ended = false, tail = "1s" },
  cluster = { writers = 1, readers = 2, voters = 1 },
  network = { bandwidth = "256KiB/s" },
  closing = "short",
  shortcuts = true,
  expect = { properties = "report" },
  run = function(c)
    local kind, writer, reader = c.params.kind, c:node("writer-1"), c:node("reader-1")
    local disk_key = kind:match("^disk%.(.*)")
    local inject = list_faults(c, writer, reader)[kind] or function(for_)
      if not disk_key then return writer:hostile { kind = kind, for_ = for_ } end
      reader:disk { [disk_key] = DISK[disk_key], for_ = for_ }
    end
    c:flush { path = FILE }
    local files = c:flush { files = 8, bytes = "256KiB" }
    c:settle("1m")
    if c.params.ended then
      inject("5s")
      c:sleep("3m")
    end
    reader:kill()
    for _, file in ipairs(files) do reader:remove(file) end
    reader:start()
    c:flush { bytes = "1MiB" }
    if not c.params.ended then inject() end
    c:sleep(c.params.tail)
  end,
}
