# Pods of the operator. One leads, the others stand by with warm caches.
replicas: 2

image:
  # The operator's image. `digest` (sha256:...) wins over `tag`; without both, the chart's appVersion is the tag.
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
  # `sha256:...`; wins over `tag` where an ArchiveNode names no image and no version.
  digest: ""
  pullPolicy: IfNotPresent
  # Secrets to pull it with: they must be in the namespace of each archive.
  pullSecrets: []

browserImage:
  # Image of the pods in which Chromium opens pages for archives. It is pulled as the image of the archive is.
  repository: ghcr.io/archivestream/archive-browser
  # Empty = the chart's appVersion.
  tag: ""
  # `sha256:...`; wins over `tag`.
  digest: ""

# Who pods run as, the operator's and the archives'. Image: user 65532. Platform: the pods name nobody and the cluster
# gives them a user, as OpenShift does.
podUser: Image

upgrade:
  # Archives that get the pods of a new release at the same time. The others wait, also while one does not become ready.
  archivesAtOnce: 5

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
  # Whoever may view, edit or administer a namespace by the ClusterRoles of those names may do so with the three kinds.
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
  # ValidatingAdmissionPolicies: storage.size may only grow, only the operator writes discovered peers (but for
  # spec.admission), it never changes a spec that somebody else wrote, and a rollback to a release with an older storage
  # format is refused. Cluster-scoped objects, as the kinds are.
  enabled: true
  # User names of further operators in the same namespaces, such as system:serviceaccount:NAMESPACE:NAME.
  otherOperators: []

logLevel: info

# No CPU limit: throttling an operator only delays recovery.
resources:
  requests:
    cpu: 50m
    memory: 256Mi # 168 MB with 200 nodes, 249 MB with 1,000: test/bench/README.md
  limits:
    memory: 1Gi

podDisruptionBudget:
  enabled: true

networkPolicy:
  # Lets in probes and metrics; lets out DNS, the API server and the nodes' admin ports.
  enabled: true
  # Where the API server listens, of its endpoints as well as of its Service: `kubectl get endpointslices kubernetes`.
  apiServerPorts: [443, 6443]

metrics:
  service:
    enabled: true
  secure:
    # Metrics over HTTPS on port 8443, only for who may `get` the path /metrics, as the API server says. Needs rights in
    # the whole cluster (TokenReview, SubjectAccessReview), also with rbac.scope Namespaced.
    enabled: false
    # Secret of type kubernetes.io/tls in the release's namespace, with ca.crt too; empty = self-signed.
    certificateSecret: ""
  serviceMonitor:
    # Needs the Prometheus operator's kinds in the cluster.
    enabled: false
    interval: 30s
    # Labels by which your Prometheus selects ServiceMonitors; also for those that the operator makes for archives.
    labels: {}
    # A Secret in the operator's namespace with the token that Prometheus shows, for a Prometheus that may not read files of
    # its pod, such as OpenShift's for user projects. Empty: the token of its own account.
    tokenSecret: { name: "", key: token }
  alerts:
    # A PrometheusRule with files/alerts.yaml; needs the same kinds.
    enabled: false
    # Labels by which your Prometheus selects rules.
    labels: {}
  dashboard:
    # A ConfigMap with files/dashboard.json, labelled for the side-car of the Grafana chart.
    enabled: false

priorityClassName: ""
nodeSelector: {}
tolerations: []
podAnnotations: {}
podLabels: {}
