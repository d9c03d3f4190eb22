-- During a compaction, one of its inputs is rewritten or deleted. The output contains the old
-- rows. If it replaced the inputs anyway, the new version would be lost, or deleted rows would
-- reappear inside the merged file. The compactor has to discard its output instead. The next
-- compaction uses the files as they are now.
return {
  name = "compaction-input-changed",
  about = "An input is rewritten or deleted during a compaction. The compaction is abandoned, so no new "
    .. "row is lost and no deleted row returns.",
  params = { inputs = 6, change = "delete" }, -- or "rewrite"
  cluster = { writers = 1, readers = 1, compactors = 1 },
  closing = "short",
  breaks = { arc = "scenario-check" },

  run = function(c)
    local writer = c:node("writer-1")
    local paths = c:flush{ files = c.params.inputs, bytes = "10KiB" }
    c:settle("1m")
    local is_over, output = false, nil
    c:go(function()
      output = c:compact{ inputs = c.params.inputs }
      is_over = true
    end)
    c:sleep("10ms")
    if c.params.change == "rewrite" then writer:rewrite(paths[3], { bytes = "20KiB" }) else c:delete(paths[3]) end
    c:wait(function() return is_over end, "1m", "the compaction has ended")
    c:settle("1m")
    c:check(output == nil, "an output with outdated rows was registered")
    local left = c.params.change == "rewrite" and c.params.inputs or c.params.inputs - 1
    c:check(#c:manifest() == left, "the manifest has " .. #c:manifest() .. " files instead of the " .. left .. " left")
    if output == nil then
      c:check(c:compact{ inputs = left } ~= nil, "the remaining files cannot be compacted")
      c:settle("1m")
    end
  end,
}
