-- This is a rolling update as Kubernetes does it: every pod in turn is stopped, waits, and comes back on its own
-- disk with a new address, while the writer keeps flushing. It is a routine operation, so no file may be lost
-- and no node may end up behind.
return {
  name = "rolling",
  about = "Every pod is restarted in turn under load, as in a rolling update, and no file is lost or missing.",
  phase = 3,
  params = { readers = 3, bytes = "32KiB", every = "500ms", start_delay = "1s..10s" },
  cluster = function(params)
    return { writers = 2, readers = params.readers }
  end,

  run = function(c)
    local flushed = {}
    local is_rotating = true
    c:go(function()
      while is_rotating do
        local up = c:nodes{ role = "writer", up = true }
        if #up > 0 then
          local ok, paths = pcall(up[1].flush, up[1], { bytes = c.params.bytes })
          for _, path in ipairs(ok and paths or {}) do
            flushed[#flushed + 1] = path
          end
        end
        c:sleep(c.params.every)
      end
    end)

    c:sleep("5s")
    local before = {}
    for _, node in ipairs(c:nodes{}) do
      before[node] = node.addr
    end
    local began = c:now()
    c:rotate{ max_unavailable = 1, grace = "30s", start_delay = c.params.start_delay }
    c:metric("rotation took, s", c:now() - began)
    is_rotating = false
    c:sleep("2s")
    c:settle("5m")

    c:check(#flushed > 0, "the load flushed nothing")
    for node, address in pairs(before) do
      c:check(node:ready(), node.id .. " is not ready after its turn")
      c:check(node.addr ~= address, node.id .. " kept its address: it was not rotated")
    end
    local listed = {}
    for _, entry in ipairs(c:manifest()) do
      listed[entry.path] = true
    end
    local lost = 0
    for _, path in ipairs(flushed) do
      if not listed[path] then
        lost = lost + 1
      end
    end
    c:check(lost == 0, lost .. " flushed files are not in the manifest")
    c:metric("files flushed", #flushed)
  end,
}
