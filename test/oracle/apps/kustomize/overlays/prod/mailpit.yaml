apiVersion: apps/v1
kind: Deployment
metadata:
  name: mailpit
spec:
  template:
    spec:
      containers:
        - name: mailpit
          resources:
            requests:
              cpu: 100m
              memory: 512Mi
            limits:
              cpu: "1"
              memory: 1Gi
