-- A file is in the manifest but on no disk, so no protocol can recover it. A new reader must give up cleanly, leave no
-- partial file, become ready with the remaining files, and report the missing one. The lag of that file is reported as
-- unbounded rather than ignored.
return {
  name = "catchup-no-peer-has-file",
  about = "A registered file is on no disk. A new reader gives up on it, leaves no partial file, and becomes ready without it.",
  phase = 3,
  params = { files = 3, bytes = "64KiB" },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  expect = { lost = 1 },

  run = function(c)
    local paths = c:flush{ files = c.params.files, bytes = c.params.bytes }
    c:settle("2m")
    local lost = paths[1]
    for _, node in ipairs(c:nodes{}) do
      node:remove(lost)
      c:check(not node:has(lost), node.id .. " still has the file")
    end

    local fresh = c:add{ role = "reader" }
    c:wait(function() return fresh:up() and fresh:stats().failed >= 1 end, "5m",
           "the new reader has given up on the lost file")
    c:check(not fresh:has(lost), "the lost file appeared from nowhere")
    for index = 2, #paths do
      c:check(fresh:has(paths[index]), "the lost file held up " .. paths[index])
    end
    local visible = {}
    for _, path in ipairs(fresh:files()) do
      visible[path] = true
    end
    c:check(not visible[lost], "something half-written is visible under the final name")
    c:check(#fresh:files() == c.params.files - 1, "unknown files on the new reader's disk")
    c:wait(function() return fresh:ready() end, "1m", "the reader is ready without the lost file")
    c:check(fresh:status().catchup_failed == 1, "the reader does not report the missing file")
  end,
}
