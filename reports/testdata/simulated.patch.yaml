# SIMULATED: a model was measured, not a real service. Do not use these limits.
# Plimsoll v0.1.0, 11 trials: New requests and limits confirmed, but a memory leak is not ruled out.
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
# "harbour" is not an object in a cluster: use --output patch or helm-values
