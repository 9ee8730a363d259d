workload:
  kind: local
  name: report
  containers:
    - name: app
      command: [sh, -c, "echo >>runs; exec ./victim -last-mib 60"]
      resources: {limits: {memory: 32Mi}}
job: {max_duration: 1m, confirm_runs: 2}
tuning: {limits: [memory]}
