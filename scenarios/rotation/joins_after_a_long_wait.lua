-- A new pod reaches no peer for minutes, as behind a network policy that is fixed late. Its backoff between join
-- attempts grows, but not beyond five seconds. The same holds later, when it is cut off until the leader removes it.
return {
  name = "rotation-joins-after-a-long-wait",
  about = "A node cannot reach the cluster for minutes, twice. Each time it joins within seconds after the network heals.",
  cluster = { writers = 1, readers = 0, voters = 1 },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:add{ role = "reader" }
    for _ = 1, 2 do
      c.net:isolate(reader)
      c:sleep("150s..200s")
      local path = writer:flush{ bytes = "1KiB" }[1]
      c.net:heal()
      c:wait(function() return reader:ready() and reader:has(path) end, "15s", "the reader joins")
    end
  end,
}
