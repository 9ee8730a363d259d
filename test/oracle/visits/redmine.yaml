workload: {kind: kubernetes, object: deploy/redmine, namespace: visits, port: 8080, startup: 5m,
  containers: [{name: redmine}]}
traffic:
  hits:
    - name: reporter
      data: users.csv
      steps:
        - {path: /login, save: [{name: csrf, form: authenticity_token}]}
        - {path: /login, form: {username: "{{.user}}", password: "{{.password}}", authenticity_token: "{{.csrf}}"}}
        - {path: /projects/harbour/issues/new, save: [{name: csrf, form: csrf-token}]}
        - name: create
          path: /projects/harbour/issues
          form: {"issue[subject]": "visit {{.run}} {{.hit}}", authenticity_token: "{{.csrf}}"}
          expect: {status: [302]}
          save: [{name: id, header: Location, match: '/issues/(\d+)'}]
        - {name: read, path: "/issues/{{.id}}", expect: {body_contains: "<h3>visit "}}
        - name: upload
          path: /issues/{{.id}}
          multipart: {_method: patch, "attachments[1][file]": {file: manual.txt}, authenticity_token: "{{.csrf}}"}
          expect: {status: [302]}
# Without a warm-up, the report counts every request that the database can count.
scenarios: [{name: soak, kind: soak, rate: 6/s, warmup: 0s, for: 70s}]
slos: [errors < 1%, create p90 < 3s]
