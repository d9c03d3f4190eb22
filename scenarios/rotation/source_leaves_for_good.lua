-- A pod is replaced while a new reader copies a file from it over a slow link. Its address disappears at once, along
-- with all data still queued for the link. Only the leave notice informs the reader, so it must not be lost too.
return {
  name = "rotation-source-leaves-for-good",
  about = "A pod is replaced while it serves a file, and its address disappears. The reader gets its leave notice and finishes from another peer within seconds.",
  cluster = { writers = 1, readers = 2 },
  network = { bandwidth = "1Mbit/s" },
  closing = "short",

  run = function(c)
    local source = c:node("writer-1")
    local path = source:flush{ bytes = "512KiB" }[1]
    c:settle("1m")
    c:transfer_leader(c:node("reader-1")) -- otherwise the handover would give the leave notice time to arrive
    local reader = c:add{}
    c:sleep("1s..3s")
    c:check(not reader:has(path), "the transfer has already finished")
    source:replace{ identity = "new", volume = "keep" }
    c:wait(function() return not source:up() end, "1m", "the old pod has stopped")
    local ended = c:now()
    c:sleep("500ms") -- check before the leader reports the departure too, seconds later
    c:check(reader:members()[source.id] == "leaving", "the leave notice was lost")
    c:wait(function() return reader:has(path) end, "5m", "the reader has the file")
    c:check(c:now() - ended < 15, "the copy took another " .. (c:now() - ended) .. " s")
  end,
}
