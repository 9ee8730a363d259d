apiVersion: v1
kind: Service
metadata:
  name: meilisearch
spec:
  selector: {app: meilisearch}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: meilisearch
spec:
  strategy: {type: Recreate} # two Pods can't share the claim
  selector:
    matchLabels: {app: meilisearch}
  template:
    metadata:
      labels: {app: meilisearch}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000}
      containers:
        - name: meilisearch
          image: localhost/app-meilisearch:1
          ports:
            - {name: http, containerPort: 7700}
          readinessProbe:
            httpGet: {path: /health, port: http}
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /meili_data}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: meilisearch}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: meilisearch
spec:
  storageClassName: cloning # cloner.sh
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
