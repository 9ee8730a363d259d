# Two live workers with their brokers.
apiVersion: v1
kind: Pod
metadata: {name: brokers, labels: {app: brokers}}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - {name: redis, image: localhost/workers:1, command: [redis-server, --protected-mode, "no", --save, ""]}
    - name: rabbitmq
      image: localhost/workers:1
      command: [/test/workers/apps/rabbitmq.sh, /tmp, 0.0.0.0, "5672"]
      startupProbe: {tcpSocket: {port: 5672}, periodSeconds: 2, failureThreshold: 90}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: celery}
spec:
  selector: {matchLabels: {app: celery}}
  template:
    metadata: {labels: {app: celery}}
    spec:
      terminationGracePeriodSeconds: 2
      containers:
        - name: worker
          image: localhost/workers:1
          workingDir: /test/workers/apps
          command: [python3, -m, celery, -A, tasks, worker, -c, "3", -l, info, -Q, $(QUEUE)]
          env: [{name: CELERY_BROKER_URL, value: "amqp://BROKERS"}, {name: QUEUE, value: digests}]
          resources: {requests: {cpu: 30m, memory: 512Mi}, limits: {cpu: 1, memory: 512Mi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: sidekiq}
spec:
  selector: {matchLabels: {app: sidekiq}}
  template:
    metadata: {labels: {app: sidekiq}}
    spec:
      terminationGracePeriodSeconds: 2
      containers:
        - name: worker
          image: localhost/workers:1
          command: [sidekiq, -r, /test/workers/apps/jobs.rb, -c, "5"]
          env: [{name: REDIS_URL, value: "redis://BROKERS"}]
          resources: {requests: {cpu: 30m, memory: 512Mi}, limits: {cpu: 1, memory: 512Mi}}
