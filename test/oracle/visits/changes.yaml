# The data may end with the Pod.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mariadb
spec:
  volumeClaimTemplates: []
  template:
    spec:
      volumes:
        - {name: data, emptyDir: {}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: wordpress
spec:
  template:
    spec:
      containers:
        - name: wordpress
          volumeMounts:
            - {name: uploads, mountPath: /var/lib/wordpress/wp-content/uploads}
      volumes:
        - {name: uploads, emptyDir: {}}
