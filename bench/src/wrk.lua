-- Arguments: the upper limit of the numbers, and the step between them.
-- All requests are built in advance, so that each costs a single table lookup.
local requests = {}
local threads = 0

function setup(thread)
  thread:set("seed", threads)
  threads = threads + 1
end

function init(args)
  math.randomseed(seed + 1)
  local count, step = tonumber(args[1]), tonumber(args[2])
  for number = 0, count - 1, step do
    local path = string.format("%s%07d", wrk.path, number)
    requests[#requests + 1] = wrk.format("GET", path)
  end
end

function request()
  return requests[math.random(#requests)]
end

function done(summary, latency, _)
  local e = summary.errors
  local errors = e.connect + e.read + e.write + e.status + e.timeout
  io.write(string.format("RESULT %d %d %d %d\n", summary.requests, summary.bytes, summary.duration, errors))
end
