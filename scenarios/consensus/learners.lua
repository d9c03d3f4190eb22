-- A few nodes vote, and many are learners. The learners must neither slow the voters down nor be left behind:
-- one that was down for too long, or that joins after the log was truncated, starts from a snapshot and
-- becomes ready like any other node.
return {
  name = "consensus-learners",
  about = "Nodes without a vote catch up from a snapshot and become ready. None of them ever becomes the leader.",
  phase = 3,
  params = { readers = 8, files = 40 },
  cluster = function(params) return { writers = 1, readers = params.readers, voters = 3 } end,
  breaks = { arc = "lists-members", phase3 = "query-complete", phase2 = "query-complete" },

  run = function(c)
    local late = { c:node("reader-4"), c:node("reader-7") }
    c:flush{ files = 10, bytes = "10KiB" }
    c:settle("1m")
    for _, n in ipairs(late) do n:kill{ host = false } end
    c:flush{ files = c.params.files, bytes = "10KiB" }
    c:truncate_log()
    local fresh = c:add{ role = "reader" }
    for _, n in ipairs(late) do n:start() end
    late[#late + 1] = fresh
    for _, n in ipairs(late) do
      c:wait(function() return n:ready() end, "2m", n.id .. " is ready")
      c:check(n:query{}.complete, n.id .. " is ready, and a query on it misses files")
    end
    c:settle("2m")
    local elections = #c:nodes{ votes = true } > 1 and 5 or 0 -- a sole voter always leads
    for _ = 1, elections do
      c:force_election()
      local id = c:leader().id
      c:check(id == "writer-1" or id == "reader-1" or id == "reader-2", id .. " is the leader but has no vote")
    end
    c:flush{ files = 5, bytes = "10KiB" }
    c:settle("1m")
  end,
}
