# yaml-language-server: $schema=../../../../scenarios/schema.json
# Radicale, a calendar server in Python, on gunicorn's preforked workers, from Debian.
version: 1
workload:
  kind: local
  name: radicale
  containers:
    - name: app
      command: [./start.sh]
      resources: {limits: {cpu: 500m, memory: 512Mi}}
  readiness: {http: /.web/}
  startup: 60s
traffic:
  timeout: 5s
  hits:
    - name: poll # has anything changed?
      weight: 6
      method: PROPFIND
      path: /anna/work/
      headers: {Depth: "0", Content-Type: application/xml}
      body: |
        <propfind xmlns="DAV:" xmlns:cs="http://calendarserver.org/ns/"><prop><cs:getctag/><sync-token/></prop></propfind>
      expect: {status: [207], body_contains: radicale.org/ns/sync}
    - name: month # its events
      weight: 3
      method: REPORT
      path: /anna/work/
      headers: {Depth: "1", Content-Type: application/xml}
      body: |
        <c:calendar-query xmlns="DAV:" xmlns:c="urn:ietf:params:xml:ns:caldav">
          <prop><getetag/><c:calendar-data/></prop>
          <c:filter><c:comp-filter name="VCALENDAR"><c:comp-filter name="VEVENT">
            <c:time-range start="20260601T000000Z" end="20260701T000000Z"/>
          </c:comp-filter></c:comp-filter></c:filter>
        </c:calendar-query>
      expect: {status: [207], body_contains: "SUMMARY:Meeting"}
    - name: event
      weight: 3
      path: /anna/work/event-{{random 0 72}}.ics
      expect: {body_contains: "SUMMARY:Meeting"}
scenarios:
  - {name: short, kind: ramp, warmup: 3s, from: 50/s, stages: [{to: 50/s, for: 13s}]}
  - {name: soak, kind: soak, rate: 50/s, warmup: 5s, for: 40s}
slos:
  - p99 < 200ms
  - errors < 0.1%
tuning:
  bounds:
    cpu: {min: 50m, max: "2"}
    memory: {min: 16Mi, max: 1Gi}
