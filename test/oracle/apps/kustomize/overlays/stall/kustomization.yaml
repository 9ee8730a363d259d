# What "make stall" and "make first-limits" run. Each workload gets a namespace, and each service a database server.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: apps
resources:
  - ../prod
  - cranes.yaml
  - django.yaml
  - lighttpd.yaml
  - miniflux.yaml
  - minion.yaml
  - mlflow.yaml
  - nextjs.yaml
  - pgweb.yaml
  - php-fpm.yaml
  - redis.yaml
  - redis-commander.yaml
  - stock.yaml
  - tomcat.yaml
  - tracker.yaml
  - uwsgi.yaml
patches:
  - path: changes.yaml
