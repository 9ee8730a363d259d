apiVersion: v1
kind: Service
metadata:
  name: lighttpd
spec:
  selector: {app: lighttpd}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: lighttpd
spec:
  selector:
    matchLabels: {app: lighttpd}
  template:
    metadata:
      labels: {app: lighttpd}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: lighttpd
          image: localhost/app-lighttpd:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            tcpSocket: {port: http}
            timeoutSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {cpu: "1", memory: 2Gi}
