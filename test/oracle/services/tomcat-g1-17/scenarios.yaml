# yaml-language-server: $schema=../../../../scenarios/schema.json
# Apache Tomcat with the JSPs and servlets of its examples, from Debian.
version: 1
workload:
  kind: local
  name: tomcat
  containers:
    - name: app
      command: [./start.sh]
      resources: {limits: {cpu: 500m, memory: 512Mi}}
  readiness: {http: /examples/index.html}
  startup: 60s
traffic:
  timeout: 5s
  login: # puts a thing into the cart: this makes the session
    path: /examples/jsp/sessions/carts.jsp?itemId=1&submit=add
    save: [{name: session, cookie: JSESSIONID}]
  hits:
    - name: products
      weight: 3
      path: /examples/jsp/jsp2/tagfiles/products.jsp
      headers: {Cookie: "JSESSIONID={{.session}}"}
      expect: {body_contains: Baby Grand Piano}
    - name: cart
      path: /examples/jsp/sessions/carts.jsp
      headers: {Cookie: "JSESSIONID={{.session}}"}
      expect: {body_contains: X-files movie}
    - name: session
      path: /examples/servlets/servlet/SessionExample?dataname=page&datavalue={{random 1 100}}
      headers: {Cookie: "JSESSIONID={{.session}}"}
      expect: {body_contains: page = }
scenarios:
  - {name: short, kind: ramp, warmup: 10s, from: 300/s, stages: [{to: 300/s, for: 13s}]}
  - {name: soak, kind: soak, rate: 300/s, warmup: 15s, for: 40s}
slos:
  - p99 < 200ms
  - errors < 0.1%
tuning:
  bounds:
    cpu: {min: 50m, max: "2"}
    memory: {min: 16Mi, max: 1Gi}
