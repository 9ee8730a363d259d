# kubectl patch scaledobject web --type merge --patch-file patch.yaml
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: web
spec:
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleDown:
          policies:
          - periodSeconds: 15
            type: Percent
            value: 100
          selectPolicy: Max
          stabilizationWindowSeconds: 600
          tolerance: 50m
        scaleUp:
          policies:
          - periodSeconds: 15
            type: Pods
            value: 4
          - periodSeconds: 15
            type: Percent
            value: 100
          selectPolicy: Max
          stabilizationWindowSeconds: 0
  maxReplicaCount: 30
  triggers:
  - authenticationRef:
      name: reader
    metadata:
      query: sum(rate(http_requests_total{app="web"}[1m]))
      serverAddress: http://prometheus:9090
      threshold: "85"
    type: prometheus
  - metadata:
      topic: orders
    type: kafka
  - metadata:
      host: amqp://shop:hunter2hunter2@rabbit:5672/
    type: rabbitmq
  - authenticationRef:
      name: reader
    metadata:
      query: (sum(sum(rate(http_requests_total{app="web"}[1m]))) + max_over_time(sum(sum(rate(http_requests_total{app="web"}[1m])))[275s:15s]
        offset 86125s) - last_over_time(sum(sum(rate(http_requests_total{app="web"}[1m])))[60s:15s]
        offset 86400s) > 0) or vector(0)
      serverAddress: http://prometheus:9090
      threshold: "98"
    name: plimsoll-same-time-of-day
    type: prometheus
