apiVersion: v1
kind: Service
metadata:
  name: wordpress
spec:
  selector: {app: wordpress}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: wordpress
spec:
  selector:
    matchLabels: {app: wordpress}
  template:
    metadata:
      labels: {app: wordpress}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: wordpress
          image: localhost/app-wordpress:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /wp-login.php, port: http}
            timeoutSeconds: 5
          env:
            - name: DB_PASSWORD
              valueFrom:
                secretKeyRef: {name: passwords, key: WORDPRESS_PASSWORD}
          volumeMounts:
            - {name: config, mountPath: /etc/apache2/ports.conf, subPath: ports.conf}
            - {name: config, mountPath: /etc/apache2/sites-available/000-default.conf, subPath: wordpress.conf}
            - {name: config, mountPath: /etc/wordpress/config-default.php, subPath: config-default.php}
      volumes:
        - name: config
          configMap: {name: wordpress}
