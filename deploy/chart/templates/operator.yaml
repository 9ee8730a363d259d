{{- with .Values.operator }}
{{- if .enabled }}
{{- $image := .image | default (printf "ghcr.io/plimsoll/plimsoll:v%s" $.Chart.Version) }}
{{- if not (or .allNamespaces $.Values.namespaces) }}
{{- fail "the operator would serve no namespace: set namespaces, or operator.allNamespaces=true" }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: plimsoll-operator
  namespace: {{ $.Release.Namespace }}
{{- if .allNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: plimsoll-operator
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: plimsoll-operator}
subjects:
- {kind: ServiceAccount, name: plimsoll-operator, namespace: {{ $.Release.Namespace }}}
{{- end }}
{{- range $namespace := $.Values.namespaces }}
{{- if not $.Values.operator.allNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: plimsoll-operator
  namespace: {{ $namespace }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: plimsoll-operator}
subjects:
- {kind: ServiceAccount, name: plimsoll-operator, namespace: {{ $.Release.Namespace }}}
{{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: plimsoll-run
  namespace: {{ $namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: plimsoll-run
  namespace: {{ $namespace }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: plimsoll-run}
subjects:
- {kind: ServiceAccount, name: plimsoll-run, namespace: {{ $namespace }}}
{{- end }}
{{- with .podTemplate }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: plimsoll-operator
  namespace: {{ $.Release.Namespace }}
data:
  pod.json: {{ toJson . | quote }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: plimsoll-operator
  namespace: {{ $.Release.Namespace }}
  labels: {app.kubernetes.io/name: plimsoll-operator}
spec:
  selector: {app.kubernetes.io/name: plimsoll-operator}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: plimsoll-operator
  namespace: {{ $.Release.Namespace }}
spec:
  strategy: {type: Recreate} # two with different flags would disagree about what is allowed
  selector:
    matchLabels: {app.kubernetes.io/name: plimsoll-operator}
  template:
    metadata:
      labels: {app.kubernetes.io/name: plimsoll-operator}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
        {{- with .podTemplate }}
        plimsoll.dev/pod-template: {{ toJson . | sha256sum | quote }}
        {{- end }}
    spec:
      serviceAccountName: plimsoll-operator
      {{- with pick (.podTemplate.spec | default dict) "imagePullSecrets" "nodeSelector" "tolerations" }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: plimsoll
        image: {{ $image }}
        args:
        - operator
        - --image={{ $image }}
        - --max-runs={{ .maxRuns }}
        {{- with .maxRunsPerNamespace }}
        - --max-runs-per-namespace={{ . }}
        {{- end }}
        {{- if not .allNamespaces }}
        - --namespaces={{ join "," $.Values.namespaces }}
        {{- end }}
        {{- with .allow }}
        - --allow={{ join "," . }}
        {{- end }}
        {{- if .podTemplate }}
        - --pod-template=/config/pod.json
        volumeMounts: [{name: config, mountPath: /config}]
        {{- end }}
        ports: [{name: http, containerPort: 8080}]
        readinessProbe: {httpGet: {path: /healthz, port: http}}
        resources:
          {{- toYaml .resources | nindent 10 }}
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
      {{- if .podTemplate }}
      volumes: [{name: config, configMap: {name: plimsoll-operator}}]
      {{- end }}
{{- end }}
{{- end }}
