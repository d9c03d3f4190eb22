-- A voter stops, and the leader's permission to leave is delayed until another node leads. The new leader does not know
-- of that permission, and may let a second voter leave because the first still votes. So the voter waits for the new
-- leader's permission, and then notifies every member that it leaves.
local GIVEN, TAKEN = "\4", "\5" -- wire.md 9

return {
  name = "rotation-leave-of-a-former-leader",
  about = "A stopping voter ignores a former leader's permission to leave. It waits for the current leader's, and then notifies all members.",
  cluster = { writers = 2, readers = 1 },
  closing = "short",

  run = function(c)
    local former, present, voter = c:node("writer-1"), c:node("writer-2"), c:node("reader-1")
    local line = c:attacker{ on_path = { voter, "all" } }
    local is_held_up, told_count = true, 0
    line:drop{ type = "Leave", match = function(fields)
      told_count = told_count + (fields.data == TAKEN and 1 or 0)
      return is_held_up and fields.data == GIVEN
    end }
    c:go(function() voter:stop() end)
    local permission = line:capture{ type = "Leave", from = former, to = voter }
    c:transfer_leader(present)
    c:sleep("300ms") -- the voter learns of the new leader
    is_held_up = false
    line:replay(permission)
    c:sleep("100ms")
    c:check(voter:up() and told_count == 0, "the voter leaves with a former leader's permission")
    c:wait(function() return not voter:up() end, "2s", "the voter leaves with the current leader's permission")
    c:check(told_count == 2, "the voter sent a leave notice to " .. told_count .. " of two members")
    voter:start()
  end,
}
