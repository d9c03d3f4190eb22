-- Regression test: the first scrub step was scheduled a whole interval after the start, because the manifest was still
-- empty. Files that arrived a moment later then had to wait for their turns on top of that.
return {
  name = "scrub-of-a-fresh-node",
  about = "Files that came after the start are looked at within the interval, too.",
  limit = "4h",
  cluster = { writers = 1, readers = 1, config = { scrub_interval = "1h" } },
  run = function(c)
    local paths = c:flush{ files = 5, bytes = "64KiB" }
    c:settle("1m")
    local reader = c:node("reader-1")
    for _, path in ipairs(paths) do reader:corrupt(path, { kind = "flip" }) end
    c:wait(function()
      for _, path in ipairs(paths) do if not reader:has(path) then return false end end
      return true
    end, "61m", "five files are looked at within the interval")
  end,
}
