#!/bin/sh
# Real nodes behind the proxy carry the load that `capacity` predicts, and have the predicted median lag at 60 % of it.
# usage: test_capacity_live.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"

cat >real.lua <<'LUA'
return { name = "real", closing = "short", cluster = { writers = 1, readers = 1 },
  params = { link = "", latency = "", file_size = "", files = 1, every = 0.5 },
  network = function(p) return { bandwidth = p.link, latency = p.latency, window = "4MiB" } end,
  run = function(c)
    for _ = 1, c.params.files do
      c:go(function() c:flush{ bytes = c.params.file_size } end)
      c:sleep(c.params.every)
    end
    c:settle("2m")
  end }
LUA

python3 - "$program" <<'PYTHON' || fail "real nodes differ from the prediction by over 20 %"
import csv, json, subprocess, sys

def run(*words, **params):
    settings = [word for key, value in params.items() for word in ("--set", f"{key}={value}")]
    return json.loads(subprocess.run([sys.argv[1], "run", "--json", *words, *settings], stdout=subprocess.PIPE, check=True).stdout)

def run_real(rate, **params):
    return run("real.lua", "--live", "replisim", "--out", "real", files=round(12 * rate), every=f"{1 / rate:.6f}", **params)

errors = []
for title, too_much, params in [
        ("thin link", 4, dict(link="4MB/s", latency="1ms", file_size="2MiB")),
        ("long link", 8, dict(link="1Gbit/s", latency="150ms", file_size="6MiB")),
        ("small files", 60, dict(link="1Gbit/s", latency="25ms", file_size="4KiB"))]:
    limit = too_much * run("capacity", readers=1, rate=f"{too_much}/s", **params)["load"][0]["carried"]
    lag = run("capacity", readers=1, rate=f"{0.6 * limit:.3f}/s", **params)["lag_seconds"]["p50"]
    run_real(1.5 * limit, **params)
    with open("real/lag.csv") as file:
        arrivals = sorted(float(row["committed_s"]) + float(row["lag_s"]) for row in csv.DictReader(file))[4:-4]
    real_limit = (len(arrivals) - 1) / (arrivals[-1] - arrivals[0])
    real_lag = run_real(0.6 * limit, **params)["lag_seconds"]["p50"]
    print(f"{title}: limit {limit:.2f} files/s, real {real_limit:.2f}; median lag {lag:.3f} s, real {real_lag:.3f}", flush=True)
    errors += [abs(limit / real_limit - 1), abs(lag / real_lag - 1)]
sys.exit(max(errors) > 0.2)
PYTHON
finish
