-- The cluster is forced from the log of writer-1, which lacks a merge that a reader has already applied. That log ends
-- after the output was registered, or before that if `has_output` is false. The reader must learn that the output is
-- pending again or gone, and fetch the sources.
return {
  name = "consensus-forced-before-a-merge",
  about = "Forcing a new cluster rolls back a merge that a survivor had applied. The survivor fetches the sources again.",
  params = { has_output = true },
  cluster = { writers = 1, compactors = 1, readers = 3 },
  closing = "short",

  run = function(c)
    local writer, survivor = c:node("writer-1"), c:node("reader-2")
    local sources = writer:flush{ files = 3 }
    local function count_survivors_sources()
      local count = 0
      for _, path in ipairs(sources) do
        if survivor:has(path) then count = count + 1 end
      end
      return count
    end
    c:settle("1m")
    c:transfer_leader("reader-1")
    local before = #writer:files()
    c:go(function()
      c:wait(function() return not c.params.has_output or #writer:files() > before end, "10s", "writer-1 has the output")
      writer:kill{ host = false }
    end)
    c:compact{ inputs = 3 }
    c:wait(function() return count_survivors_sources() == 0 end, "1m", "the survivor removes the sources")
    for _, id in ipairs{ "compactor-1", "reader-1", "reader-3" } do c:node(id):kill{} end
    writer:start{ force_new_cluster = true }
    -- The survivor may first ask the three dead nodes, and wait 10 s for each.
    c:wait(function() return count_survivors_sources() == 3 end, "1m", "the survivor fetches the sources again")
    c:sleep("30s") -- The merge must not complete later either.
    c:check(#c:manifest() == 3, "the merge was not rolled back")
    c:check(survivor:query{}.missing == 0, "the survivor lacks a source")
  end,
}
