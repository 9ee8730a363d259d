apiVersion: v1
kind: Service
metadata:
  name: datasette
spec:
  selector: {app: datasette}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: datasette
spec:
  selector:
    matchLabels: {app: datasette}
  template:
    metadata:
      labels: {app: datasette}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: datasette
          image: localhost/app-datasette:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /-/versions.json, port: http}
            timeoutSeconds: 5
