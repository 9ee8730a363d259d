{{/* A container that runs these arguments of Gitea. Gitea adds its own secrets to app.ini, so it gets a copy. */}}
{{- define "gitea" -}}
image: localhost/app-gitea:test
command: [sh, -ec]
args:
  - |
    mkdir -p /data/custom/conf
    cat /config/app.ini >/data/custom/conf/app.ini
    exec /.cache/oracle/app-gitea/bin/gitea {{ . }}
env: [{name: GITEA_WORK_DIR, value: /data}]
volumeMounts: [{name: data, mountPath: /data}, {name: config, mountPath: /config}]
{{- end }}
