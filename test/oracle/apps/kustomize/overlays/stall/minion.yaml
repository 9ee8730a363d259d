apiVersion: v1
kind: Service
metadata:
  name: minion
spec:
  selector: {app: minion}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: minion
spec:
  selector:
    matchLabels: {app: minion}
  template:
    metadata:
      labels: {app: minion}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: minion
          image: localhost/app-minion:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            tcpSocket: {port: http}
            timeoutSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {cpu: "1", memory: 1Gi}
          envFrom:
            - secretRef: {name: mediawiki} # it names the one user of PostgreSQL
