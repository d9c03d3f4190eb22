-- A firewall drops packets instead of refusing them, so dials to the origin get no answer. A pull asks the
-- origin first, and has to wait for the dial to time out before it tries another holder. It must move on after
-- the dial timeout, not after the longer timeout of a whole fetch. A file that only the origin has arrives
-- automatically once the firewall is fixed.
return {
  name = "fetch-blackhole",
  about = "Connections to the origin hang. Files arrive from other peers after a timeout, and those that "
    .. "only the origin has arrive when it is reachable again.",
  phase = 3,
  params = { files = 4 },
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  limit = "1h",
  breaks = { arc = "converges", phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local writer = c:node("writer-2") -- not the leader, which a new node has to contact
    writer:flush{ files = c.params.files, bytes = "50KiB" }
    c:settle("1m")
    c.net:blackhole(writer)
    local began = c:now()
    local fresh = c:add{ role = "reader" }
    c:wait(function() return fresh:holds_all() end, "2m", "the new reader has all files")
    c:metric("behind_blackhole_s", c:now() - began)
    local only = writer:flush{ files = 1, bytes = "50KiB" }[1]
    c:sleep("1m")
    c:check(not fresh:has(only), "the file came through a blackhole")
    c:check(writer:up() and writer:holds_all(), "the unreachable origin is down or lacks files")
    c.net:heal()
    c:wait(function() return fresh:has(only) end, "12m", "the file arrives once the origin is reachable")
    c:settle("5m")
  end,
}
