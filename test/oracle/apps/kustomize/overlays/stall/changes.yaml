# Several Pods wait for one server at once, and must not take each other's connections.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mariadb
spec:
  template:
    spec:
      containers:
        - name: mariadb
          args: [--max-connections=800]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: postgresql
spec:
  template:
    spec:
      containers:
        - name: postgresql
          args: [--max_connections=500]
          # As process 1, PostgreSQL takes the orphan of a probe that has timed out for a crash of its own.
          readinessProbe: {exec: null, tcpSocket: {port: postgresql}}
---
# Guaranteed.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mediawiki
spec:
  template:
    spec:
      containers:
        - name: mediawiki
          resources:
            requests: {cpu: 250m, memory: 1Gi}
            limits: {cpu: 250m, memory: 1Gi}
---
# Puma starts threads as it needs them.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redmine
spec:
  template:
    spec:
      containers:
        - name: redmine
          env:
            - {name: MAX_THREADS, value: "32"}
---
# A new Gitea has no data yet.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gitea
spec:
  strategy: {type: RollingUpdate}
  template:
    spec:
      volumes:
        - {name: data, persistentVolumeClaim: null, emptyDir: {}}
