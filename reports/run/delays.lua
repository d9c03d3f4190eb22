-- Names the two delays that results record. They have the same shape, so all reports handle them with the same code.
--
-- `visible` has a sample for each write, and `lag` has one for each copy of a file.
local delays = {}

---@class run.Delay
---@field key "visible"|"lag" the prefix of its metrics and plots
---@field file string its CSV file
---@field name string
---@field sample string
---@field samples string
---@field done string says that a sample has ended
---@field never string says that a sample never ended
---@field columns string[] the columns of its CSV file that hold the start of a sample and its duration
---@field plots { stages: string, distribution: string } the file names of its plots

---@type run.Delay
delays.visible = {
  key = "visible", file = "visible.csv", name = "time until visible",
  sample = "write", samples = "writes",
  done = "visible", never = "never became visible", columns = { "acknowledged_s", "visible_s" },
  plots = { stages = "visible-stages", distribution = "visible" },
}

---@type run.Delay
delays.lag = {
  key = "lag", file = "lag.csv", name = "lag", sample = "copy", samples = "copies",
  done = "arrived", never = "never arrived", columns = { "committed_s", "lag_s" },
  plots = { stages = "stages", distribution = "distribution" },
}

return delays
