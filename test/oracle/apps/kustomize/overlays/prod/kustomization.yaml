apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: apps
resources:
  - ../../base
  - wordpress-ingress.yaml
  - datasette-hpa.yaml
patches:
  - path: mariadb.yaml
  - path: wordpress.yaml
  - path: redmine.yaml
  - path: gitea.yaml
  - path: influxdb.yaml
  - path: datasette.yaml
  - path: verdaccio.yaml
secretGenerator:
  - name: passwords
    literals:
      - WORDPRESS_PASSWORD=only-for-tests
      - REDMINE_PASSWORD=only-for-tests
      - REDMINE_SECRET=this-protects-nothing-but-a-load-test
