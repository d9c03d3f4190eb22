-- A node has 64 slots for partial files, and 4,096 for inbound connections. Both limits are exceeded here. A rejected
-- file or connection must not occupy a slot, and every slot must be free again afterwards.
return {
  name = "fetch-all-places-taken",
  about = "A node runs out of slots for partial files and for inbound connections. It rejects the excess and leaks no slot.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  expect = { may_have_no_effect = { "a:send" } }, -- The first request must find no slot.

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    writer:hostile{ kind = "short-body", after_bytes = "1KiB" }
    writer:flush{ files = 70, bytes = "32KiB" }
    c:wait(function() return reader:stats().failed >= 70 end, "2m", "all pulls use up their attempts")
    c:sleep("6s")
    writer:hostile(nil)
    c:settle("10m")

    local a = c:attacker{}
    a:flood(reader, { connections = 4200, rate = 4200 })
    c:sleep("7s")
    c:check(a:send(reader, { type = "FetchFile", path = "db/any" }) == nil, "a connection slot was free, so the run proves nothing")
    a:stop()
    c:sleep("15s")
    c:check(a:send(reader, { type = "FetchFile", path = "db/any" }) ~= nil, "no connection slot is free after the flood")
  end,
}
