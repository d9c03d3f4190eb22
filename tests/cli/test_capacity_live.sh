#!/bin/sh
# Real nodes behind the proxy carry the load that `capacity` predicts, and have the predicted median lag at 60 % of it.
# usage: test_capacity_live.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"

cat >real.lua <<'LUA'
return { name = "real", closing = "short",
  cluster = function(p) return { writers = p.every == 0 and 2 or 1, readers = 1 } end,
  params = { link = "", latency = "", file_size = "", files = 1, every = 0.5 },
  network = function(p) return { bandwidth = p.link, latency = p.latency, window = "4MiB" } end,
  run = function(c)
    -- A driver may be unable to flush faster than the limit, so the limit is the rate at which a backlog drains.
    if c.params.every == 0 then
      c:node("reader-1"):kill()
      c:flush{ files = c.params.files, bytes = c.params.file_size }
      c:settle("2m")
      c:node("reader-1"):start()
      return c:settle("2m")
    end
    for _ = 1, c.params.files do
      c:go(function() c:flush{ bytes = c.params.file_size } end)
      c:sleep(c.params.every)
    end
    c:settle("2m")
  end }
LUA

python3 - "$program" <<'PYTHON' || fail "real nodes differ from the prediction by over 20 %"
import csv, json, statistics, subprocess, sys

def run(*words, **params):
    settings = [word for key, value in params.items() for word in ("--set", f"{key}={value}")]
    return json.loads(subprocess.run([sys.argv[1], "run", "--json", *words, *settings], stdout=subprocess.PIPE, check=True).stdout)

def run_real(**params):
    """Returns the times of the commit and of the arrival of each file."""
    run("real.lua", "--live", "replisim", "--out", "real", **params)
    with open("real/lag.csv") as file:
        return [(float(row["committed_s"]), float(row["from_s"]) + float(row["lag_s"]))
                for row in csv.DictReader(file) if row["node"] == "reader-1"]

def rate_of(times):
    """Four workers finish their files in groups, so the rate is measured over whole groups."""
    times = sorted(times)[4::4]
    return 4 * (len(times) - 1) / (times[-1] - times[0])

errors = []
for title, too_much, params in [
        ("thin link", 4, dict(link="4MB/s", latency="1ms", file_size="2MiB")),
        ("long link", 4, dict(link="1Gbit/s", latency="300ms", file_size="5MiB")),
        ("small files", 30, dict(link="1Gbit/s", latency="60ms", file_size="4KiB"))]:
    limit = too_much * run("capacity", readers=1, rate=f"{too_much}/s", **params)["load"][0]["carried"]
    lag = run("capacity", readers=1, rate=f"{0.6 * limit:.3f}/s", **params)["lag_seconds"]["p50"]
    real_limit = rate_of(arrived for _, arrived in run_real(files=round(12 * limit), every=0, **params))
    copies = run_real(files=round(10 * limit), every=f"{1 / (0.6 * limit):.6f}", **params)
    real_lag = statistics.median(arrived - committed for committed, arrived in copies)
    print(f"{title}: limit {limit:.2f} files/s, real {real_limit:.2f}; median lag {lag:.3f} s, real {real_lag:.3f} "
          f"at {rate_of(committed for committed, _ in copies):.2f} files/s", flush=True)
    errors += [abs(limit / real_limit - 1), abs(lag / real_lag - 1)]
sys.exit(max(errors) > 0.2)
PYTHON
finish
