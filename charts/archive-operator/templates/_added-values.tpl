{{/*
Values that were added after the first chart, and their defaults. `helm upgrade --reuse-values` passes the
defaults of the previous chart, which lack them. Other values are not filled in, so that users can set them to null.
*/}}
{{- define "archive-operator.addedValues" -}}
nodeImage: { digest: "", pullSecrets: [] }
browserImage: { repository: ghcr.io/archivestream/archive-browser, tag: "", digest: "" }
podUser: Image
outgoingProxy: { url: "", noProxy: [], credentialsSecret: "" }
additionalCAs: { configMap: "", key: ca.crt }
archiveDefaults: { resources: {}, storage: {}, backup: {}, login: {}, notifications: {}, browser: {}, networkPolicy: {} }
upgrade: { archivesAtOnce: 5, waves: [], waitingTime: 10m, paused: false }
leaderElection: { leaseSeconds: 15, renewDeadlineSeconds: 10, retrySeconds: 2 }
uninstall: { removeFinalizers: true }
rbac: { aggregate: true }
admissionPolicies: { enabled: true, otherOperators: [] }
networkPolicy: { apiServerPorts: [443, 6443] }
metrics:
  secure: { enabled: false, certificateSecret: "" }
  serviceMonitor: { labels: {}, tokenSecret: { name: "", key: token } }
  alerts: { enabled: false, labels: {}, manualURL: "" }
  dashboard: { enabled: false }
{{- end }}

{{/* Puts them into .Values where they are missing: the first line of every template. */}}
{{- define "archive-operator.addValues" -}}
{{- include "archive-operator.fillIn" (dict "values" .Values "defaults" (include "archive-operator.addedValues" . | fromYaml)) }}
{{- end }}

{{- define "archive-operator.fillIn" -}}
{{- range $name, $default := .defaults }}
{{- $value := index $.values $name }}
{{- if kindIs "invalid" $value }}{{ $_ := set $.values $name $default }}
{{- else if and (kindIs "map" $default) (kindIs "map" $value) }}{{ include "archive-operator.fillIn" (dict "values" $value "defaults" $default) }}
{{- end }}
{{- end }}
{{- end }}
