{{- include "archive-operator.addValues" . }}
{{- if and .Values.rbac.create .Values.rbac.aggregate .Values.crds.enabled }}
# For a RoleBinding of those who use `kubectl archive` with their own token. It opens no Secret and no shell.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ printf "%s-%s-curator" .Release.Namespace (include "archive-operator.name" .) }}
  labels: {{- include "archive-operator.labels" . | nindent 4 }}
rules:
  - apiGroups: [archivestream.io]
    resources: [archivenodes]
    verbs: [get, list]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
  # kubectl opens a WebSocket with get, and otherwise SPDY with create.
  - apiGroups: [""]
    resources: [pods/portforward]
    verbs: [get, create]
{{- end }}
