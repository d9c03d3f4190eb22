-- Only the compactor has room for a merged file beside its sources. If the other nodes all removed their sources at
-- once, the compactor would hold the only copy of the rows until the first transfer ends. One of them waits instead.
-- With `peers = 1` there is no second copy to wait for, and with `down = true` it never appears.
return {
  name = "compaction-no-room-on-any-node",
  about = "Several nodes must remove the sources of a merge to make room for its output. The rows stay on at least two nodes at all times.",
  params = { peers = 3, down = false },
  cluster = function(params)
    local capacities = { ["writer-1"] = "1MiB" }
    for number = 1, params.peers - 1 do
      capacities["reader-" .. number] = "1MiB"
    end
    return { writers = 1, compactors = 1, readers = params.peers - 1, capacities = capacities }
  end,
  network = { bandwidth = "1MiB/s" },

  run = function(c)
    c:flush{ files = 3, bytes = "250KiB" }
    c:settle("1m")
    local output = c:compact{ inputs = 3 }
    if c.params.down then
      c:node("reader-1"):kill{}
    end
    c:wait(function()
      for _, node in ipairs(c:nodes{ up = true }) do
        if not (node:has(output) and node:ready()) then return false end
      end
      return true
    end, "8m", "every node is ready with the merged file")
  end,
}
