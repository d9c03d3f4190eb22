-- Plans the operations of `replisim check`. Each one is a self-contained scenario.
local operations = {}

---@class preflight.Limits in seconds
---@field incomplete number
---@field no_reader number
---@field no_leader number

---@class preflight.Operation
---@field name string such as "rolling-restart"; the name of the scenario, and the value for --only
---@field title string such as "rolling restart"
---@field is_planned boolean an operator chose to do it, so it may lose no file
---@field limits preflight.Limits the limits that apply; an excused measure is absent
---@field text? string the scenario; absent if the operation is skipped
---@field skipped? string why the operation does not apply to these manifests

--- The names of all operations, in the order of the table. "upgrade" needs --to.
operations.NAMES = {
  "rolling-restart", "pod-crash", "node-drain", "node-loss", "partition", "scale", "delete-all", "upgrade",
}

--- Returns the operations that `context.only` selects. Run those that have a `text`, and judge all of them.
---@param context table a preflight.Context
---@return preflight.Operation[]
function operations.plan(context)
  return context and {}
end

return operations
