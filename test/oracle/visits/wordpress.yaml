workload: {kind: kubernetes, object: deploy/wordpress, namespace: visits, port: 8080, startup: 5m,
  containers: [{name: wordpress}]}
traffic:
  headers: {Host: blog.example.test}
  hits:
    - name: author
      data: users.csv
      steps:
        - {path: /wp-login.php}
        - {path: /wp-login.php, form: {log: "{{.user}}", pwd: "{{.password}}", testcookie: 1}}
        - {path: "/wp-admin/admin-ajax.php?action=rest-nonce", save: [{name: nonce, match: '^\w+$'}]}
        - name: create
          path: /wp-json/wp/v2/posts
          form: {title: "visit {{.run}} {{.hit}}", status: publish, _wpnonce: "{{.nonce}}"}
          save: [{name: id, json: id}]
        - {name: read, path: "/wp-json/wp/v2/posts/{{.id}}", expect: {json: {title.rendered: "visit {{.run}} {{.hit}}"}}}
        - name: upload
          path: /wp-json/wp/v2/media
          multipart: {post: "{{.id}}", file: {file: manual.txt, filename: "{{.uuid}}.txt"}, _wpnonce: "{{.nonce}}"}
# Without a warm-up, the report counts every request that the database can count.
scenarios: [{name: soak, kind: soak, rate: 6/s, warmup: 0s, for: auto}]
slos: [errors < 1%, create p90 < 3s]
tuning: {qos: keep, cpu_request: warm}
