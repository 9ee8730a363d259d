apiVersion: v1
kind: Service
metadata:
  name: influxdb
spec:
  selector: {app: influxdb}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: influxdb
spec:
  selector:
    matchLabels: {app: influxdb}
  template:
    metadata:
      labels: {app: influxdb}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: influxdb
          image: localhost/app-influxdb:1
          ports:
            - {name: http, containerPort: 8086}
          readinessProbe:
            httpGet: {path: /ping, port: http}
            timeoutSeconds: 5
          env:
            - {name: INFLUXDB_HTTP_AUTH_ENABLED, value: "true"}
            - {name: INFLUXDB_REPORTING_DISABLED, value: "true"}
          volumeMounts:
            - {name: data, mountPath: /var/lib/influxdb}
      volumes:
        - name: data
          emptyDir: {}
