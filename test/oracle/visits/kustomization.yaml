# Redmine and WordPress of ../apps, in a namespace of their own. up.sh takes only these two and their database.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: visits
resources:
  - ../apps/kustomize/overlays/prod
patches:
  - path: changes.yaml
