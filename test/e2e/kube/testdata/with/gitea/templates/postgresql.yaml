apiVersion: v1
kind: Service
metadata: {name: postgresql}
spec:
  clusterIP: None
  selector: {app: postgresql}
  ports: [{name: postgresql, port: 5432}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: postgresql}
spec:
  serviceName: postgresql
  selector: {matchLabels: {app: postgresql}}
  template:
    metadata: {labels: {app: postgresql}}
    spec:
      containers:
        - name: postgresql
          image: localhost/app-postgresql:test
          args: [-c, log_connections=on]
          env:
            - {name: POSTGRES_USER, value: gitea}
            - {name: POSTGRES_PASSWORD, valueFrom: {secretKeyRef: {name: postgresql, key: password}}}
          readinessProbe:
            exec: {command: [sh, -c, "/usr/lib/postgresql/*/bin/pg_isready --host=/tmp --username=gitea"]}
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts: [{name: data, mountPath: /var/lib/postgresql}]
{{- if .Values.persistence }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
{{- else }}
      volumes: [{name: data, emptyDir: {}}]
{{- end }}
