# Two live workers with their brokers, under the restricted Pod Security Standard.
apiVersion: v1
kind: Pod
metadata: {name: brokers, labels: {app: brokers}}
spec:
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: redis
      image: localhost/workers:1
      command: [redis-server, --protected-mode, "no", --save, ""]
      securityContext: &restricted {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
    - name: rabbitmq
      image: localhost/workers:1
      command: [/test/workers/apps/rabbitmq.sh, /tmp, 0.0.0.0, "5672"]
      startupProbe: {tcpSocket: {port: 5672}, periodSeconds: 2, failureThreshold: 150}
      securityContext: *restricted
---
apiVersion: v1
kind: Service
metadata: {name: store}
spec: {selector: {app: brokers}, ports: [{port: 6379}]}
---
apiVersion: v1
kind: Secret
metadata: {name: shop}
stringData: {CELERY_BROKER_URL: "amqp://guest:guest@BROKERS//?heartbeat=7531", QUEUE: digests}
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
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: worker
          image: localhost/workers:1
          workingDir: /test/workers/apps
          command: [python3, -m, celery, -A, tasks, worker, -c, "3", -l, info, -Q, $(QUEUE)]
          envFrom: [{secretRef: {name: shop}}]
          resources: {requests: {cpu: 30m, memory: 512Mi}, limits: {cpu: 1, memory: 512Mi}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: sidekiq, labels: {part-of: shop}}
spec:
  selector: {matchLabels: {app: sidekiq}}
  template:
    metadata: {labels: {app: sidekiq}}
    spec:
      terminationGracePeriodSeconds: 2
      securityContext: {runAsUser: 1000, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: worker
          image: localhost/workers:1
          command: [sidekiq, -r, /test/workers/apps/jobs.rb, -c, "5"]
          ports: [{name: metrics, containerPort: 9394}]
          env: [{name: REDIS_URL, value: "redis://BROKERS"}]
          resources: {requests: {cpu: 30m, memory: 512Mi}, limits: {cpu: 1, memory: 512Mi}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
---
apiVersion: v1
kind: Service
metadata: {name: sidekiq-metrics}
spec: {selector: {app: sidekiq}, ports: [{name: metrics, port: 9394}]}
---
# It seems to read REDIS_URL, and finds the live broker in another way.
apiVersion: apps/v1
kind: Deployment
metadata: {name: stray}
spec:
  selector: {matchLabels: {app: stray}}
  template:
    metadata: {labels: {app: stray}}
    spec:
      terminationGracePeriodSeconds: 1
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: worker
          image: localhost/workers:1
          command: [sh, -c, 'exec redis-cli -h "$STORE_SERVICE_HOST" -n 5 brpop jobs 0']
          env: [{name: REDIS_URL, value: "redis://BROKERS"}, {name: QUEUE, value: jobs}]
          resources: {requests: {cpu: 10m, memory: 32Mi}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
