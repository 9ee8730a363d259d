apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: mediawiki
spec:
  rules:
    - host: wiki.example.test
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: mediawiki
                port: {name: http}
