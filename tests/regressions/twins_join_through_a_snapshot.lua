-- Two pods with one name join at once, and both get a snapshot that has only the record of the later one.
return {
  name = "regression-twins-join-through-a-snapshot",
  about = "A node that never saw its own record still learns that a namesake has its name.",
  closing = "short",
  cluster = { writers = 1, readers = 0, voters = 1, seeds = { "writer-1" } },

  run = function(c)
    local leader = c:node("writer-1")
    local first, second = c:add{ id = "reader-1" }, c:add{ id = "reader-1" }
    local attacker = c:attacker{ on_path = { leader, "all" } }
    attacker:drop{ type = "AppendEntries" }
    c:sleep("100ms")
    c:truncate_log{ wait = false }
    c:sleep("100ms")
    attacker:stop()
    c:wait(function() return first.goes_by ~= second.goes_by end, "10s", "one of the two has an alias")
    c:settle("1m")
  end,
}
