-- A disk fault belongs to the volume: a node that keeps the volume has the fault, and one with a new volume does not. A
-- fault that is set after the replacement was ordered applies to the new node, on whichever volume.
return {
  name = "disk-moved",
  about = "A disk fault stays with a volume that is kept, and goes with one that is lost.",
  params = { identity = "stable", volume = "keep", rotated = false, ordered = false, free = "50KiB", old = "" },
  cluster = { writers = 1, readers = 2 },
  run = function(c)
    local new = { identity = c.params.identity, volume = c.params.volume, grace = "5s" }
    c:flush{ path = "db/before.parquet", bytes = "100KiB" }
    c:settle("1m")
    local fault = { free = c.params.free } -- enough for the log, not for a file
    if c.params.old ~= "" then c:node("reader-1"):disk{ free = c.params.old } end
    if not c.params.ordered then c:node("reader-1"):disk(fault) end
    if c.params.rotated then
      new.nodes = { c:node("reader-1") }
      c:rotate(new)
    else
      local successor = c:node("reader-1"):replace(new)
      if c.params.ordered then successor:disk(fault) end
    end
    c:sleep("20s")
    local reader = c:node(c.params.identity == "new" and "reader-3" or "reader-1")
    c:flush{ path = "db/during.parquet", bytes = "100KiB" }
    c:sleep("20s")
    local is_sick = c.params.volume == "keep" or c.params.ordered
    c:check(reader:has("db/during.parquet") ~= is_sick, "the fault is not where the volume is")
    reader:disk{}
    c:settle("5m")
  end,
}
