apiVersion: v1
kind: Service
metadata:
  name: tomcat
spec:
  selector: {app: tomcat}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: tomcat
spec:
  selector:
    matchLabels: {app: tomcat}
  template:
    metadata:
      labels: {app: tomcat}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: tomcat
          image: localhost/app-tomcat:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /examples/index.html, port: http}
            timeoutSeconds: 5
