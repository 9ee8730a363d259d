# Plimsoll v0.1.0, 11 trials: New requests and limits confirmed, but the trial with the autoscalers failed, and a memory leak is not ruled out.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: harbour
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
    target:
      kind: Deployment
      name: harbour
