-- An attacker without the secret asks to join, trying one cluster name after another. Older releases check the name
-- first and report that it is wrong, so anyone who can connect can guess it. `current` always gives the same answer.
return {
  name = "reference-join-tells-name",
  about = "Arc before 26.09.2 checks the cluster name before the MAC, so an unauthenticated peer can guess the name.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { arc = "uniform-refusal", phase3 = "uniform-refusal", phase2 = "uniform-refusal" },

  run = function(c)
    local writer = c:node("writer-1")
    local a = c:attacker{}
    c:flush{ files = 1 }
    c:settle("1m")
    for _, name in ipairs{ "staging", "test", "prod", "production", "" } do
      local reply = a:send(writer, { type = "JoinRequest", node_id = "reader-9", cluster_name = name,
        coord_addr = "10.9.9.9:9100", auth_nonce = string.rep("0", 64), auth_timestamp = 1775923200,
        auth_hmac = string.rep("0", 64) })
      c:check(reply ~= nil and not reply.fields.success, "an unauthenticated peer was admitted")
    end
    c:flush{ files = 1 }
    c:settle("1m")
  end,
}
