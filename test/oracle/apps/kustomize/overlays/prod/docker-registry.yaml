apiVersion: apps/v1
kind: Deployment
metadata:
  name: docker-registry
spec:
  template:
    spec:
      containers:
        - name: docker-registry
          resources:
            requests:
              cpu: 100m
              memory: 512Mi
            limits:
              cpu: "1"
              memory: 1Gi
