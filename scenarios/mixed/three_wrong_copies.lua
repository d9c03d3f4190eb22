-- `arc-26.09` asks the next peer after a wrong checksum, and gives an attempt up at the third. It begins each attempt
-- with the origin. Here all of the origin's files are damaged, and a reader has them intact: a count of wrong copies
-- that went on from file to file would soon end every attempt at the origin.
return {
  name = "mixed-three-wrong-copies",
  about = "All files on the origin are damaged. A new node of `arc-26.09` fetches each of them from the second peer.",
  params = { files = 30 },
  cluster = { writers = 1, readers = 1, release = "arc-26.09" },
  closing = "short",
  expect = { accept = { "arc-26.09" } },

  run = function(c)
    local paths = c:flush{ files = c.params.files, bytes = "1KiB" }
    c:settle("1m")
    for _, path in ipairs(paths) do c:node("writer-1"):corrupt(path, { kind = "flip" }) end
    local fresh = c:add{ role = "reader" }
    c:sleep("1m")
    c:check(fresh:holds_all(), "files are missing that a reader has intact")
    c:check(fresh:stats().checksum_mismatch == #paths, "the origin was not asked once for each file")
  end,
}
