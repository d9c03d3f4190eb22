-- An attacker without the secret floods a node with connections: silent ones, garbage, frames that grow by a byte a
-- second. Each may hold a slot for ten seconds. Ingest continues, and afterwards no resource is leaked.
return {
  name = "security-flood",
  about = "An unauthenticated peer floods a node with idle, garbage and slow connections. Replication "
    .. "continues, and no resource is leaked.",
  phase = 2,
  params = { connections = 300, rate = 300 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    local a = c:attacker{}
    for _, kind in ipairs{ "connect", "garbage", "slow-frame" } do
      a:flood(writer, { connections = c.params.connections, rate = c.params.rate, kind = kind })
      c:flush{ files = 10, bytes = "10KiB..100KiB", every = "500ms" }
      c:settle("2m")
      if kind ~= "garbage" then c:sleep("7s") end -- the first connections reach their limit
      a:stop()
    end
    c:sleep("15s")
    c:flush{ files = 2 }
    c:settle("1m")
  end,
}
