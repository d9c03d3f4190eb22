-- TestPhase2FetchRejectsBadHMAC, from Arc's pull request 387.
return {
  name = "origin-fetch-rejects-bad-hmac",
  about = "A node refuses a fetch of a registered file if the HMAC was not made with the shared secret.",
  phase = 2,
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  expect = { properties = "report" }, -- only the checks of Arc's test decide

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local attacker = c:attacker{ on_path = { writer, reader } }
    c:go(function() writer:flush{} end)
    local request = attacker:capture{ type = "FetchFile", from = reader, to = writer }
    c:settle("1m")

    -- The nonce is new, so the writer cannot refuse the request as a replay.
    local wrong_mac = string.rep("5a", 32)
    local fields = { nonce = string.rep("01", 32), hmac = wrong_mac, bound_hmac = wrong_mac }
    local reply = attacker:replay(request, { fields = fields })
    c:check(reply and reply.status == "error", "a request with a wrong HMAC was not refused")
  end,
}
