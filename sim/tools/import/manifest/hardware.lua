-- The hardware on which manifests are simulated, unless the user describes other hardware.
--
-- The values describe a small cluster in a cloud: general-purpose block storage at its baseline rate, and the
-- network of a small instance. The simulator's own defaults are those of fast hardware, on which a pod catches up ten
-- times sooner and most findings disappear.
local hardware = { DISK = "125MB/s", IOPS = 3000, NETWORK = "1Gbit/s", WINDOW = "4MiB" }

local CACHE_MIB = 4096

--- Returns the size of the page cache. Linux charges a container for it, so it is within each node's memory limit.
---@param workloads preflight.Workload[]
---@return string size
---@return integer limit_bytes the smallest memory limit of the nodes
function hardware.cache(workloads)
  local limit_bytes = math.maxinteger
  for _, each in ipairs(workloads) do
    if each.memory_bytes > 0 then limit_bytes = math.min(limit_bytes, each.memory_bytes) end
  end
  local size_mib = math.min(CACHE_MIB, limit_bytes >> 20)
  return size_mib == CACHE_MIB and (size_mib >> 10) .. "GiB" or size_mib .. "MiB", limit_bytes
end

return hardware
