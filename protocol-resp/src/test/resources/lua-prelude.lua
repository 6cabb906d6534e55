-- Lua's collector forgets removed keys, which could change where later keys are placed.
collectgarbage('stop')
math.randomseed(7)
local out, calls, steps = {}, {}, 0
-- Passes values through, so that they are no constants.
local function I(...) return ... end
-- A scalar as it is, anything else as its type: addresses differ between servers.
local function K(v)
  local t = type(v)
  if t == 'table' or t == 'function' or t == 'thread' then return t end
  return v
end
local function show(v, depth)
  if type(v) == 'string' then return "'" .. v .. "'" end
  if type(v) == 'number' then return string.format('%.17g', v) end
  if type(v) ~= 'table' or depth == 0 then return tostring(K(v)) end
  local parts = {'#' .. #v}
  for key, value in next, v do
    if #parts > 24 then break end
    parts[#parts + 1] = show(key, 0) .. '=' .. show(value, depth - 1)
  end
  return '{' .. table.concat(parts, ' ') .. '}'
end
-- Logs values and passes them through.
local function L(...)
  if #out < 150 then
    local parts = {...}
    for i = 1, select('#', ...) do parts[i] = show(parts[i], #out < 60 and 2 or 1) end
    out[#out + 1] = table.concat(parts, ', ')
  end
  return ...
end
-- These two end recursions and loops.
local function F(id) calls[id] = (calls[id] or 0) + 1 return calls[id] > 8 end
local function W() steps = steps + 1 return steps > 120 end
-- Keeps strings short.
local function C(s) return type(s) == 'string' and s:sub(1, 60) or s end
-- Keeps NaN and infinities out of further arithmetic, where the sign of NaN is not defined.
local function N(x) if type(x) == 'number' and x - x ~= 0 then return 0.5 end return x end
local number0, string0, any0, list0, table0 = 3, 'a-b c', nil, {3, 1, 2}, {x = 1, 'one'}
local function function0(...) return ... end
local object0 = setmetatable({}, {__index = table0, __call = function0, __concat = type})
local thread0 = coroutine.create(function(...) while true do coroutine.yield(...) end end)
