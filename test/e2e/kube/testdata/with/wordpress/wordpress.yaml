apiVersion: v1
kind: Secret
metadata: {name: passwords}
stringData: {WORDPRESS_PASSWORD: only-for-tests, REDMINE_PASSWORD: never-used}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: wordpress}
data:
  ports.conf: Listen 8080
  site.conf: |
    <VirtualHost *:8080>
      DocumentRoot /usr/share/wordpress
      Alias /wp-content /var/lib/wordpress/wp-content
      <Directory /usr/share/wordpress>
        Options FollowSymLinks
        FallbackResource /index.php
        Require all granted
      </Directory>
    </VirtualHost>
  config-default.php: |
    <?php
    define('DB_HOST', 'mariadb');
    define('DB_PASSWORD', getenv('DB_PASSWORD'));
    define('DB_CHARSET', 'utf8mb4');
    define('AUTOMATIC_UPDATER_DISABLED', true);
    define('WP_HTTP_BLOCK_EXTERNAL', true);
    define('DISABLE_WP_CRON', true);
---
apiVersion: v1
kind: Service
metadata: {name: wordpress}
spec:
  selector: {app: wordpress}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: wordpress}
spec:
  selector: {matchLabels: {app: wordpress}}
  template:
    metadata: {labels: {app: wordpress}}
    spec:
      containers:
        - name: wordpress
          image: localhost/app-wordpress:test
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {httpGet: {path: /wp-login.php, port: http}, timeoutSeconds: 5}
          resources: {requests: {cpu: 300m, memory: 192Mi}, limits: {memory: 512Mi}}
          env: [{name: DB_PASSWORD, valueFrom: {secretKeyRef: {name: passwords, key: WORDPRESS_PASSWORD}}}]
          volumeMounts:
            - {name: config, mountPath: /etc/apache2/ports.conf, subPath: ports.conf}
            - {name: config, mountPath: /etc/apache2/sites-available/000-default.conf, subPath: site.conf}
            - {name: config, mountPath: /etc/wordpress/config-default.php, subPath: config-default.php}
      volumes: [{name: config, configMap: {name: wordpress}}]
