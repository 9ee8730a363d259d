apiVersion: v1
kind: Service
metadata: {name: gitea}
spec:
  selector: {app: gitea}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gitea}
spec:
  selector: {matchLabels: {app: gitea}}
  template:
    metadata: {labels: {app: gitea}}
    spec:
      containers:
        - name: gitea
          {{- include "gitea" "web" | nindent 10 }}
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {httpGet: {path: /api/healthz, port: http}, periodSeconds: 2, timeoutSeconds: 5}
          resources: {requests: {cpu: 300m, memory: 384Mi}, limits: {memory: 512Mi}}
      volumes: [{name: data, emptyDir: {}}, {name: config, secret: {secretName: gitea}}]
