-- A writer without a leader stores the same bytes twice over a registered file, and is killed. Both flushes have the
-- same note, which must outlive the first one.
--
-- The new version is empty, so both flushes have the same hash. A repeated `request_id` would also give the same bytes,
-- but a writer without a leader refuses a signed request for an existing file.
return {
  name = "same-bytes-flushed-twice",
  about = "A repeated flush of the same bytes keeps its note.",
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    c.net:isolate(writer)
    local function flush_empty_file()
      c:check(#writer:flush{ path = path, bytes = 0 } == 1, "the flush is refused")
    end
    flush_empty_file()
    c:sleep("8s")
    local is_first_replaced = false
    c:go(function() is_first_replaced = c:wait_event("registration-done", { node = writer }) ~= nil end)
    flush_empty_file()
    c:sleep("8s")
    c:check(is_first_replaced, "the registration of the first flush has not ended")
    local sha256 = writer:sha256(path)
    c:check(c:manifest()[1].sha256 ~= sha256, "the flush was registered before the kill")
    writer:kill()
    c.net:heal()
    writer:start()
    c:sleep("40s")
    c:check(c:node("reader-1"):sha256(path) == sha256, "the flush is lost")
  end,
}
