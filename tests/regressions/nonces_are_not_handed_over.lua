-- A node without files has the saved nonces of a stored data folder, finds no leader, and is stopped.
return {
  name = "nonces-are-not-handed-over",
  about = "A disk with saved nonces counts as empty, so the stop does not wait for a handover.",
  cluster = { writers = 5, readers = 1 },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c:sleep("20s")
    reader:stop()
    c:check(reader:put("nonces:accepted", 32))
    c.net:isolate(reader)
    reader:start()
    c:sleep("1s")
    local began_s = c:now()
    reader:stop{ grace = "2m" }
    c:check(c:now() - began_s < 20, "the stop waits for its timeout")
    c.net:heal()
  end,
}
