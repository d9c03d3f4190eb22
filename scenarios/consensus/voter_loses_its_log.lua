-- A voter loses its volume, and with it the log and the record of its votes. It must not return
-- as the same voter under its old name: it could vote twice in a term, or form a majority that
-- has forgotten committed entries. It joins the consensus group as a new member, and gets its
-- vote back when it has caught up.
return {
  name = "consensus-voter-loses-its-log",
  about = "Voters lose their volumes one after another and return as new members. No committed "
    .. "entry is lost.",
  phase = 3,
  params = { files = 20 },
  cluster = { writers = 2, readers = 3, voters = 5 },
  breaks = { arc = "query-complete", phase3 = "query-complete", phase2 = "query-complete" },

  run = function(c)
    c:flush{ files = c.params.files, bytes = "10KiB" }
    c:settle("1m")
    for _, id in ipairs{ "reader-1", "writer-1", "reader-3" } do
      local before = #c:manifest()
      local n = c:node(id)
      c:go(function() c:node("writer-2"):flush{ files = 5, bytes = "10KiB", every = "200ms" } end)
      n:replace{ identity = "stable", volume = "lost", grace = "0s" }
      c:wait(function() return n:up() and n:ready() end, "3m", id .. " is ready again")
      c:check(#c:manifest() >= before, "committed files are gone from the manifest")
      c:settle("3m")
      c:check(n:holds_all(), id .. " has not pulled everything again")
    end
    c:transfer_leader("reader-1") -- it votes again, and may lead
    c:flush{ files = 5, bytes = "10KiB" }
    c:settle("1m")
  end,
}
