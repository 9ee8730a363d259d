# Plimsoll v0.1.0, 7 trials: Interrupted: these values are not confirmed.
spec:
  template:
    spec:
      containers:
        - name: app
          resources:
            requests:
              cpu: 306m
              memory: 512Mi
            limits:
              cpu: 306m
              memory: 512Mi
# "harbour" is not an object in a cluster: use --output patch or helm-values
