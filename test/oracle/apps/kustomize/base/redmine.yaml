apiVersion: v1
kind: Service
metadata:
  name: redmine
spec:
  selector: {app: redmine}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redmine
spec:
  selector:
    matchLabels: {app: redmine}
  template:
    metadata:
      labels: {app: redmine}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: redmine
          image: localhost/app-redmine:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /login, port: http}
            timeoutSeconds: 5
          env:
            - name: DB_PASSWORD
              valueFrom:
                secretKeyRef: {name: passwords, key: REDMINE_PASSWORD}
            - name: SECRET_KEY_BASE
              valueFrom:
                secretKeyRef: {name: passwords, key: REDMINE_SECRET}
          volumeMounts:
            - {name: config, mountPath: /etc/redmine/default}
            - {name: instance, mountPath: /var/lib/redmine}
      volumes:
        - name: config
          configMap: {name: redmine}
        - name: instance
          emptyDir: {}
