-- A writer forwards a registration that names another node as the origin of the file. The reference takes it, so that
-- all nodes ask one for the file that never had it. It should be refused.
return {
  name = "reference-file-in-another-name",
  about = "In `arc` and `arc-26.09` a writer can register a file in the name of any other node.",
  params = {},
  cluster = { writers = 2, readers = 1 },
  closing = "short",
  breaks = { arc = "roles-hold", ["arc-26.09"] = "roles-hold" },

  run = function(c)
    local path = "db/cpu/planted.parquet"
    local answer = c:node("writer-2"):propose{ type = "RegisterFile", path = path, size_bytes = 1,
      origin_node_id = "reader-1" }
    c:check(answer.code == "auth", "a file was registered in the name of a reader")
    c:node("writer-1"):propose{ type = "DeleteFile", path = path }
  end,
}
