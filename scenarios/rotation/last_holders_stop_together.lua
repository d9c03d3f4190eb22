-- Two pods on scratch volumes stop in the same moment, and only they have the latest file. Neither may count on the copy
-- of the other: both wait until a node that stays has room for it. Later nobody is left who would fetch a file, since
-- one peer stops too and the other does not replicate. Waiting is of no use then.
local function stop_together(c, nodes, volume)
  local running = #nodes
  for _, node in ipairs(nodes) do
    c:go(function()
      node:stop{ grace = "30s", volume = volume }
      running = running - 1
    end)
  end
  local began = c:now()
  c:wait(function() return running == 0 end, "1m", "the nodes have stopped")
  return c:now() - began
end

return {
  name = "rotation-last-holders-stop-together",
  about = "A node that stops neither trusts the copy of a peer that stops too, nor waits for a peer that fetches "
    .. "nothing.",
  cluster = { writers = 2, readers = 3, configs = { ["reader-3"] = { replication_enabled = false } } },
  closing = "short",
  expect = { lost = 0 },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local holders = { c:node("writer-2"), c:node("reader-2") }
    for _, node in ipairs{ writer, reader } do node:disk{ full = true } end
    local path = holders[1]:flush{ bytes = "4KiB" }[1]
    c:wait(function() return holders[2]:has(path) end, "10s", "there is a second copy")
    c:at(c:now() + 2, function() writer:disk{} end)
    stop_together(c, holders, "lost")
    c:check(writer:has(path), "the file went with the two volumes")

    local took = stop_together(c, { writer, reader })
    c:check(took < 15, "the stop waited " .. took .. " s for peers that fetch nothing")
    writer:start()
    reader:start()
  end,
}
