-- Wall clocks jump by up to an hour in both directions during transfers, as after a suspend or with a faulty time
-- server. Timeouts use the monotonic clock and are unaffected: the transfers finish normally, and no byte is fetched
-- twice. Requests that are made while the clock is wrong are refused.
return {
  name = "clock-jump-during-pull",
  about = "Wall clocks jump by up to an hour during transfers. Each transfer finishes, and no byte is fetched twice.",
  phase = 2,
  params = { bytes = "8MiB" },
  cluster = { writers = 1, readers = 1 },
  network = { bandwidth = "10Mbit/s" },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    for _, jump in ipairs{ { reader, 3600 }, { writer, 3600 }, { reader, -3600 }, { writer, -301 } } do
      local jumped, jump_s = jump[1], jump[2]
      local before = reader:stats().body_bytes
      local path = writer:flush{ files = 1, bytes = c.params.bytes }[1]
      c:wait(function() return reader:stats().inflight_count > 0 end, "10s", "a pull has begun")
      c:sleep("1s..4s")
      c:check(not reader:has(path), "the file was there before the jump, so the run proves nothing")
      jumped:clock{ jump = jump_s }
      c:wait(function() return reader:has(path) end, "1m", "the file arrives after a clock jump of " .. jump_s .. " s")
      c:check(reader:stats().body_bytes - before == 8 * 1024 * 1024, "bytes were transferred twice")
      jumped:clock{ jump = -jump_s }
      c:settle("5m")
    end
  end,
}
