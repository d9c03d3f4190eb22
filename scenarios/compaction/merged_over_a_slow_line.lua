-- Two readers in a distant region have ten files, which are merged into one. The merged file takes most of a minute to
-- reach them, and one reader restarts during the transfer. Dashboards query both all the time. Whether a node reads the
-- sources or the merged file, no answer may lack rows or count them twice.
return {
  name = "compaction-merged-over-a-slow-line",
  about = "Readers fetch a merged file over a slow link. Meanwhile their queries neither miss rows nor count them twice.",
  params = { files = 10, bytes = "200KiB", bandwidth = "400kbit/s" },
  cluster = { writers = 1, readers = 3, compactors = 1 },
  closing = "short",
  breaks = { ["phase2.."] = "scenario-check" },
  source = "Stays in 27.01: inputs wait for the output for at most 5 s (compaction_staged.go, "
    .. "waitStagedAdoption).",

  run = function(c)
    local far = { c:node("reader-2"), c:node("reader-3") }
    c:flush{ files = c.params.files, bytes = c.params.bytes }
    c:settle("2m")
    for _, node in ipairs(far) do c.net:link(node, "all", { bandwidth = c.params.bandwidth }) end
    local is_over, incomplete, doubled = false, 0, 0
    c:every("500ms", function()
      for _, node in ipairs(far) do
        local seen = node:query{}
        if not is_over and node:ready() and not seen.gated then
          incomplete = incomplete + (seen.complete and 0 or 1)
          doubled = doubled + (seen.duplicated > 0 and 1 or 0)
        end
      end
    end)
    local output = c:compact{ inputs = c.params.files }
    c:sleep("5s")
    far[1]:restart{}
    c:settle("10m")
    is_over = true
    c:check(far[1]:has(output) and far[2]:has(output), "the merged file has not arrived")
    c:check(incomplete == 0, incomplete .. " answers lacked rows that were there before the merge")
    c:check(doubled == 0, doubled .. " answers had rows twice")
  end,
}
