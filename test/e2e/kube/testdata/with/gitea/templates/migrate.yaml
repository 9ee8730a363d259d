apiVersion: batch/v1
kind: Job
metadata:
  name: migrate
  annotations: {helm.sh/hook: "post-install,pre-upgrade"}
spec:
  template:
    metadata: {labels: {app: gitea}}
    spec:
      restartPolicy: OnFailure
      initContainers:
        - name: gitea
          {{- include "gitea" "migrate" | nindent 10 }}
      containers:
        - name: sql
          image: localhost/app-postgresql:test
          command: [sh, -c, 'exec /usr/lib/postgresql/*/bin/psql -c "$MIGRATION"']
          env:
            - {name: MIGRATION, value: {{ quote .Values.migration }}}
            - {name: PGHOST, value: postgresql}
            - {name: PGUSER, value: gitea}
            - {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: postgresql, key: password}}}
      volumes: [{name: data, emptyDir: {}}, {name: config, secret: {secretName: gitea}}]
