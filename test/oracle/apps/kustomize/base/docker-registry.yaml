apiVersion: v1
kind: Service
metadata:
  name: docker-registry
spec:
  selector: {app: docker-registry}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: docker-registry
spec:
  selector:
    matchLabels: {app: docker-registry}
  template:
    metadata:
      labels: {app: docker-registry}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: docker-registry
          image: localhost/app-docker-registry:1
          ports:
            - {name: http, containerPort: 5000}
          readinessProbe:
            httpGet: {path: /, port: http}
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/registry}
      volumes:
        - name: data
          emptyDir: {}
