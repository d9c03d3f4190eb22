-- A cluster either starts with its files, or flushes them in the scenario. A minute later both must look the same.
local function print_cluster_state(c)
  for _, file in ipairs(c:manifest()) do
    print(file.path, file.sha256, file.size_bytes, file.origin_node_id, file.lsn)
  end
  for _, n in ipairs(c:nodes{}) do
    print(n.id, n:ready(), n:holds_all(), n:query{}.complete, table.concat(n:files(), " "))
  end
end

return {
  name = "fill",
  about = "A cluster that begins with files is as one that got them.",
  params = { full = false, files = 20, bytes = "1KiB..64KiB", compactors = 0 },
  cluster = function(params)
    return { writers = 1, readers = 2, compactors = params.compactors,
      files = params.full and { count = params.files, bytes = params.bytes } or nil }
  end,
  closing = "short",
  expect = { accept = { "arc", "phase3", "phase2" } },
  run = function(c)
    local p = c.params
    if not p.full then
      c:flush{ files = p.files, bytes = p.bytes }
      c:settle()
    end
    c:sleep(60 - c:now())
    print_cluster_state(c)
    -- Both variants must also continue in the same way.
    c:flush{ files = 2 }
    c:settle()
    c:node("reader-1"):replace{ identity = "stable", volume = "lost" }
    c:settle()
    c:sleep(120 - c:now())
    print_cluster_state(c)
  end,
}
