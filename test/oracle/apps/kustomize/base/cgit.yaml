apiVersion: v1
kind: Service
metadata:
  name: cgit
spec:
  selector: {app: cgit}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cgit
spec:
  selector:
    matchLabels: {app: cgit}
  template:
    metadata:
      labels: {app: cgit}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: cgit
          image: localhost/app-cgit:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /cgit/, port: http}
            timeoutSeconds: 5
