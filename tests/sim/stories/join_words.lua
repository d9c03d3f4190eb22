-- Tests how a node refuses a join (wire.md 5.1): older releases give the reason, `current` always the same answer.
return {
  name = "join-words",
  about = "A stranger's join is refused in the words of the node's release.",
  params = { release = "arc" },
  cluster = function(params) return { writers = 1, readers = 1, release = params.release } end,
  closing = "short",
  run = function(c)
    local a = c:attacker{}
    local function refusal(cluster, hmac)
      return a:send("writer-1", { type = "JoinRequest", node_id = "evil", cluster_name = cluster, auth_hmac = hmac }).error
    end
    local is_open = c.params.release ~= "current" and c.params.release ~= "arc-26.09"
    local secret = is_open and "authentication failed: invalid shared secret" or "authentication failed"
    c:check(refusal("prod", string.rep("0", 64)) == secret, "a wrong MAC")
    c:check(refusal("prod", "") == (is_open and "shared secret authentication required" or secret), "no MAC")
    c:check(refusal("other", "") == (is_open and "cluster name mismatch: expected prod, got other" or secret), "a wrong name")
  end,
}
