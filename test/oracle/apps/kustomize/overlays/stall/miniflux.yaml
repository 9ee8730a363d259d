apiVersion: v1
kind: Service
metadata:
  name: miniflux
spec:
  selector: {app: miniflux}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: miniflux
spec:
  selector:
    matchLabels: {app: miniflux}
  template:
    metadata:
      labels: {app: miniflux}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: miniflux
          image: localhost/app-miniflux:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /liveness, port: http}
            timeoutSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {cpu: "1", memory: 1Gi}
          envFrom:
            - secretRef: {name: mediawiki} # it names the one user of PostgreSQL
