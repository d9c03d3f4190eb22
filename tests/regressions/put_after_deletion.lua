-- A node that slept through a rewrite and a deletion learns of both from a snapshot. That is not a second deletion, so it
-- does not concern a file that the scenario has put under the name in between.
return {
  name = "put-after-deletion",
  about = "A restored snapshot does not move the time of a deletion.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local writer, reader, sleeper = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    c.net:isolate(sleeper)
    writer:flush{ path = path, bytes = 200 }
    c:sleep(1)
    c:delete(path)
    c:sleep(2)
    reader:put(path, 50)
    c:transfer_leader(reader)
    c:truncate_log()
    c.net:heal()
    c:sleep(30)
  end,
}
