apiVersion: apps/v1
kind: Deployment
metadata:
  name: stock
spec:
  replicas: 1
  selector:
    matchLabels: {app: stock}
  template:
    metadata:
      labels: {app: stock}
    spec:
      containers:
        - name: app
          image: {{.Image}}
          workingDir: /{{.Folder}}
          command: [./start.sh]
          env:
            - {name: PORT, value: "8080"}
            - {name: RELEASE, value: {{.Release}}}
{{- range $name, $value := .Env}}
            - {name: {{$name}}, value: "{{$value}}"}
{{- end}}
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 2
          securityContext: {readOnlyRootFilesystem: {{.ReadOnly}}}
          resources:
            requests:
              cpu: {{.CPU}}
              memory: {{.Memory}}
            limits:
              memory: {{.Limit}}
---
apiVersion: v1
kind: Service
metadata:
  name: stock
spec:
  selector: {app: stock}
  ports:
    - {port: 80, targetPort: http}
