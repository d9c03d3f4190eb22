-- TestPhase2FetchRejectsUnknownPath, from Arc's pull request 387.
return {
  name = "origin-fetch-rejects-unknown-path",
  about = "A node refuses a correctly signed fetch of a file that is on its disk, but not in the manifest.",
  phase = 2,
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  expect = { properties = "report" }, -- only the checks of Arc's test decide

  run = function(c)
    local writer, member = c:node("writer-1"), c:attacker{ member = "reader-1" }
    local path = "db/cpu/unregistered.parquet"
    assert(writer:put(path, 64))
    local reply = member:send(writer, { type = "FetchFile", path = path })
    c:check(reply and reply.status == "error", "a request for an unregistered file was not refused")
  end,
}
