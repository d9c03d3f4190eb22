-- An attacker captures a reader's fetch and resends it with another offset. No MAC covers the offset, so the tail of
-- the file is served as if the reader had asked for it.
return {
  name = "reference-offset-not-bound",
  about = "In Arc, no MAC covers the offset of a fetch, so an on-path attacker can change it.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { ["arc.."] = "scenario-check" },
  source = "Stays in 27.01: security/auth.go, computeFetchHMACRaw, does not cover the offset.",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "FetchFile", from = reader, to = writer } end)
    c:flush{ files = 1 }
    c:settle("1m")
    c:check(cap ~= nil, "no fetch was captured between reader and writer")
    if not cap then return end
    local reply = a:replay(cap, { to = writer, fields = { byte_offset = 7 } })
    c:check(not reply or reply.status ~= "ok", "an unsigned offset was served")
  end,
}
