-- A new file is requested from its origin, so reader-1 has measured no other peer. reader-2 lacks the file when it is
-- first asked, and reader-3 is as slow as the origin. The origin alone would need 64 s.
return {
  name = "slow-origin-and-idle-holder",
  about = "A long download moves to a fast holder that was never measured.",
  cluster = { writers = 1, readers = 3 },
  network = { bandwidth = "10MiB/s" },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c.net:link({ "writer-1", "reader-3" }, reader, { bandwidth = "128KiB/s" })
    c.net:link("writer-1", "reader-2", { bandwidth = "2500KiB/s" })
    local path = c:flush{ bytes = "8MiB" }[1]
    c:wait(function() return reader:has(path) end, "12s", "reader-1 has the file")
  end,
}
