apiVersion: apps/v1
kind: Deployment
metadata:
  name: mediawiki
spec:
  template:
    spec:
      containers:
        - name: mediawiki
          resources:
            requests:
              cpu: 100m
              memory: 512Mi
            limits:
              cpu: "1"
              memory: 1Gi
