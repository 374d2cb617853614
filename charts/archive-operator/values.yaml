# Pods of the operator. One leads, the others stand by with warm caches.
replicas: 2

image:
  # The operator's image. `digest` (sha256:...) overrides `tag`; without both, the chart's appVersion is the tag.
  repository: ghcr.io/archivestream/archive-operator
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

nodeImage:
  # Image of the archive nodes; an ArchiveNode may name its own in `spec.image`.
  repository: ghcr.io/archivestream/archive-node
  # Release to run where `spec.version` is absent; empty = the chart's appVersion.
  tag: ""
  # `sha256:...`; overrides `tag` where an ArchiveNode names no image and no version.
  digest: ""
  pullPolicy: IfNotPresent
  # Secrets to pull it with: they must be in the namespace of each archive.
  pullSecrets: []

browserImage:
  # Image of the pods in which Chromium opens pages for archives. It uses the pull policy and Secrets of the archive.
  repository: ghcr.io/archivestream/archive-browser
  # Empty = the chart's appVersion.
  tag: ""
  # `sha256:...`; overrides `tag`.
  digest: ""

# User of the operator's and the archives' pods. Image: user 65532. Platform: the pods specify no user and the cluster
# assigns one, as OpenShift does.
podUser: Image

outgoingProxy:
  # HTTP proxy of all archives without a `spec.outgoingProxy`, such as http://proxy.example.org:3128. Empty = none.
  url: ""
  # Domains, addresses and ranges that they reach directly. The cluster's Services always are.
  noProxy: []
  # Secret in the release's namespace, with `username` and `password`. It is copied to the namespaces of these archives.
  credentialsSecret: ""

additionalCAs:
  # ConfigMap in the release's namespace, with CAs that all archives without a `spec.additionalCAs` trust for outgoing connections.
  configMap: ""
  key: ca.crt

# Fields of an ArchiveNode's spec, for archives that do not set them. Secrets are in the namespace of each archive.
archiveDefaults:
  resources: {}
  # `size` and `className`, for new archives only.
  storage: {}
  # `destinationRef`, `schedule`, `timeZone`, `retention`, `drillDays` and `includeInPlace`.
  backup: {}
  login: {}
  notifications: {}
  # `mode: Never` for a cluster without the browser image.
  browser: {}
  # `from` with `readers`, `peers` and `metrics`: who may connect to the pods. Without a list, everybody may.
  networkPolicy: {}

upgrade:
  # Archives that get new images or defaults at the same time. The others wait, also while one does not become ready.
  archivesAtOnce: 5
  # Values of the label archivestream.io/wave of ArchiveNodes, in the order of their upgrade. All others come last.
  waves: []
  # How long the archives of a wave must serve before the next wave begins.
  waitingTime: 10m
  # No further archive begins its turn for new images or defaults. A return to the previous ones is not paused.
  paused: false

# Raise these for an API server that is slow or briefly unavailable. A standby then takes over later.
leaderElection:
  # A standby waits this long for a leader that has stopped renewing; at least 5 more than renewDeadlineSeconds.
  leaseSeconds: 15
  # The leader exits when it could not renew for this long.
  renewDeadlineSeconds: 10
  # Between attempts; at most half of renewDeadlineSeconds, and a fifth of leaseSeconds.
  retrySeconds: 2

uninstall:
  # After `helm uninstall`, a Job removes the operator's finalizer from ArchiveNodes with spec.deletion.announce, so that
  # they and their namespaces can still be deleted. It is a Helm hook that needs rbac.create; `helm template` omits it.
  removeFinalizers: true

# Which operator instance this is: it acts on ArchiveNodes with the same `spec.className`. Empty = those without one.
className: ""

# Namespaces to act in. Empty with rbac.scope Namespaced = the release's own; with Cluster = all.
watchNamespaces: []

rbac:
  # Namespaced: Roles in the watched namespaces only. Cluster: one ClusterRole.
  scope: Cluster
  create: true
  # Extends the built-in ClusterRoles view, edit and admin to our kinds, and adds roles for authors of Crawls and for curators.
  aggregate: true

serviceAccount:
  create: true
  name: ""

crds:
  # Install and upgrade the CustomResourceDefinitions with this chart.
  enabled: true
  # Keep them, and with them all ArchiveNodes, when the chart is uninstalled.
  keep: true

admissionPolicies:
  # ValidatingAdmissionPolicies: storage.size may only grow, quotas and crawl steps need further permissions, only the
  # operator writes the peers of groups and discovered peers (except for their spec.admission), it never changes a spec
  # that a user wrote, and a rollback to a release with an older storage format is refused.
  # They are cluster-scoped, like the CRDs.
  enabled: true
  # User names of further operators in the same namespaces, such as system:serviceaccount:NAMESPACE:NAME.
  otherOperators: []

logLevel: info

# No CPU limit: throttling an operator only delays recovery.
resources:
  requests:
    cpu: 50m
    memory: 256Mi # see the use with 1,000 archives in test/bench/results/operator.md
  limits:
    memory: 1Gi

podDisruptionBudget:
  enabled: true

networkPolicy:
  # Allows ingress for probes and metrics, and egress to DNS, the API server and the nodes' admin ports.
  enabled: true
  # Ports of the API server, both of its endpoints and of its Service: `kubectl get endpointslices kubernetes`.
  apiServerPorts: [443, 6443]

metrics:
  service:
    enabled: true
  secure:
    # Metrics over HTTPS on port 8443, only for clients that RBAC allows to `get` /metrics. Needs permissions in
    # the whole cluster (TokenReview, SubjectAccessReview), also with rbac.scope Namespaced.
    enabled: false
    # Secret of type kubernetes.io/tls in the release's namespace, with ca.crt too; empty = self-signed.
    certificateSecret: ""
  serviceMonitor:
    # Needs the Prometheus operator's CRDs in the cluster.
    enabled: false
    interval: 30s
    # Labels by which your Prometheus selects ServiceMonitors; also for those that the operator creates for archives.
    labels: {}
    # A Secret in the operator's namespace with the token that Prometheus sends, for a Prometheus that may not read files of
    # its pod, such as OpenShift's for user projects. Empty: the token of its own account.
    tokenSecret: { name: "", key: token }
  alerts:
    # A PrometheusRule with files/alerts.yaml; needs the same CRDs.
    enabled: false
    # Labels by which your Prometheus selects rules.
    labels: {}
    # Where you have published the manual's site, for the links of alerts to their remedies; empty = the project's site.
    manualURL: ""
  dashboard:
    # A ConfigMap with the dashboards in files/, labelled for the sidecar of the Grafana chart.
    enabled: false

priorityClassName: ""
nodeSelector: {}
tolerations: []
podAnnotations: {}
podLabels: {}
