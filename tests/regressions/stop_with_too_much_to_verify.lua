-- No ordinary disk reads 2 GiB in half of shutdown_timeout, so the stop does not wait that long for verification.
return {
  name = "stop-with-too-much-to-verify",
  cluster = { writers = 1, readers = 2, files = { count = 32, bytes = "64MiB" } },
  storage = { read = "125MB/s" },
  closing = "short",
  shortcuts = true,

  run = function(c)
    local began_s = c:now()
    c:node("reader-2"):stop{}
    local took_s = c:now() - began_s
    c:check(took_s >= 2, "the peers got less than 2 s for verification")
    c:check(took_s < 3, "the stop waited for a verification that could not finish")
  end,
}
