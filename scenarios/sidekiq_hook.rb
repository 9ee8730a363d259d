# Active Job catches the errors that it retries or discards, so Sidekiq sees a success.
module Sidekiq
  class Processor
    prepend(Module.new do
      def dispatch(job, *)
        Thread.current.thread_variable_set(:plimsoll_jid, job["jid"])
        super
      end
    end)
  end

  class Launcher
    prepend(Module.new do
      def run(*, **)
        if defined?(::ActiveSupport::Notifications)
          ::ActiveSupport::Notifications.subscribe(/\A(enqueue_retry|retry_stopped|discard)\.active_job\z/) do |name, *, event|
            jid = Thread.current.thread_variable_get(:plimsoll_jid)
            Sidekiq.redis { |redis| redis.publish("plimsoll:sidekiq", "#{jid} #{name} #{event[:error].inspect}") }
          end
        end
        super
      end
    end)
  end
end
# Sidekiq connects to PLIMSOLL_REDIS_URL, whatever the application's code and credentials say.
if ENV["PLIMSOLL_REDIS_URL"]
  TracePoint.trace(:end) do |trace|
    next unless defined?(Sidekiq::RedisConnection) && Sidekiq::RedisConnection.respond_to?(:create)

    trace.disable
    Sidekiq::RedisConnection.singleton_class.prepend(Module.new do
      def create(options = {})
        super(options.to_h.transform_keys(&:to_sym).slice(:size, :pool_timeout, :logger).merge(url: ENV["PLIMSOLL_REDIS_URL"]))
      end
    end)
  end
end
