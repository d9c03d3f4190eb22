-- The only healthy holder sends nothing in one fetch, and so is asked last for five minutes. The download then resumes
-- again and again at one of two peers that send a few bytes each time.
return {
  name = "healthy-holder-has-timed-out",
  about = "A peer whose last fetch has timed out is still sampled during a slow download.",
  cluster = { writers = 1, readers = 3, config = { replication_fetch_timeout_ms = 1000 } },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local stallers = { c:node("reader-2"), c:node("reader-3") }
    local attacker = c:attacker{ on_path = { reader, writer } }
    attacker:drop{ type = "FetchFile", from = reader, for_ = "500ms" }
    for _, staller in ipairs(stallers) do staller:hostile{ kind = "not-found-lie" } end
    local path = writer:flush{ bytes = "256KiB" }[1]
    c:sleep("1200ms")
    for _, staller in ipairs(stallers) do staller:hostile{ kind = "stall", after_bytes = 500 } end
    c:sleep("2s")
    c:check(not reader:has(path), "the reader has got the file without a stall")
    c:wait(function() return reader:has(path) end, "1m", "the reader gets the file from the writer")
  end,
}
