-- Two nodes' clocks are still equally far ahead when the scenario ends. The final checks must not set them back: the
-- nodes would then refuse every request for minutes, because they may already have dropped the nonces of that period.
return {
  name = "clocks-left",
  about = "Clocks that the story leaves wrong agree again in the closing, and none is set back for it.",
  params = { ahead = "20m", behind = "-2h" },
  cluster = { writers = 1, readers = 4 },
  run = function(c)
    for _, id in ipairs{ "reader-1", "reader-2" } do c:node(id):clock{ jump = c.params.ahead } end
    c:node("reader-3"):clock{ jump = c.params.behind, drift_ppm = 300 }
    for _ = 1, 6 do
      c:flush{ files = 1 }
      c:sleep("1m")
    end
    c:node("reader-4"):clock{ skew = "-9m" }
    c:flush{ files = 1 }
  end,
}
