apiVersion: apps/v1
kind: Deployment
metadata:
  name: tiddlywiki
spec:
  template:
    spec:
      containers:
        - name: tiddlywiki
          resources:
            requests:
              cpu: 100m
              memory: 512Mi
            limits:
              cpu: "1"
              memory: 1Gi
