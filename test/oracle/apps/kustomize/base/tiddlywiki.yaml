apiVersion: v1
kind: Service
metadata:
  name: tiddlywiki
spec:
  selector: {app: tiddlywiki}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: tiddlywiki
spec:
  selector:
    matchLabels: {app: tiddlywiki}
  template:
    metadata:
      labels: {app: tiddlywiki}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: tiddlywiki
          image: localhost/app-tiddlywiki:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            tcpSocket: {port: http} # every path asks for the password
            timeoutSeconds: 5
          env:
            - name: PASSWORD
              valueFrom:
                secretKeyRef: {name: tiddlywiki, key: PASSWORD}
          volumeMounts:
            - {name: data, mountPath: /wiki}
      volumes:
        - name: data
          emptyDir: {}
