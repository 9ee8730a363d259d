# This kustomization replaces that of test/oracle/apps/kustomize/base.
resources: [redmine.yaml, mariadb.yaml]
images:
  - {name: localhost/app-redmine, newTag: test}
  - {name: localhost/app-mariadb, newTag: test}
configMapGenerator:
  - {name: redmine, files: [config/database.yml]}
secretGenerator:
  - name: passwords
    literals: [WORDPRESS_PASSWORD=unused, REDMINE_PASSWORD=only-for-tests, REDMINE_SECRET=this-protects-nothing]
patches:
  - target: {kind: Deployment}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/resources
        value: {requests: {cpu: 200m, memory: 384Mi}, limits: {memory: 768Mi}}
