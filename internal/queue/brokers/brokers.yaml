# brokers.go says what each key means.
queues:
  redis-list:
    server: &redis
      scheme: redis
      ports: ["6379", "6379", "26379"]
      words: redis|valkey
      schemes: redis|valkey|sentinel
      takes_url: true
      stores: true
      crowded: Redis does not tell who reads which key, so give the test a database without other workers, such as redis://HOST/9
      user: "999"
      container: |-
        image: redis:7
        # It saves nothing: after a failed save, Redis refuses all writes.
        command: [redis-server, --save, "", --protected-mode, "no"]
    trigger: {type: redis, address: address, queue: listName, threshold: listLength}

  redis-stream:
    server: *redis
    grouped: true
    acknowledged: the worker acknowledges it
    trigger: {type: redis-streams, address: address, queue: stream, threshold: lagCount, fixed: {activationLagCount: "0"}}

  rabbitmq:
    server:
      scheme: amqp
      ports: ["5672", "5671"]
      words: amqp|rabbit(mq)?|rmq
      schemes: amqp|rabbitmq
      takes_url: true
      binds: true
      crowded: stop the others, or choose another name; if one replica opens several consumers, set traffic.queue.consumers
      user: "999"
      login: guest
      container: "image: rabbitmq:3-management"
    acknowledged: the management API has counted as many acknowledgements; it counts seconds late, and not by message
    trigger: {type: rabbitmq, address: host, queue: queueName, threshold: value, fixed: {mode: QueueLength}}

  kafka:
    server:
      scheme: kafka
      ports: ["9092", "9093"]
      words: kafka|redpanda|bootstrap.?(servers?|brokers?)
      schemes: kafka|plaintext|sasl_ssl
      crowded: stop the others, or choose another name
      user: "1000"
      container: |-
        image: apache/kafka:3.9.0
        env: [{name: KAFKA_HEAP_OPTS, value: -Xmx512m}, {name: LOG_DIR, value: /tmp/logs}]
        # The image's own script would take the variables of a Service named kafka for its whole configuration.
        command:
          - sh
          - -ec
          - |
            cat >/tmp/kafka.properties <<END
            num.partitions=@PARTITIONS@
            node.id=1
            process.roles=broker,controller
            listeners=PLAINTEXT://:9092,CONTROLLER://127.0.0.1:19093
            advertised.listeners=PLAINTEXT://127.0.0.1:9092
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@127.0.0.1:19093
            offsets.topic.replication.factor=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            log.dirs=/tmp/data
            END
            /opt/kafka/bin/kafka-storage.sh format -t cGxpbXNvbGwtdGVzdC0wMQ -c /tmp/kafka.properties
            exec /opt/kafka/bin/kafka-server-start.sh /tmp/kafka.properties
    grouped: true
    partitioned: true
    acknowledged: the group commits its offset
    commit: 5s
    trigger: {type: kafka, address: bootstrapServers, queue: topic, threshold: lagThreshold}

frameworks:
  celery:
    queue_flags: [-Q, --queues]
    default_queue: celery
    variable: CELERY_BROKER_URL
    overrides: [CELERY_BROKER_READ_URL, CELERY_BROKER_WRITE_URL]
  sidekiq:
    queue_flags: [-q, --queue]
    default_queue: default
    variable: REDIS_URL
    overrides: [PLIMSOLL_REDIS_URL] # the hook reads it
