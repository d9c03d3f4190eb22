-- A reader's disk fails to stat files, always or sometimes, while files are added, rewritten and checked. The node must
-- conclude nothing from such an error. If it assumed "present", it would never fetch the file. If it assumed "damaged",
-- it would remove an intact copy, although no other may be reachable.
return {
  name = "storage-stat-errors-while-pulling",
  about = "A reader's disk fails to stat files. The reader neither skips a missing file nor removes an intact one.",
  phase = 3,
  params = { files = 6 },
  cluster = { writers = 2, readers = 1 },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local paths = writer:flush{ files = c.params.files, bytes = "4KiB" }
    c:settle("1m")
    for round, chance in ipairs{ 1, 0.5 } do
      reader:disk{ stat_error = chance }
      writer:rewrite(paths[round])
      writer:flush{ files = c.params.files, bytes = "4KiB" }
      c:wait(function() return #c:manifest() == (round + 1) * c.params.files and reader:holds_all() end, "1m",
        "the reader has all files")
      reader:restart{ down = "1s" }
      c:wait(function() return reader:ready() end, "1m", "the reader is ready")
    end

    c.net:isolate(reader)
    reader:scrub()
    c:sleep("10s")
    c:check(reader:holds_all(), "a file that could not be checked was removed")
    c.net:heal()
    reader:disk{}
    c:settle("3m")
  end,
}
