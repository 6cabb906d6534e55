-- ZUNIONSTORE and ZINTERSTORE with AGGREGATE COUNT: a score is the sum of the weights of the inputs with that member.
-- KEYS are the destination and the inputs. ARGV is in how many inputs a member must be, and then any weights.
local inputs = {}
for i = 2, #KEYS do
  local isSet = redis.call('TYPE', KEYS[i]).ok == 'set'
  local members = isSet and redis.call('SMEMBERS', KEYS[i]) or redis.call('ZRANGE', KEYS[i], 0, -1)
  inputs[i - 1] = {index = i, members = members, weight = tonumber(ARGV[i] or 1)}
end
-- Redis adds the smallest input first, and the order decides how sums are rounded.
table.sort(inputs, function(a, b)
  return #a.members < #b.members or (#a.members == #b.members and a.index < b.index)
end)

local scores, counts = {}, {}
for _, input in ipairs(inputs) do
  for _, member in ipairs(input.members) do
    local sum = (scores[member] or 0) + input.weight
    scores[member] = sum == sum and sum or 0 -- Opposite infinities add up to 0.
    counts[member] = (counts[member] or 0) + 1
  end
end

redis.call('DEL', KEYS[1])
local words = {}
local function flush()
  if #words > 0 then redis.call('ZADD', KEYS[1], unpack(words)) end
  words = {}
end
for member, score in pairs(scores) do
  if counts[member] >= tonumber(ARGV[1]) then
    words[#words + 1] = string.format('%.17g', score)
    words[#words + 1] = member
    if #words >= 2000 then flush() end
  end
end
flush()
