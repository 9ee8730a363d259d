# Plimsoll v0.1.0, 7 trials: Interrupted: these values are not confirmed.
charts:
  app:
    resources:
      requests:
        cpu: 306m
        memory: 512Mi
      limits:
        cpu: 306m
        memory: 512Mi
