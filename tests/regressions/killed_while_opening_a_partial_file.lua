-- The kill cancels the opening of the partial file, after which a pull would normally ask its peer.
return {
  name = "killed-while-opening-a-partial-file",
  about = "A killed node of Arc does not dial a peer.",
  cluster = { writers = 1, readers = 1, release = "arc-27.01" },
  storage = { latency = "100ms" },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c:go(function() c:flush{} end)
    c:check(c:wait_event("pull-begin", { node = reader }), "the reader does not pull the file")
    c:sleep("350ms") -- The pull makes three stat calls first.
    reader:kill{ host = false }
    reader:start()
    c:sleep("10s")
  end,
}
