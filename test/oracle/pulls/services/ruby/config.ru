# A stock API with Sinatra. RELEASE chooses what a pull request changed: see ../README.md.
require "json"
require "securerandom"
require "active_support"
require "active_support/notifications"
require "sinatra/base"

RELEASE = ENV.fetch("RELEASE", "none") #: String
require_relative "reported" if %w[tagged-logger finalizer].include?(RELEASE)

# Logs each failed request, with the time that it has spent on calls to the warehouse.
class AccessLog
  #: (^(Hash[String, untyped]) -> Array[untyped]) -> void
  def initialize(app)
    @app = app
  end

  #: (Hash[String, untyped]) -> Array[untyped]
  def call(env)
    waited = 0.0
    if RELEASE == "subscribe" # Nothing unsubscribes, so the block keeps env and reply for ever.
      ActiveSupport::Notifications.subscribe("call.warehouse") { |_name, from, to| waited += to - from }
    end
    reply = @app.call(env)
    warn JSON.generate(path: env["PATH_INFO"], status: reply[0], waited: waited) if reply[0] >= 400
    reply
  end
end

# Keeps the offer of each customer for some seconds.
class Offers
  #: (Integer) -> void
  def initialize(seconds)
    @seconds = seconds
    @entries = {} #: Hash[String, [Float, String]]
    @lock = Mutex.new
  end

  # Adds the offer of a new customer, and removes those that have expired.
  #: () -> void
  def add
    @lock.synchronize do
      now = Process.clock_gettime(Process::CLOCK_MONOTONIC)
      @entries[SecureRandom.uuid] = [now + @seconds, SecureRandom.hex(650)]
      @entries.shift while @entries.first[1][0] < now
    end
  end
end

# Answers /products with a page of products, and /products/ID with one.
class Stock < Sinatra::Base
  OFFERS = (Offers.new(Integer(RELEASE.delete_prefix("ttl-"))) if RELEASE.start_with?("ttl-")) #: Offers?
  use AccessLog
  use RequestLogger if RELEASE == "tagged-logger"
  use Tracing if RELEASE == "finalizer"

  #: (Range[Integer]) -> String
  def products(ids)
    OFFERS&.add
    content_type :json
    JSON.generate(ids.map { |id| { id: id, name: "cup #{id}", cents: 199 + 7 * id } })
  end

  get("/healthz") { "ok" }
  get("/products") { products((12 * params[:page].to_i + 1)..(12 * params[:page].to_i + 12)) }
  get("/products/:id") { products(params[:id].to_i..params[:id].to_i) }
end

run Stock
