# Rules for Prometheus, on the operator's /metrics. In a PrometheusRule they go under spec.
groups:
- name: plimsoll
  rules:
  - alert: LimitsNoLongerHold
    expr: plimsoll_loadtest_passed == 0
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.workload }} in {{ $labels.loadtest_namespace }} failed its load test"
      description: "kubectl -n {{ $labels.loadtest_namespace }} describe loadtest {{ $labels.loadtest }}"
  - alert: LoadTestMeasuresNothing
    expr: plimsoll_loadtest_valid == 0 or plimsoll_loadtest_last_run_measured == 0
    for: 1h
    labels: {severity: info}
    annotations:
      summary: "Nobody knows whether the limits of {{ $labels.workload }} in {{ $labels.loadtest_namespace }} still hold"
      description: "kubectl -n {{ $labels.loadtest_namespace }} describe loadtest {{ $labels.loadtest }}"
