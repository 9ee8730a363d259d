apiVersion: v1
kind: Service
metadata:
  name: gitea
spec:
  selector: {app: gitea}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gitea
spec:
  strategy: {type: Recreate} # two Pods can't share the claim
  selector:
    matchLabels: {app: gitea}
  template:
    metadata:
      labels: {app: gitea}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: gitea
          image: localhost/app-gitea:1
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /api/healthz, port: http}
            timeoutSeconds: 5
          env:
            - {name: GITEA_WORK_DIR, value: /var/lib/gitea}
          volumeMounts:
            - {name: data, mountPath: /var/lib/gitea}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: gitea}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: gitea
spec:
  storageClassName: cloning # cloner.sh
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
