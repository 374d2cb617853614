{{- include "archive-operator.addValues" . }}
{{- $secure := .Values.metrics.secure.enabled }}
{{- $service := printf "%s-metrics" (include "archive-operator.name" .) }}
{{- if .Values.metrics.service.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $service }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "archive-operator.labels" . | nindent 4 }}
spec:
  selector: {{- include "archive-operator.selector" . | nindent 4 }}
  ports:
    {{- if $secure }}
    - name: metrics-https
      port: 8443
      targetPort: metrics-https
      protocol: TCP
    {{- else }}
    - name: metrics
      port: 9090
      targetPort: metrics
      protocol: TCP
    {{- end }}
{{- end }}
{{- if .Values.metrics.serviceMonitor.enabled }}
{{- if not .Values.metrics.service.enabled }}{{ fail "metrics.serviceMonitor.enabled needs metrics.service.enabled" }}{{ end }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "archive-operator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "archive-operator.labels" . | nindent 4 }}
    {{- with .Values.metrics.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "archive-operator.selector" . | nindent 6 }}
  endpoints:
    - interval: {{ .Values.metrics.serviceMonitor.interval }}
      {{- if $secure }}
      port: metrics-https
      scheme: https
      # The account of the token needs the ClusterRole {{ include "archive-operator.metricsReader" . }}.
      {{- with .Values.metrics.serviceMonitor.tokenSecret }}
      {{- if .name }}
      authorization: { credentials: { name: {{ .name | quote }}, key: {{ .key | quote }} } }
      {{- else }}
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      {{- end }}
      {{- end }}
      tlsConfig:
        {{- with include "archive-operator.metricsSecret" . }}
        ca: { secret: { name: {{ . }}, key: ca.crt } }
        serverName: {{ printf "%s.%s.svc" $service $.Release.Namespace }}
        {{- else }}
        insecureSkipVerify: true
        {{- end }}
      {{- else }}
      port: metrics
      {{- end }}
{{- end }}
{{- if and $secure .Values.rbac.create }}
---
# Lets the operator authenticate and authorize metrics clients through the API server.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ printf "%s-%s-reviews" .Release.Namespace (include "archive-operator.name" .) }}
  labels: {{- include "archive-operator.labels" . | nindent 4 }}
rules:
  - apiGroups: [authentication.k8s.io]
    resources: [tokenreviews]
    verbs: [create]
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ printf "%s-%s-reviews" .Release.Namespace (include "archive-operator.name" .) }}
  labels: {{- include "archive-operator.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ printf "%s-%s-reviews" .Release.Namespace (include "archive-operator.name" .) }}
subjects:
  - kind: ServiceAccount
    name: {{ include "archive-operator.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
---
# Bind it to the ServiceAccount that scrapes metrics.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "archive-operator.metricsReader" . }}
  labels: {{- include "archive-operator.labels" . | nindent 4 }}
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
{{- end }}
