# The test puts the manifests of test/oracle/apps/kustomize/base beside this folder.
resources: [../base]
images:
  - {name: localhost/app-mediawiki, newTag: test}
  - {name: localhost/app-postgresql, newTag: test}
secretGenerator:
  - name: mediawiki
    literals: [POSTGRES_USER=mediawiki, POSTGRES_PASSWORD=only-for-tests, MEDIAWIKI_SECRET=this-protects-nothing]
