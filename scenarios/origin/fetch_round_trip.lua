-- TestPhase2FetchRoundtrip, from Arc's pull request 387.
return {
  name = "origin-fetch-round-trip",
  about = "A reader fetches a registered file from the node that wrote it, and stores the same bytes.",
  phase = 2,
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  expect = { properties = "report" }, -- only the checks of Arc's test decide

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = writer:flush{ bytes = 64 }[1]
    c:wait(function() return reader:has(path) end, "5s", "the reader has the file")
    c:check(reader:sha256(path) == writer:sha256(path), "the copy differs from the original")
  end,
}
