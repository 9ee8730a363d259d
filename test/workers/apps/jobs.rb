# A Sidekiq worker. Every 25th job is slow, so that jobs end in another order than they began.
require "digest/sha2" # loaded on first use, the class is not safe among threads

$stdout.sync = true
Redis.silence_deprecations = true if defined?(Redis.silence_deprecations)

class DigestJob
  include Sidekiq::Worker

  def perform(number, sent)
    raise "out of order" if ENV["FAIL"]

    logger.info("sent #{sent}")
    Digest::SHA256.hexdigest(sent * 10_000)
    sleep(number % 25 == 0 ? 0.3 : 0.02)
  end
end
