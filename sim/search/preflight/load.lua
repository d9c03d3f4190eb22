-- The data, the ingest rate and the hardware under which `replisim check` runs its operations.

---@class preflight.Load
---@field data_bytes integer what every writer and reader holds when an operation begins
---@field file_bytes integer the size of each of those files
---@field file_count integer
---@field ingest_every_s number the time between two new files in the whole cluster
---@field ingest_bytes integer the size of a new file
---@field disk_bytes_per_s integer
---@field network_bytes_per_s integer
---@field has_merges boolean the manifests have a compactor
---@field defaults {data: boolean, file_size: boolean, ingest: boolean, disk: boolean, network: boolean} true if not given

local load = {}

return load
