apiVersion: v1
kind: Service
metadata:
  name: cranes
spec:
  selector: {app: cranes}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cranes
spec:
  selector:
    matchLabels: {app: cranes}
  template:
    metadata:
      labels: {app: cranes}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: cranes
          image: localhost/app-cranes:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            tcpSocket: {port: http}
            timeoutSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {cpu: "1", memory: 1Gi}
