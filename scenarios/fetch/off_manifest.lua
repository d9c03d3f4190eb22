-- The manifest, not the disk, says what may be served. A file that was never registered lies on the
-- writer's disk, and a registered one is deleted while its bytes are still there: neither may leave
-- the node, not even for a request whose MAC is right.
return {
  name = "fetch-off-manifest",
  about = "Files that are on disk but not in the manifest are neither served nor replicated.",
  phase = 2,
  params = {},
  cluster = { writers = 1, readers = 2 },

  run = function(c)
    local writer, member = c:node("writer-1"), c:attacker{ member = "reader-1" }
    local function is_refused(path)
      c:check(writer:sha256(path) ~= nil, path .. " is not on the disk, so the run proves nothing")
      local reply = member:send(writer, { type = "FetchFile", path = path })
      return reply and reply.status == "error" and reply.code ~= "auth" and reply.body_bytes == 0
    end
    local stray = "db/cpu/stray.parquet"
    writer:put(stray, "64KiB")
    local path = c:flush{ files = 2 }[1]
    c:settle("2m")

    for _, node in ipairs(c:readers()) do
      c:check(not node:has(stray), node.id .. " pulled a file that nobody registered")
    end
    c:check(writer:query{}.duplicated == 0, "the unregistered file is counted as a duplicate")
    c:check(is_refused(stray), "a file that nobody registered was served, or nobody answered")

    local deleted = c:delete(path)
    c:check(deleted.status == "ok", "the deletion was refused: " .. tostring(deleted.error))
    c:check(is_refused(path), "a deleted file was served, or nobody answered")
    c:settle("2m")
    for _, entry in ipairs(c:manifest()) do
      c:check(entry.path ~= path, "the deleted file is in the manifest")
    end
  end,
}
