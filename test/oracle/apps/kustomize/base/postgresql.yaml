apiVersion: v1
kind: Service
metadata:
  name: postgresql
spec:
  selector: {app: postgresql}
  ports:
    - {name: postgresql, port: 5432}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: postgresql
spec:
  serviceName: postgresql
  selector:
    matchLabels: {app: postgresql}
  template:
    metadata:
      labels: {app: postgresql}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: postgresql
          image: localhost/app-postgresql:1
          ports:
            - {name: postgresql, containerPort: 5432}
          readinessProbe:
            exec:
              command: [sh, -c, "/usr/lib/postgresql/*/bin/pg_isready --host=127.0.0.1 --username=mediawiki"]
            timeoutSeconds: 5
          envFrom:
            - secretRef: {name: mediawiki}
          volumeMounts:
            - {name: data, mountPath: /var/lib/postgresql}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
