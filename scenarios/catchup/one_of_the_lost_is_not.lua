-- A new reader fails to pull a dozen files. All but one are lost; that one is on a writer that cannot read it for now.
-- The reader may become ready without lost files, but has to ask its peers about each file, and to ask again if an
-- answer shows that a copy exists.
return {
  name = "catchup-one-of-the-lost-is-not",
  about = "A new reader lacks several lost files and one that a peer cannot read for now. It stays unready until it has fetched that one.",
  params = { files = 12 },
  cluster = { writers = 1, readers = 0 },
  closing = "short",
  expect = function(params) return { lost = params.files - 1 } end,

  run = function(c)
    local writer = c:node("writer-1")
    local paths = c:flush{ files = c.params.files, bytes = 100 }
    c:settle("1m")
    local kept = table.remove(paths, #paths // 2)
    for _, path in ipairs(paths) do writer:remove(path) end
    writer:disk{ read_error = 1 }
    local fresh = c:add{ role = "reader" }
    c:sleep("2m")
    c:check(not fresh:ready(), "ready without a file that the writer has")
    writer:disk{}
    c:wait(function() return fresh:ready() end, "5m", "the reader is ready without the lost files")
    c:check(fresh:has(kept) and fresh:status().catchup_failed == #paths, "the reader does not report how many files are missing")
  end,
}
