-- TestPhase2FetchRejectsHMACPathReplay, from Arc's pull request 387.
return {
  name = "origin-fetch-rejects-hmac-path-replay",
  about = "A node refuses a fetch of one registered file if the HMAC was made for the path of another.",
  phase = 2,
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  expect = { properties = "report" }, -- only the checks of Arc's test decide

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local other_path = writer:flush{}[1]
    c:settle("1m")

    -- The writer never receives the original request, so it cannot refuse the copy for its nonce.
    local attacker = c:attacker{ on_path = { writer, reader } }
    attacker:drop{ type = "FetchFile", from = reader, to = writer }
    c:go(function() writer:flush{} end)
    local request = attacker:capture{ type = "FetchFile", from = reader, to = writer }
    local reply = attacker:replay(request, { fields = { path = other_path } })
    c:check(reply and reply.status == "error", "a request with the HMAC of another path was not refused")
    attacker:stop()
  end,
}
