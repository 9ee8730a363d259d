apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: apps
resources:
  - ../../base
  - wordpress-ingress.yaml
  - datasette-hpa.yaml
  - mediawiki-ingress.yaml
patches:
  - path: mariadb.yaml
  - path: wordpress.yaml
  - path: redmine.yaml
  - path: gitea.yaml
  - path: influxdb.yaml
  - path: datasette.yaml
  - path: verdaccio.yaml
  - path: postgresql.yaml
  - path: mediawiki.yaml
  - path: cgit.yaml
  - path: tiddlywiki.yaml
  - path: meilisearch.yaml
  - path: docker-registry.yaml
  - path: mailpit.yaml
secretGenerator:
  - name: passwords
    literals:
      - WORDPRESS_PASSWORD=only-for-tests
      - REDMINE_PASSWORD=only-for-tests
      - REDMINE_SECRET=this-protects-nothing-but-a-load-test
  - name: mediawiki
    literals:
      - POSTGRES_USER=mediawiki
      - POSTGRES_PASSWORD=only-for-tests
      - MEDIAWIKI_SECRET=this-protects-nothing-but-a-load-test
  - name: tiddlywiki
    literals:
      - PASSWORD=only-for-tests
