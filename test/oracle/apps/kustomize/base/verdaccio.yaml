apiVersion: v1
kind: Service
metadata:
  name: verdaccio
spec:
  selector: {app: verdaccio}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: verdaccio
spec:
  selector:
    matchLabels: {app: verdaccio}
  template:
    metadata:
      labels: {app: verdaccio}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: verdaccio
          image: localhost/app-verdaccio:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /-/ping, port: http}
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /verdaccio}
      volumes:
        - name: data
          emptyDir: {}
