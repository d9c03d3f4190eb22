-- A voter stops, and the leader's permission to leave is delayed until another node leads. The new leader does not know
-- of that permission, and may let a second voter leave because the first still votes. So the voter waits for the new
-- leader's permission, and then notifies every member that it leaves.
local GIVEN, TAKEN = "\4", "\5" -- wire.md 9

return {
  name = "rotation-leave-of-a-former-leader",
  about = "A voter that stops takes the permission to leave only from its present leader, and then tells all.",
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
    c:check(voter:up() and told_count == 0, "the voter goes on the word of a former leader")
    c:wait(function() return not voter:up() end, "2s", "the voter goes on the word of the present leader")
    c:check(told_count == 2, "the voter told " .. told_count .. " of two members that it goes")
    voter:start()
  end,
}
