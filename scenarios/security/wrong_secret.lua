-- A reader is deployed with last year's secret. It cannot join, receives and serves no file, and disturbs
-- no other node: all peers keep refusing its requests for ten minutes. Deployed again with the right
-- secret, it works like any other reader.
return {
  name = "security-wrong-secret",
  about = "A node with a wrong secret gets no files and does not affect other nodes. A node with the right "
    .. "secret joins normally.",
  phase = 3,
  params = {},
  cluster = { writers = 1, readers = 2 },

  run = function(c)
    local stranger = c:add{ role = "reader", config = { shared_secret = "last-year" } }
    local paths = c:flush{ files = 20, bytes = "1KiB..100KiB", every = "30s" }
    c:sleep("10s")
    for _, node in ipairs{ c:node("writer-1"), c:node("reader-1"), c:node("reader-2") } do
      for _, path in ipairs(paths) do c:check(node:has(path), node.id .. " lacks " .. path) end
    end
    c:check(#stranger:files() == 0, "a node with another secret was served")
    c:check(not stranger:ready(), "a node that was never admitted reports ready")
    stranger:stop{}
    local proper = c:add{ role = "reader" }
    c:wait(function() return proper:ready() and proper:holds_all() end, "2m", "the reader joins with the right secret")
  end,
}
