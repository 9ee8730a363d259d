# The objects of each service. up.sh fills in the words in capitals.
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME, namespace: company, labels: {app: NAME}}
spec:
  replicas: 1
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec:
      containers:
        - name: NAME
          image: localhost/app-NAME:1
          imagePullPolicy: Never
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {httpGet: {path: HEALTH, port: http}}
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {cpu: "1", memory: 1Gi}
---
apiVersion: v1
kind: Service
metadata: {name: NAME, namespace: company}
spec:
  selector: {app: NAME}
  ports: [{name: http, port: 8080, targetPort: http}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: NAME, namespace: company}
spec:
  ingressClassName: traefik
  rules:
    - host: NAME.example.test
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: NAME, port: {number: 8080}}}}
