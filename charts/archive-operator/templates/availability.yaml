{{- include "archive-operator.addValues" . }}
{{- if and .Values.podDisruptionBudget.enabled (gt (int .Values.replicas) 1) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "archive-operator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "archive-operator.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  # An operator that is on standby for another installation is not ready.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "archive-operator.selector" . | nindent 6 }}
{{- end }}
