-- Draws delays by percentile, on an axis that gives each further 9 the same width.
local percentiles = {}

---@alias percentiles.Curve { name: string, colour: string, dash: integer, count: number, points: run.Curve }

local SHORTEST_S = 1e-4 -- A logarithmic axis shows shorter delays here.

--- Sets the variables of plots/delay_axis.gp. Returns a function that places a delay, with "never" above all others.
---@param script gnuplot.Script
---@param values_s number[]
---@param is_linear boolean
---@return fun(seconds: number): number
function percentiles.delay_axis(script, values_s, is_linear)
  local low_s, high_s, has_never = 1e9, SHORTEST_S, false
  for _, seconds in ipairs(values_s) do
    has_never = has_never or seconds == math.huge
    if seconds < math.huge then
      low_s, high_s = math.min(low_s, seconds), math.max(high_s, seconds)
    end
  end
  low_s, is_linear = math.max(low_s, SHORTEST_S), is_linear or high_s < 100 * low_s
  local never_s = is_linear and 1.2 * high_s or high_s * (high_s / low_s) ^ 0.2
  script:line("low_s = %.6e\nhigh_s = %.6e\nnever_s = %.6e\nis_linear = %d", low_s, high_s,
    has_never and never_s or 0, is_linear and 1 or 0)
  return function(seconds) return math.min(math.max(seconds, is_linear and 0 or low_s), never_s) end
end

--- A curve ends at its last sample. If some samples never ended, it rises to "never" at their percentile.
---@param script gnuplot.Script
---@param name string
---@param curves percentiles.Curve[]
---@param variants gnuplot.Variant[]
function percentiles.draw(script, name, curves, variants)
  local values_s, nines_max = {}, 3
  for _, curve in ipairs(curves) do
    local points = curve.points
    if not points[1] or points[#points][2] < 100 then points[#points + 1] = { math.huge, 100 } end
    for _, point in ipairs(points) do values_s[#values_s + 1] = point[1] end
  end
  local place = percentiles.delay_axis(script, values_s, false)
  script:line("$curves << EOD")
  for _, curve in ipairs(curves) do
    script:line("0 %.6g", place(curve.points[1][1]))
    for _, point in ipairs(curve.points) do
      local nines = -math.log(math.max(1 - point[2] / 100, 0.5 / math.max(curve.count, 1)), 10)
      nines_max = math.max(nines_max, nines)
      script:line("%.5g %.6g", nines, place(point[1]))
    end
    script:line("\n")
  end
  script:line("EOD\nnines_max = %.5g", nines_max)
  script:columns("curve", curves, { "name", "colour", "dash" })
  for _, variant in ipairs(variants) do
    local rows = variant.is_narrow and #curves or (#curves + 1) // 2
    script:line("legend_rows = %d", rows)
    script:draw("percentiles", name, variant, (21 + 1.7 * rows) * variant.font)
  end
end

return percentiles
