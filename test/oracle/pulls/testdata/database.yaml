apiVersion: v1
kind: ConfigMap
metadata:
  name: products
data:
  products.sql: {{printf "%q" .SQL}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: db
spec:
  selector:
    matchLabels: {app: db}
  template:
    metadata:
      labels: {app: db}
    spec:
      containers:
        - name: mariadb
          image: {{.Image}}
          command: [sh, -ec]
          args:
            - |
              mariadb-install-db --datadir=/data/db --skip-name-resolve --skip-test-db --auth-root-socket-user=service
              exec /usr/sbin/mariadbd --datadir=/data/db --socket=/tmp/mysqld.sock --skip-name-resolve \
                --init-file=/seed/products.sql
          ports:
            - {name: mysql, containerPort: 3306}
          readinessProbe:
            exec:
              command: [mariadb, --socket=/tmp/mysqld.sock, --user=service, --execute=SELECT 1]
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            requests: {cpu: 50m, memory: 192Mi}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: seed, mountPath: /seed}
      volumes:
        - {name: data, emptyDir: {}}
        - {name: seed, configMap: {name: products}}
---
apiVersion: v1
kind: Service
metadata:
  name: db
spec:
  selector: {app: db}
  ports:
    - {name: mysql, port: 3306}
