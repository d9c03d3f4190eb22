-- A reader's host is lost. After a minute it is no longer a consensus member, but its record stays for a day, since it
-- may return with the last copy of a file. Only in a crowded node table is it dropped after ten minutes of silence.
return {
  name = "rotation-remembered-until-crowded",
  about = "A lost node's record is kept after ten minutes of silence, and dropped only when the node table is nearly full.",
  params = { records = 750 },
  cluster = { writers = 1, readers = 1, voters = 1 },
  closing = "short",

  run = function(c)
    local leader, lost = c:node("writer-1"), c:node("reader-1")
    local function add_job(number)
      leader:propose{ type = "AddNode", id = "job-" .. number, role = "reader", address = "", raft_id = 0 }
    end
    lost:kill()
    c:sleep("11m")
    for number = 3, c.params.records - 1 do add_job(number) end
    c:sleep("10s")
    c:check(leader:members()[lost.id], "the lost node is forgotten too soon")
    add_job(c.params.records)
    c:wait(function() return not leader:members()[lost.id] end, "15s", "the node that was silent longest is forgotten")
  end,
}
