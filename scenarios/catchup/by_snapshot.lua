-- A reader is down while files are added, deleted and rewritten, and the log is truncated. It receives what it missed
-- as one snapshot, which triggers no per-file callbacks, so it must derive the changes by comparing manifests. It
-- fetches new and changed files, removes deleted ones, and becomes ready.
return {
  name = "catchup-by-snapshot",
  about = "A reader misses the end of the log and receives a snapshot instead. It fetches the new and changed files and removes the deleted ones.",
  phase = 4,
  params = { files = 30 },
  cluster = { writers = 1, readers = 2 },
  breaks = { arc = "no-resurrection", phase3 = "no-resurrection" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local old = c:flush{ files = c.params.files }
    c:settle("1m")
    reader:stop{}
    local new = c:flush{ files = c.params.files }
    for row = 1, 10 do c:delete(old[row]) end
    for row = 11, 15 do writer:rewrite(old[row], { bytes = "10KiB" }) end
    c:settle("1m")
    c:truncate_log()
    reader:start{}
    c:wait(function() return reader:ready() end, "2m", "the reader is ready")
    for _, path in ipairs(new) do c:check(reader:has(path), "the reader is ready without " .. path) end
    for row = 11, 15 do c:check(reader:sha256(old[row]) == writer:sha256(old[row]), "the reader has an old version of " .. old[row]) end
    c:settle("1m")
    for row = 1, 10 do c:check(not reader:sha256(old[row]), old[row] .. " was deleted and is still there") end
  end,
}
