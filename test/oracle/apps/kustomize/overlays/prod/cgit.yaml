apiVersion: apps/v1
kind: Deployment
metadata:
  name: cgit
spec:
  template:
    spec:
      containers:
        - name: cgit
          resources:
            requests:
              cpu: 100m
              memory: 512Mi
            limits:
              cpu: "1"
              memory: 1Gi
