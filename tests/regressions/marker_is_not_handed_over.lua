-- A node without files restarts without a leader, and is stopped. Its disk has only the marker of recovery.
return {
  name = "marker-is-not-handed-over",
  about = "A disk that has only its marker counts as empty, so the stop does not wait for a handover.",
  cluster = { writers = 5, readers = 1 },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c:sleep("20s")
    reader:kill()
    c.net:isolate(reader)
    reader:start()
    c:sleep("1s")
    local began_s = c:now()
    reader:stop{ grace = "2m" }
    c:check(c:now() - began_s < 20, "the stop waits for its timeout")
    c.net:heal()
  end,
}
