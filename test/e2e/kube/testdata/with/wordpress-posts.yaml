# Only tests use this Job, which installs a blog with 100 posts.
apiVersion: batch/v1
kind: Job
metadata: {name: posts}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: posts
          image: localhost/app-wordpress:test
          command: [php, /test/oracle/apps/wordpress/seed.php]
          env: [{name: DB_PASSWORD, valueFrom: {secretKeyRef: {name: passwords, key: WORDPRESS_PASSWORD}}}]
          volumeMounts: [{name: config, mountPath: /etc/wordpress/config-default.php, subPath: config-default.php}]
      volumes: [{name: config, configMap: {name: wordpress}}]
