{{- $password := randAlphaNum 16 }}
apiVersion: v1
kind: Secret
metadata: {name: postgresql}
stringData: {password: "{{ $password }}"}
---
apiVersion: v1
kind: Secret
metadata: {name: gitea}
stringData:
  app.ini: |
    RUN_USER = service
    [server]
    HTTP_PORT = 8080
    ROOT_URL = http://gitea/
    DISABLE_SSH = true
    OFFLINE_MODE = true
    [database]
    DB_TYPE = postgres
    HOST = postgresql-0.postgresql.{{ .Release.Namespace }}.svc.cluster.local:5432
    NAME = gitea
    USER = gitea
    PASSWD = {{ $password }}
    [cache]
    ADAPTER = redis
    HOST = redis://redis:6379/0
    [session]
    PROVIDER = redis
    PROVIDER_CONFIG = redis://redis.{{ .Release.Namespace }}:6379/1
    [security]
    INSTALL_LOCK = true
    [cron.update_checker]
    ENABLED = false
