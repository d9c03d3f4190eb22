-- So many files are merged that their names do not fit into one command. While the commands are sent one by one, an
-- input is rewritten. If the first commands had already deleted their inputs, the merge could not be undone: the merged
-- file has outdated rows, yet it would hold the only copy of the deleted inputs.
return {
  name = "compaction-changed-between-two-parts",
  about = "An input is rewritten during a merge that needs several commands. The merge takes effect completely or not at all.",
  params = { inputs = 600, after = "1s..4s" },
  cluster = { writers = 1, readers = 1, compactors = 1 },
  closing = "short",
  breaks = { arc = "liveness" },

  run = function(c)
    local writer = c:node("writer-1")
    local tenant = ("some-department-of-some-customer/"):rep(25) .. "db"
    local paths = c:flush{ files = c.params.inputs, bytes = "1KiB", every = "5ms", database = tenant }
    c:settle("10m")
    local output, is_over = nil, false
    c:go(function()
      output = c:compact{ inputs = c.params.inputs }
      is_over = true
    end)
    c:sleep(c.params.after)
    if #c:manifest() > 1 then writer:rewrite(paths[#paths], { bytes = "2KiB" }) end
    c:wait(function() return is_over end, "5m", "the merge has ended")
    c:settle("5m")
    c:sometimes("taken-back", output == nil)
    local left = output == nil and c.params.inputs or 1
    c:check(#c:manifest() == left, #c:manifest() .. " files are left instead of " .. left)
  end,
}
