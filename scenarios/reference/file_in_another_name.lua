-- A follower, and then the leader, register a file and name another node as its origin. Arc accepts this, so that all
-- nodes ask for the file where it never was. Both should be refused. Arc 27.01 refuses only the follower.
return {
  name = "reference-file-in-another-name",
  about = "In `arc` and `arc-26.09`, a writer can register a file with any other node as its origin. "
    .. "In `arc-27.01`, only the leader can.",
  params = {},
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  breaks = { ["arc..arc-26.09"] = "roles-hold", ["arc-27.01.."] = "scenario-check" },
  source = "Stays in 27.01 only for the leader's own commands: forward_apply.go, "
    .. "manifestCommandSpeaksFor.",

  run = function(c)
    local path = "db/cpu/planted.parquet"
    for _, id in ipairs{ "writer-2", "writer-1" } do
      local answer = c:node(id):propose{ type = "RegisterFile", path = path, size_bytes = 1, origin_node_id = "reader-1" }
      c:check(answer.code == "auth", id .. " registered a file in the name of a reader")
    end
    c:node("writer-1"):propose{ type = "DeleteFile", path = path }
  end,
}
