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
configMapGenerator:
  - name: wordpress
    files: [config/ports.conf, config/wordpress.conf, config/config-default.php]
  - name: redmine
    files: [config/database.yml]
