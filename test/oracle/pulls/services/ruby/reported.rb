# The middlewares of the releases that follow public bug reports: see ../README.md.
require "logger"
require "securerandom"
require "set"
require "active_support"
require "active_support/tagged_logging"

# Gives each request a logger that puts the request's ID before each line.
class RequestLogger
  #: (^(Hash[String, untyped]) -> Array[untyped]) -> void
  def initialize(app)
    @app = app
    @logger = Logger.new($stderr, level: :warn)
  end

  # Each new tagged logger stores its tags in the thread under a key of its own, and nothing removes that key.
  #: (Hash[String, untyped]) -> Array[untyped]
  def call(env)
    logger = ActiveSupport::TaggedLogging.new(@logger)
    logger.tagged(SecureRandom.uuid) { @app.call(env.merge("rack.logger" => logger)) }
  end
end

# Records the steps of one request.
class Trace
  #: () -> void
  def initialize
    @id = SecureRandom.uuid
    @steps = [] #: Array[Hash[Symbol, untyped]]
  end

  #: (String) -> void
  def step(name)
    @steps << { name: name, at: Time.now }
  end
end

# Gives each request a trace, and knows which traces are still in use.
class Tracing
  #: (^(Hash[String, untyped]) -> Array[untyped]) -> void
  def initialize(app)
    @app = app
    @in_use = Set.new #: Set[Integer]
  end

  #: (Hash[String, untyped]) -> Array[untyped]
  def call(env)
    trace = register(Trace.new)
    trace.step("received #{env["PATH_INFO"]}")
    @app.call(env).tap { |reply| trace.step("answered #{reply[0]}") }
  end

  private

  # The finalizer's block can see the variable trace, so the trace is never collected and the block never runs.
  #: (Trace) -> Trace
  def register(trace)
    @in_use << trace.object_id
    ObjectSpace.define_finalizer(trace, proc { |key| @in_use.delete(key) })
    trace
  end
end
