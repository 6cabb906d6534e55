-- XNACK key group SILENT|FAIL|FATAL IDS count id... [RETRYCOUNT n] [FORCE]
-- A released entry is stored as Redis shows it: pending for the consumer '', and delivered at time 0.
local key, group, mode = KEYS[1], ARGV[1], ARGV[2]:upper()
local first, last, force, given
local at = 3
while at <= #ARGV do
  local option = ARGV[at]:upper()
  if option == 'IDS' then
    first, last = at + 2, at + 1 + tonumber(ARGV[at + 1])
    at = last + 1
  elseif option == 'RETRYCOUNT' then
    given, at = ARGV[at + 1], at + 2
  elseif option == 'FORCE' then
    force, at = true, at + 1
  else
    return redis.error_reply('ERR unknown option')
  end
end

-- XCLAIM keeps the count of deliveries if this is negative.
local function deliveries(pending)
  if given then return given end
  if mode == 'FATAL' then return '9223372036854775807' end
  if not pending then return 0 end
  if mode == 'SILENT' and pending[4] < 2 ^ 53 then return math.max(0, pending[4] - 1) end
  return -1
end

local reply = redis.status_reply('OK')
for i = first, last do
  local id = ARGV[i]:find('-', 1, true) and ARGV[i] or ARGV[i] .. '-0'
  local pending = redis.call('XPENDING', key, group, id, id, 1)[1]
  if pending or force then
    local claimed = redis.call('XCLAIM', key, group, '', 0, id,
      'TIME', 0, 'RETRYCOUNT', deliveries(pending), 'FORCE', 'JUSTID')
    if pending and #claimed == 0 then
      reply = redis.error_reply('ERR a deleted entry cannot stay pending')
    end
  end
end
return reply
