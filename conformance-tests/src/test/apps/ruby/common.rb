# What the Ruby scenarios share.
$stdout.sync = true
URL = ENV.fetch("REDIS_URL")
FAULTS = []

def same(what, got, wanted)
  raise "#{what}: got #{got.inspect[0, 120]}, wanted #{wanted.inspect[0, 80]}" unless got == wanted
end

def wait_for(what, seconds = 60)
  finish = Time.now + seconds
  until yield
    raise "#{what}: not within #{seconds} s" if Time.now > finish
    sleep 0.2
  end
end

def step(name)
  yield
  puts "step ok: #{name}"
rescue => e
  FAULTS << "#{name}: #{e.message.lines.first.strip}"
  puts "step failed: #{FAULTS.last}", e.backtrace.first(12)
end

def finish
  puts FAULTS.empty? ? "SCENARIO OK" : "CAUSE: #{FAULTS.join(" | ")}"
  exit!(FAULTS.empty?)
end
