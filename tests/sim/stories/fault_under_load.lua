-- Applies one fault to random nodes, again and again, while files are flushed, rewritten, merged and deleted, and
-- while nodes are killed and restarted. Afterwards the cluster must recover without a restart.
local faults = {}

function faults.reorder(c, node)
  node:disk{ reorder = c.rng:pick{ "2ms", "50ms", "300ms" } }
  return function() node:disk{} end
end

function faults.no_timestamps(_, node)
  node:disk{ no_timestamps = true }
  return function() node:disk{} end
end

function faults.mismatch(_, node)
  node:hostile{ kind = "code-text-mismatch", p = 0.7 }
  return function() node:hostile(nil) end
end

function faults.memory(c, node)
  node:memory{ fail = c.rng:pick{ 0.002, 0.02, 0.2, 1 } }
  return function() node:memory{} end
end

-- Does one operation. It may fail, since its node may be down.
local function operate(c)
  local writer, manifest = c.rng:pick(c:nodes{ role = "writer" }), c:manifest()
  local path, choice = #manifest > 0 and c.rng:pick(manifest).path, c.rng:int(1, 8)
  if not path or choice > 3 then
    pcall(writer.flush, writer, { files = c.rng:int(1, 3), bytes = "1B..300KiB" })
  elseif choice == 1 then
    pcall(c.delete, c, path)
  elseif choice == 2 then
    pcall(c.compact, c, { inputs = c.rng:int(2, 4) })
  elseif writer:has(path) then
    pcall(writer.rewrite, writer, path)
  end
end

return {
  name = "fault-under-load",
  params = { fault = "memory", rounds = 5 },
  cluster = { writers = 2, compactors = 1, readers = 1 },
  closing = "short",

  run = function(c)
    local is_loading = true
    c:every("400ms", function() if is_loading then operate(c) end end)
    for _ = 1, c.params.rounds do
      local node = c.rng:pick(c:nodes())
      local repair = faults[c.params.fault](c, node)
      c:sleep("1s..4s")
      if c.rng:chance(0.4) and node:up() then
        if c.rng:chance(0.5) then node:kill() else node:stop() end
        node:start()
      end
      c:sleep("1s..4s")
      repair()
    end
    is_loading = false
  end,
}
