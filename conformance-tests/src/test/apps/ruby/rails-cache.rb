# Rails' redis_cache_store. It swallows some errors, so every value is read back.
require_relative "common"
require "active_support"
require "active_support/core_ext"
require "active_support/cache"

cache = ActiveSupport::Cache.lookup_store(:redis_cache_store, url: URL + "/0",
  error_handler: ->(method:, returning:, exception:) { FAULTS << "#{method}: #{exception.message}" })
rows = (0...50).to_h { |n| ["product/#{n}", n] }

step "single keys" do
  same "fetch", [cache.fetch("page", expires_in: 60) { "a" }, cache.fetch("page") { "b" }], %w[a a]
  same "unless_exist", cache.write("page", "c", unless_exist: true), false
  same "increment", 3.times.map { cache.increment("hits", 1, expires_in: 60) }, [1, 2, 3]
end
step "several keys" do
  cache.write_multi(rows)
  same "read_multi", cache.read_multi(*rows.keys), rows
  same "fetch_multi", cache.fetch_multi("product/1", "x", "y", expires_in: 60) { |k| k }.values, [1, "x", "y"]
  same "delete_multi", cache.delete_multi(%w[x y]), 2
end
step "delete_matched and clear" do
  cache.delete_matched("product/*")
  same "left", cache.read_multi(*rows.keys), {}
  cache.clear
  same "cleared", cache.read("page"), nil
end
finish
