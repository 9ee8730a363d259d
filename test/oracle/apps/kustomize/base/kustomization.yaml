apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - mariadb.yaml
  - wordpress.yaml
  - redmine.yaml
  - gitea.yaml
  - influxdb.yaml
  - datasette.yaml
  - verdaccio.yaml
  - postgresql.yaml
  - mediawiki.yaml
  - cgit.yaml
  - tiddlywiki.yaml
  - meilisearch.yaml
  - docker-registry.yaml
  - mailpit.yaml
configMapGenerator:
  - name: wordpress
    files: [config/ports.conf, config/wordpress.conf, config/config-default.php]
  - name: redmine
    files: [config/database.yml]
  - name: mediawiki
    files: [config/ports.conf, config/mediawiki.conf]
