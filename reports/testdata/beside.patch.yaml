# Plimsoll v0.1.0, 11 trials: New requests and limits confirmed, but the trial with the autoscalers failed, and a memory leak is not ruled out.
spec:
  template:
    spec:
      containers:
        - name: app
          resources:
            requests:
              cpu: 306m
              memory: 99Mi
            limits:
              cpu: 306m
              memory: 99Mi
# kubectl patch deployment/harbour --type strategic -p '{"spec":{"template":{"spec":{"containers":[{"name":"app","resources":{"requests":{"cpu":"306m","memory":"99Mi"},"limits":{"cpu":"306m","memory":"99Mi"}}}]}}}}' -n sea
