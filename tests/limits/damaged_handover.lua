-- Two peers report the file, so the stopping writer trusts them once half of its time has passed. Their disks are too
-- slow to show the damage by then.
return {
  name = "limit-damaged-handover",
  about = "A handover trusts two copies with undetected damage.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local path = c:flush{ bytes = 100 }[1]
    c:settle()
    for _, reader in ipairs(c:readers()) do assert(reader:corrupt(path)) end
    c:sleep("1m")
    for _, reader in ipairs(c:readers()) do reader:disk{ slow = "20s" } end
    c:node("writer-1"):stop{ volume = "lost" }
  end,
}
