-- All readers are replaced by new ones with empty disks while DNS is stale. Each freed
-- address goes at once to a pod of another cluster, as in a shared address pool. The
-- files must reach the new readers although the old names resolve to that other
-- cluster, which must not be disturbed.
return {
  name = "beside-another-cluster",
  about = "Pods are rotated while their old addresses are reassigned to another cluster. The rotation "
    .. "succeeds without affecting that cluster.",
  phase = 3,
  params = { files = 30, stale = "20s" },
  cluster = { readers = 3 },

  run = function(c)
    local o = c:cluster{ name = "neighbour", readers = 2 }
    c:flush{ files = c.params.files, bytes = "64KiB..1MiB" }
    o:flush{ files = 5 }
    c:settle("1m")
    o:settle("1m")
    c:always("the neighbour stays ready", function()
      for _, n in ipairs(o:nodes()) do
        if not n:ready() then return false end
      end
      return true
    end, { every = "500ms" })

    c.net:stale_dns(c.params.stale, { reuse = true })
    c:go(function() c:flush{ files = 20, every = "1s" } end)
    c:rotate{ nodes = c:readers(), identity = "new", volume = "lost" }
    c:sleep("20s")
    c:settle("2m")
    c:check(#o:manifest() == 5, "the neighbour's manifest changed")
  end,
}
