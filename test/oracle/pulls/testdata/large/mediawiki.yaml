# This kustomization replaces that of test/oracle/apps/kustomize/base.
resources: [mediawiki.yaml, postgresql.yaml]
images:
  - {name: localhost/app-mediawiki, newTag: test}
  - {name: localhost/app-postgresql, newTag: test}
configMapGenerator:
  - {name: mediawiki, files: [config/ports.conf, config/mediawiki.conf]}
secretGenerator:
  - name: mediawiki
    literals: [POSTGRES_USER=mediawiki, POSTGRES_PASSWORD=only-for-tests, MEDIAWIKI_SECRET=this-protects-nothing]
patches:
  - target: {kind: Deployment}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/resources
        value: {requests: {cpu: 200m, memory: 256Mi}, limits: {memory: 512Mi}}
