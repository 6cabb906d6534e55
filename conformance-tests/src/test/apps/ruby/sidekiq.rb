# Sidekiq: a server on two queues; retries, scheduled jobs, the dead set, the statistics of its web page.
# Only its intervals are shortened. The server loads this file, too.
require_relative "common"
require "sidekiq"
require "sidekiq/api"
Redis.silence_deprecations = true

options = {url: URL}
Sidekiq.configure_client { |c| c.redis = options }
Sidekiq.configure_server do |c|
  c.redis = options
  c.options[:poll_interval_average] = 0.5
end

class Square
  include Sidekiq::Worker
  sidekiq_retry_in { 1 }
  def perform(n)
    raise "first attempt" if n % 10 == 0 && Sidekiq.redis { |r| r.incr("tries:#{n}") } == 1
    Sidekiq.redis { |r| r.hset("results", n, n * n) }
  end
end

class Broken
  include Sidekiq::Worker
  sidekiq_options queue: "low", retry: 0
  def perform = raise("always")
end

if $0 == __FILE__
  server = nil
  step "jobs" do
    40.times { |n| n % 7 == 0 ? Square.perform_in(1, n) : Square.perform_async(n) }
    Sidekiq::Client.push_bulk("class" => Square, "args" => (40...50).map { |n| [n] })
    Broken.perform_async
    server = spawn("sidekiq", "-r", File.expand_path(__FILE__), "-q", "default", "-q", "low")
    wait_for("all results") { Sidekiq.redis { |r| r.hlen("results") } == 50 }
    same "results", Sidekiq.redis { |r| r.hgetall("results") }, (0...50).to_h { |n| [n.to_s, (n * n).to_s] }
    same "dead jobs", Sidekiq::DeadSet.new.size, 1
  end
  step("heartbeat") { wait_for("the server in the list of processes") { Sidekiq::ProcessSet.new.count == 1 } }
  step "statistics" do
    Process.kill("TERM", server)
    Process.wait(server)
    stats = Sidekiq::Stats.new
    same "statistics", [stats.processed, stats.failed, stats.enqueued, stats.retry_size], [56, 6, 0, 0]
  end
  step "administration" do
    Sidekiq::DeadSet.new.retry_all
    same "retried by hand", Sidekiq::Queue.new("low").size, 1
    Sidekiq::Queue.new("low").clear
  end
  step "dashboard" do
    shown = %w[redis_version uptime_in_days connected_clients used_memory_human used_memory_peak_human]
    same "fields that INFO lacks", shown - Sidekiq.redis_info.keys, []
  end
  finish
end
