-- Makes the listener a member of the node's cluster for the duration of a test.
--
-- The listener never casts a vote. So it joins only where it gets none, or where the other voters keep a majority
-- without it, and it sends a leave notice however the test ends.
local client = require("sim.tools.peer.client")
local events = require("sim.tools.peer.events")
local listener = require("sim.tools.peer.listener")
local native = require("sim.tools.peer.native")
local membership = {}

local options = native.options

-- Returns a client for the node and each of --voters. Several addresses may lead to one node, which counts once.
local function greet_members()
  local members, known = {}, {}
  for index, address in ipairs(options.members) do
    local member = client.new(nil, index)
    member:greet()
    member:close()
    local id = member.peer_id ~= "" and "id " .. member.peer_id or address
    if not known[address] and not known[id] then members[#members + 1] = member end
    known[address], known[id] = true, true
  end
  return members
end

-- Returns whether a join would get a vote, or nil if that is unknown. No node could accept the join that it sends.
local function would_get_vote(node)
  local bytes, nonce = native.encode_probe(native.wall_unix_s())
  local answer = node:exchange({ bytes = bytes, nonce = nonce, pauses = {} })
  node:close()
  if answer.type ~= "JoinResponse" then return nil end
  if native.is_replisim(answer) then return false end
  -- Only Arc 26.09.2 and later sign their answers, and these releases give votes only to writers. The signature proves
  -- the release, whereas --release may be wrong. Earlier ones name the reason for refusing the join.
  if native.traits.signs_answers and not answer.has_wrong_mac then return false end
  return answer.error:find("^cluster name mismatch") and true or nil
end

local function find_quorum_risk(members)
  local down, majority = {}, (#members + 1) // 2 + 1
  for _, member in ipairs(members) do
    if member.peer_id == "" then
      down[#down + 1] = ("\n  %s does not answer a heartbeat; if it is up, check --release")
        :format(options.members[member.member])
    end
  end
  if #members - #down >= majority then return nil end
  return ("would lose its majority: with this command it has %d voters and needs %d healthy ones, "
    .. "but has %d%s"):format(#members + 1, majority, #members - #down, table.concat(down))
end

-- Returns why a join is not safe, or nil. The user must name the voters, since only a member can list them.
local function find_risk(members)
  local gets_vote = would_get_vote(members[1])
  if gets_vote == false or gets_vote == nil and options.has_no_vote then return nil end
  if #options.members > 1 then return find_quorum_risk(members) end
  return ([[
could lose its majority: %s %s this command a vote, but it never votes. One of these is needed:
  - at least 2 healthy voters, and --voters with the addresses of all voters
  - Arc 26.09.2 or later, where only writers vote, and --release arc-26.09%s]]):format(options.peer,
    gets_vote and "is an Arc before 26.09.2, and would give" or "may give",
    gets_vote and "" or "\n  - a node that gives a compactor no vote, and --voters none")
end

local function delete_files(member)
  for index = #member.probes, 1, -1 do member:withdraw(member.probes[index]) end
  if member:commit() then
    native.warn(options.peer .. " did not delete the test files. Its manifest may still list files "
      .. "below replisim_conform/")
  end
  for _, link in next, events.links do events.close(link, true) end
end

-- Only the leader removes a member, and leadership may have moved, so every voter gets the notice. A node closes the
-- connection after it has removed the member.
local function leave(members)
  for _, member in ipairs(members) do
    if member:ask({}, { type = "LeaveNotify" }).type ~= "closed" and member.peer_id ~= "" then
      native.warn(("%s did not accept the leave notice. If its cluster still lists %s, remove that "
        .. "member (Arc: DELETE /api/v1/cluster/nodes/%s)")
        :format(options.members[member.member], member.sender, member.sender))
    end
    member:close()
  end
end

local function join_and_test(member, test)
  local failure = member:join()
  if failure == "not leader" then
    native.warn(("--listen needs the leader of the cluster: use %s instead"):format(member.note))
    return "invalid"
  elseif failure == "no leader" then
    native.warn(options.peer
      .. ": its cluster has no leader; try again when `replisim status` shows one")
    return "incomplete"
  end
  return test(member, failure)
end

--- Listens, joins if that is safe, and calls `test`. Then deletes the test files and leaves the cluster.
---@param test fun(member: peer.Listener, join_failure: peer.Failure?): peer.Status
---@return peer.Status
function membership.run(test)
  local members = greet_members()
  local port = native.listen(options.listen)
  if not port then return "invalid" end
  local risk = find_risk(members)
  if risk then
    native.warn("--listen: not joining, since the cluster " .. risk)
    return "invalid"
  end
  if native.is_interrupted() then return "interrupted" end
  local member = listener.new(options.listen:match("^(.*:)") .. port)
  local has_returned, status = pcall(join_and_test, member, test)
  local has_deleted, problem = pcall(delete_files, member)
  leave(members)
  assert(has_returned, status)
  assert(has_deleted, problem)
  return member.is_cancelled and "interrupted" or status
end

return membership
