-- All clocks ran half an hour fast, and are set back at once. For the next half hour, a server may already
-- have accepted any timestamp and dropped its nonce, so it refuses them all. Registrations and fetches wait;
-- nothing is served twice and nothing is lost. To avoid the wait, an operator restarts the nodes: a new
-- process has not accepted any timestamp yet.
return {
  name = "clock-set-back",
  about = "All clocks are set back. Nodes refuse timestamps whose nonces they may have forgotten, until "
    .. "the clocks catch up or the nodes restart.",
  phase = 3,
  params = { by = "30m", restart = true },
  cluster = { writers = 1, readers = 3 },
  closing = "short",
  limit = "6h",

  run = function(c)
    for _, node in ipairs(c:nodes()) do node:clock{ jump = c.params.by } end
    for _ = 1, 12 do
      c:flush{ files = 2 }
      c:sleep("1m")
    end
    c:settle("2m")
    for _, node in ipairs(c:nodes()) do node:clock{ jump = "-" .. c.params.by } end
    local path = c:flush{ files = 1 }[1]
    c:sleep("5m")
    for _, reader in ipairs(c:readers()) do
      c:check(not reader:has(path), reader.id .. " was served with a timestamp that may have been used before")
    end
    if c.params.restart then
      for _, node in ipairs(c:nodes()) do node:restart{ down = "1s" } end
      c:settle("5m")
    else
      c:sleep(c.params.by)
      c:settle("20m")
    end
  end,
}
