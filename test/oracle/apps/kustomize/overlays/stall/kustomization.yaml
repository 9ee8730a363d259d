# What "make stall" runs. It gives each workload a namespace, and each service a database server of its own.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: apps
resources:
  - ../prod
  - django.yaml
  - lighttpd.yaml
  - php-fpm.yaml
  - redis.yaml
  - redis-commander.yaml
  - tracker.yaml
  - uwsgi.yaml
patches:
  - path: changes.yaml
