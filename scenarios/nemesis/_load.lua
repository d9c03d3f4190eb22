-- Everyday load on a cluster: flushes from every writer, rewrites, deletions and compactions. An operation that is
-- impossible at the moment (the node is down, there is no leader) is skipped, and its next turn comes as usual.
local load = {}

local function writer(c)
  local up = c:nodes{ role = "writer", up = true }
  return #up > 0 and c.rng:pick(up) or nil
end

local function entry(c)
  local manifest = c:manifest()
  return #manifest > 0 and c.rng:pick(manifest).path or nil
end

function load.flush(c)
  local node = writer(c)
  if node then
    pcall(node.flush, node, { files = c.rng:int(1, 3), bytes = c.params.bytes, measurement = c.rng:pick{ "cpu", "mem" } })
  end
end

function load.rewrite(c)
  local node, path = writer(c), entry(c)
  if node and path and node:has(path) then
    pcall(node.rewrite, node, path, c.rng:chance(0.5) and { bytes = c.params.bytes } or {})
  end
end

function load.delete(c)
  local path = entry(c)
  if path then
    pcall(c.delete, c, path)
  end
end

function load.compact(c)
  pcall(c.compact, c, { inputs = c.rng:int(2, 4) })
end

-- Runs all kinds of load until `until_s`. `rates` overrides the default intervals; its `rewrite` may be false.
function load.begin(c, until_s, rates)
  rates = rates or {}
  local function often(every, what)
    c:every(every, function()
      if c:now() < until_s then
        what(c)
      end
    end)
  end
  often(c.params.flush_every, load.flush)
  if rates.rewrite ~= false then often(rates.rewrite or "7s", load.rewrite) end
  often(rates.delete or "5s", load.delete)
  often(rates.compact or "11s", load.compact)
end

return load
