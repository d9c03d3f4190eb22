-- Each case restarts a writer around a fault, and replays a fetch that it had served (wire.md 8.5).
local FILE = "nonces:accepted"

---@type { name: string, is_kept: boolean, restart: fun(c: Cluster, node: Node) }[]
local CASES = {
  { name = "a replay before the file is read", is_kept = true, restart = function(_, node)
    node:stop()
    node:disk{ slow = "300ms" }
    node:start()
  end },
  { name = "a brief read error", is_kept = true, restart = function(c, node)
    node:stop()
    node:disk{ read_error = 1 }
    node:start()
    c:sleep("1s")
    node:disk{}
    node:start()
  end },
  { name = "a pause during the start", is_kept = true, restart = function(c, node)
    node:stop()
    node:disk{ slow = "300ms" }
    node:start()
    c:sleep("1ms")
    node:pause("6s")
    c:sleep("6s")
  end },
  { name = "a stop during the start", is_kept = true, restart = function(c, node)
    node:stop()
    node:disk{ stuck = "4800ms" }
    node:start()
    c:sleep("1ms")
    node:stop{ grace = "8s" } -- The handover ends after 4 s.
    node:disk{}
    node:start()
  end },
  { name = "a slow disk at the stop", is_kept = true, restart = function(_, node)
    node:disk{ slow = "700ms" }
    node:stop()
    node:disk{}
    node:start()
  end },
  { name = "a handover that runs out of time", is_kept = true, restart = function(c, node)
    for _, reader in ipairs(c:nodes{ role = "reader" }) do reader:disk{ full = true } end
    node:flush()
    node:restart{ grace = "12s" }
    for _, reader in ipairs(c:nodes{ role = "reader" }) do reader:disk{} end
  end },
  { name = "a crash", is_kept = false, restart = function(_, node)
    node:kill()
    node:start()
  end },
  { name = "a full disk", is_kept = false, restart = function(_, node)
    node:disk{ full = true }
    node:stop()
    node:disk{}
    node:start()
  end },
  { name = "a stuck disk at the stop", is_kept = false, restart = function(_, node)
    node:disk{ stuck = "1m" }
    node:stop{ grace = "50s" }
    node:disk{}
    node:start()
  end },
  { name = "a stuck disk at the start", is_kept = true, restart = function(c, node)
    node:stop()
    node:disk{ stuck = "12s" }
    node:start()
    c:sleep("13s")
  end },
  { name = "a damaged file", is_kept = false, restart = function(c, node)
    node:stop()
    c:check(node:corrupt(FILE) == true, "there is no file to damage")
    node:start()
  end },
}

return {
  name = "saved-nonces-meet-faults",
  about = "Nonces survive a restart unless wire.md 8.5 says otherwise, and never block the node.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    local attacker = c:attacker{ on_path = { writer, "reader-1" } }
    for _, case in ipairs(CASES) do
      c:go(function() writer:flush{ bytes = 100 } end)
      local request = attacker:capture{ type = "FetchFile", to = writer }
      c:settle("1m")
      case.restart(c, writer)
      local reply = attacker:replay(request, { after = "1ms" })
      local code = reply and (reply.code or "ok")
      c:check(code and (code == "auth") == case.is_kept, case.name .. ": " .. tostring(code))
      writer:disk{}
      c:settle("1m")
    end
  end,
}
