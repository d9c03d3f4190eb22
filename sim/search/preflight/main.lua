-- Runs `replisim check`: imports the manifests, runs the operations, searches for fixes and returns the outputs.

---@class preflight.Limit
---@field amount number in seconds, bytes or files
---@field text string as the user wrote it

---@class preflight.Context
---@field model preflight.Model
---@field target? preflight.Model the manifests of --to
---@field load preflight.Load
---@field limits table<string, preflight.Limit> the values of --at-most by measure, without defaults
---@field seeds integer[] in ascending order
---@field only? string[] the names of --only
---@field out? string the directory of --out, without a trailing slash

local main = {}

return main
