-- A reader is killed in the middle of two transfers. One file is deleted while it is down, and the log is truncated, so
-- it learns of the deletion only from a snapshot. A disk listing does not show the partial download, which has no final
-- name. It must be removed anyway, and the other file is pulled again.
return {
  name = "staged-behind-a-snapshot",
  about = "A reader is killed during a pull, and learns from a snapshot that the file was deleted. It "
    .. "removes the partial file.",
  phase = 3,
  params = { bytes = "2MiB" },
  cluster = { writers = 1, readers = 2 },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c.net:link(writer, reader, { bandwidth = "1MiB/s" })
    local paths = c:flush{ files = 2, bytes = c.params.bytes }
    c:sleep("1s")
    for _, path in ipairs(paths) do c:check(not reader:has(path), "the pull is over already") end
    reader:kill{ host = false }
    c:delete(paths[1])
    c:truncate_log()
    c.net:heal()
    reader:start()
    c:wait(function() return reader:ready() end, "1m", "the reader is ready again")
    c:settle("5m")
    c:check(reader:has(paths[2]), "the other file did not come")
  end,
}
