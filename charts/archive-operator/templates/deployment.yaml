{{- include "archive-operator.addValues" . }}
{{- $proxySecret := and .Values.outgoingProxy.url .Values.outgoingProxy.credentialsSecret }}
{{- $lease := int .Values.leaderElection.leaseSeconds }}
{{- $renew := int .Values.leaderElection.renewDeadlineSeconds }}
{{- $retry := int .Values.leaderElection.retrySeconds }}
{{- if lt $lease (add $renew 5) }}
{{- fail "leaderElection.leaseSeconds must be at least 5 more than leaderElection.renewDeadlineSeconds" }}
{{- end }}
{{- if or (gt (mul $retry 2) $renew) (gt (mul $retry 5) $lease) }}
{{- fail "leaderElection.retrySeconds must be at most half of renewDeadlineSeconds, and a fifth of leaseSeconds" }}
{{- end }}
{{- /* A drain can leave all pods on one machine. If that fails, Kubernetes would by default replace them after 300 s. */}}
{{- $tolerations := default list .Values.tolerations }}
{{- range $taint := list "node.kubernetes.io/unreachable" "node.kubernetes.io/not-ready" }}
{{- $isNamed := false }}
{{- range $.Values.tolerations }}
{{- if and (eq (default "" .key) $taint) (eq (default "NoExecute" .effect) "NoExecute") }}{{ $isNamed = true }}{{ end }}
{{- end }}
{{- if not $isNamed }}
{{- /* The first matching toleration counts, so this one precedes those that match every taint. */}}
{{- $tolerations = prepend $tolerations (dict "key" $taint "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" 20) }}
{{- end }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "archive-operator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "archive-operator.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  revisionHistoryLimit: 5
  selector:
    matchLabels: {{- include "archive-operator.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- with .Values.podLabels }}{{- toYaml . | nindent 8 }}{{- end }}
        {{- include "archive-operator.labels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "archive-operator.serviceAccount" . }}
      # Longer than the operator waits for reconciles under way (25 s) and for the Lease to be given back.
      terminationGracePeriodSeconds: 50
      enableServiceLinks: false
      securityContext: {{- include "archive-operator.podSecurity" . | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      tolerations: {{- toYaml $tolerations | nindent 8 }}
      # Only pods of one revision count, or those that an upgrade replaces could push the new ones together.
      # The scheduler ignores both spread constraints on machines without a zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "archive-operator.selector" . | nindent 20 }}
                matchLabelKeys: [pod-template-hash]
      topologySpreadConstraints:
        {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - maxSkew: 1
          topologyKey: {{ . }}
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "archive-operator.selector" $ | nindent 14 }}
          matchLabelKeys: [pod-template-hash]
        {{- end }}
      containers:
        - name: operator
          image: {{ include "archive-operator.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: WATCH_NAMESPACES
              value: {{ include "archive-operator.watchNamespaces" . | quote }}
            - name: RBAC_SCOPE
              value: {{ .Values.rbac.scope }}
            - name: CLASS_NAME
              value: {{ .Values.className | quote }}
            - name: NODE_IMAGE
              value: {{ .Values.nodeImage.repository | quote }}
            - name: NODE_VERSION
              value: {{ default .Chart.AppVersion .Values.nodeImage.tag | quote }}
            - name: NODE_PULL_POLICY
              value: {{ .Values.nodeImage.pullPolicy | quote }}
            - name: NODE_DIGEST
              value: {{ .Values.nodeImage.digest | quote }}
            - name: NODE_PULL_SECRETS
              value: "{{ range $place, $secret := .Values.nodeImage.pullSecrets }}{{ if $place }},{{ end }}{{ $secret.name }}{{ end }}"
            - name: BROWSER_IMAGE
              value: {{ include "archive-operator.imageOf" (list .Values.browserImage .Chart.AppVersion) | quote }}
            - name: POD_USER
              value: {{ .Values.podUser }}
            - name: ARCHIVES_AT_ONCE
              value: {{ .Values.upgrade.archivesAtOnce | int | quote }}
            - name: UPGRADE_WAVES
              value: {{ join "," .Values.upgrade.waves | quote }}
            - name: UPGRADE_WAITING_TIME
              value: {{ .Values.upgrade.waitingTime | quote }}
            - name: UPGRADE_PAUSED
              value: {{ .Values.upgrade.paused | quote }}
            {{- /* Kubernetes expands $(NAME) in values, and reduces $$ to $. */}}
            - name: ARCHIVE_DEFAULTS
              value: {{ toJson .Values.archiveDefaults | replace "$" "$$" | quote }}
            - name: OPERATOR_IMAGE
              value: {{ include "archive-operator.image" . | quote }}
            - name: LEASE_SECONDS
              value: {{ $lease | quote }}
            - name: LEASE_RENEW_DEADLINE_SECONDS
              value: {{ $renew | quote }}
            - name: LEASE_RETRY_SECONDS
              value: {{ $retry | quote }}
            - name: MONITOR_LABELS
              value: {{ include "archive-operator.monitorLabels" . | quote }}
            {{- with .Values.outgoingProxy.url }}
            - name: NODE_PROXY
              value: {{ . | quote }}
            - name: NODE_NO_PROXY
              value: {{ join "," $.Values.outgoingProxy.noProxy | quote }}
            {{- end }}
            {{- if $proxySecret }}
            - name: NODE_PROXY_CREDENTIALS_FOLDER
              value: /proxy-credentials
            {{- end }}
            {{- if .Values.additionalCAs.configMap }}
            - name: NODE_CA_FOLDER
              value: /additional-cas
            {{- end }}
            - name: METRICS_PORT
              value: "9090"
            {{- if .Values.metrics.secure.enabled }}
            - name: METRICS_SECURE_PORT
              value: "8443"
            {{- with .Values.metrics.secure.certificateSecret }}
            - name: METRICS_CERTIFICATE_FOLDER
              value: /metrics-certificate
            {{- end }}
            {{- end }}
            - name: LOG_LEVEL
              value: {{ .Values.logLevel }}
          ports:
            - name: metrics
              containerPort: 9090
            {{- if .Values.metrics.secure.enabled }}
            - name: metrics-https
              containerPort: 8443
            {{- end }}
          startupProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 3
          resources: {{- include "archive-operator.resources" . | nindent 12 }}
          securityContext: {{- include "archive-operator.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: temporary
              mountPath: /tmp
            {{- if include "archive-operator.metricsSecret" . }}
            - name: metrics-certificate
              mountPath: /metrics-certificate
              readOnly: true
            {{- end }}
            {{- if $proxySecret }}
            - name: proxy-credentials
              mountPath: /proxy-credentials
              readOnly: true
            {{- end }}
            {{- if .Values.additionalCAs.configMap }}
            - name: additional-cas
              mountPath: /additional-cas
              readOnly: true
            {{- end }}
      volumes:
        - name: temporary
          emptyDir: {}
        {{- with include "archive-operator.metricsSecret" . }}
        - name: metrics-certificate
          secret:
            secretName: {{ . }}
        {{- end }}
        {{- /* Optional: the operator starts without them, and the archives' conditions say what is missing. */}}
        {{- with $proxySecret }}
        - name: proxy-credentials
          secret:
            secretName: {{ . | quote }}
            optional: true
        {{- end }}
        {{- with .Values.additionalCAs.configMap }}
        - name: additional-cas
          configMap:
            name: {{ . | quote }}
            items: [{ key: {{ $.Values.additionalCAs.key | quote }}, path: ca.crt }]
            optional: true
        {{- end }}
