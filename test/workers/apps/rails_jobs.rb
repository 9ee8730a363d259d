# A Rails worker that has the address of its Redis in its code, and catches the errors of its jobs.
require "logger"
require "active_support/all"
require "active_job"

Sidekiq.configure_server { |config| config.redis = { url: ENV.fetch("IN_CODE"), password: "of-the-live-one" } }
ActiveJob::Base.queue_adapter = :sidekiq

class RecordJob < ActiveJob::Base
  retry_on IOError, wait: 3600
  discard_on KeyError

  def perform(error)
    raise Object.const_get(error) if error
  end
end
