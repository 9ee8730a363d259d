apiVersion: v1
kind: Service
metadata:
  name: pgweb
spec:
  selector: {app: pgweb}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: pgweb
spec:
  selector:
    matchLabels: {app: pgweb}
  template:
    metadata:
      labels: {app: pgweb}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: pgweb
          image: localhost/app-pgweb:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /api/info, port: http}
            timeoutSeconds: 5
          envFrom:
            - secretRef: {name: mediawiki} # it names the one user of PostgreSQL
