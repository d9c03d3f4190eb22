-- Until May 2026, Arc joins the fields under a MAC with ":". If a path contains the cluster's name between colons, two
-- different requests have the same signed text: the MAC for that file is valid for another file too.
return {
  name = "reference-colon-in-path",
  about = "In `phase2` and `phase3`, signed fields are separated by a colon, so one MAC is valid for several "
    .. "requests. Later releases use a byte that no field can contain.",
  params = {},
  cluster = { name = "prod", writers = 1, readers = 1 },
  closing = "short",
  expect = { may_have_no_effect = { "a:capture" } }, -- Nobody fetches a path that was refused.
  breaks = { phase2 = "scenario-check", phase3 = "scenario-check" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local other = "db/cpu/2026/04/11/16/other.parquet"
    c:flush{ path = other }
    c:settle("1m")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "FetchFile", from = reader, to = writer } end)
    c:flush{ path = "db/x:prod:" .. other }
    c:sleep("30s")
    if not cap then return end -- the path was refused
    local reply = a:replay(cap, { to = writer, fields = { node_id = "reader-1:prod:db/x", path = other } })
    c:check(not reply or reply.body_bytes == 0, "a file was served for another path's MAC")
  end,
}
