apiVersion: v1
kind: Service
metadata:
  name: mediawiki
spec:
  selector: {app: mediawiki}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mediawiki
spec:
  selector:
    matchLabels: {app: mediawiki}
  template:
    metadata:
      labels: {app: mediawiki}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: mediawiki
          image: localhost/app-mediawiki:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: "/api.php?action=query&format=json", port: http}
            timeoutSeconds: 5
          envFrom:
            - secretRef: {name: mediawiki}
          volumeMounts:
            - {name: config, mountPath: /etc/apache2/ports.conf, subPath: ports.conf}
            - {name: config, mountPath: /etc/apache2/sites-available/000-default.conf, subPath: mediawiki.conf}
      volumes:
        - name: config
          configMap: {name: mediawiki}
