-- Nodes that were upgraded under an older leader are recorded without the flag that requires their second MAC, because
-- that leader does not know the field. They announce the flag again to the first leader that does, without a restart.
-- Until then, stripping the second MAC from their requests would go unnoticed.
return {
  name = "mixed-upgrade-binds",
  about = "After a rolling upgrade every node must send the second MAC, including nodes that joined under "
    .. "an `arc` leader.",
  params = {},
  cluster = { writers = 1, readers = 3, release = "arc" },
  closing = "short",
  expect = { accept = { "arc" } },

  run = function(c)
    local writer = c:node("writer-1")
    c:check(c:leader().id == writer.id, "the older writer does not lead")
    c:rotate{ release = "current", nodes = { "reader-1", "reader-2", "reader-3" }, grace = "30s" }
    c:check(c:leader().release == "arc", "no older node leads the upgraded ones")
    c:rotate{ release = "current", nodes = { "writer-1" }, grace = "30s" }
    writer = c:node("writer-1")
    local reader, other = c:node("reader-1"), c:node("reader-2")
    c:settle("1m")
    c:sleep("20s")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "FetchFile", from = reader, to = writer } end)
    writer:flush{ files = 1, bytes = "100KiB" }
    c:settle("1m")
    c:check(cap ~= nil, "no fetch was captured")
    if not cap then return end
    local reply = a:replay(cap, { to = other, fields = { bound_hmac = "" } })
    c:check(not reply or reply.body_bytes == 0, "a fetch without its second MAC is served after the upgrade")
  end,
}
