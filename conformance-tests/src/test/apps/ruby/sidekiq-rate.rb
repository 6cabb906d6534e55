# Sidekiq for deploy/bin/bench; QueueWorkers.java describes the arguments, input and output.
# The server loads this file, too.
require "sidekiq"
Redis.silence_deprecations = true
Sidekiq.logger.level = Logger::WARN
$stdout.sync = true

class Link
  include Sidekiq::Worker
  sidekiq_options retry: false

  def perform(queue, deadline, length, payload)
    return $stdout.write("chain #{length}\n") if Time.now.to_f * 1000 >= deadline
    Link.set(queue: queue).perform_async(queue, deadline, length + 1, payload)
  end
end

if $0 == __FILE__
  port, queue, concurrency = ARGV
  ENV["REDIS_URL"] = "redis://127.0.0.1:#{port}"
  spawn("sidekiq", "-r", File.expand_path(__FILE__), "-e", "production", "-q", queue, "-c", concurrency, in: File::NULL)
  $stdin.each_line { |deadline| Link.set(queue: queue).perform_async(queue, Integer(deadline), 1, "x" * 200) }
end
