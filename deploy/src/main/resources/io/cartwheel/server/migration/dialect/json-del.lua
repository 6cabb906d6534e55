-- JSON.DEL key path, as before Redis 8: a document that loses its last member or element stays.
-- Returns 1 if it has kept such a document.
local key = KEYS[1]
local kind = redis.call('JSON.TYPE', key)
local expiry = redis.call('PEXPIRETIME', key)
if redis.call('JSON.DEL', key, ARGV[1]) == 0 or redis.call('EXISTS', key) == 1 then
  return 0
end
redis.call('JSON.SET', key, '$', kind == 'array' and '[]' or '{}')
if expiry < 0 then
  redis.call('PERSIST', key)
else
  redis.call('PEXPIREAT', key, string.format('%.0f', expiry))
end
return 1
