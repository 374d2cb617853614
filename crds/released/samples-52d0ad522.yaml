# The smallest useful archive: one pod, one volume, one collection that anyone may read.
#
#   kubectl apply -f archivenode.yaml
#   kubectl wait --for=condition=Ready archivenode/my-archive --timeout=5m
#   kubectl get archivenode my-archive -o wide
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata:
  # At most 40 characters. The operator names the pod, the Services and the Secrets after it.
  name: my-archive
spec:
  collections:
    # Uploads that name no collection go into the first one.
    - name: web
      # Public: anyone may read. Writing always requires the token in Secret my-archive-access.
      access: Public
  storage:
    # May grow later, never shrink.
    size: 2Gi
    # Volume and identity survive the ArchiveNode: apply this file again and the archive is back.
    retention: Retain
---
# An archive with the settings that production installations usually need.
# Create the Secrets library-identity, library-bucket, library-backups, library-login and library-chat first:
# see docs/operate/production.md.
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata:
  name: library
  labels:
    # Labels of the ArchiveNode serve your own selectors; they are not copied to pods.
    department: special-collections
spec:
  # One primary and two read replicas. 0 hibernates the archive: the pods are deleted, the volumes are kept.
  replicas: 3
  collections:
    - name: government
      access: Public
    - name: theses
      # Federation: trusted peers, and people and programs with a role.
      access: Federation
      # Not shown before they are a year old.
      embargo: 1y
      exclude:
        # Hidden from all read paths: a URL prefix, a host, or *.HOST for all subdomains.
        - https://example.org/private
    - name: workbench
      # Private: only people and programs with a role.
      access: Private
  storage:
    size: 500Gi
    # A StorageClass of your cluster (kubectl get storageclass). Cannot be changed later, like accessMode.
    className: standard
    retention: Retain
    # The files are kept in this bucket, and the volumes hold the indexes and a cache. It cannot be removed later.
    # Leave it out if all files fit on each volume.
    objectStore:
      endpoint: https://s3.example.org
      bucket: library
      credentialsRef:
        name: library-bucket
  resources:
    requests:
      cpu: 500m
      memory: 1Gi
    limits:
      memory: 2Gi
  endpoint:
    # Readers and peers use this address. The Gateway needs a listener and a certificate for both hosts.
    publicURL: https://archive.example.org
    replayHost: https://replay.example.org
    gateway:
      parentRefs:
        - name: public
          namespace: gateways
  login:
    issuer: https://login.example.org/realms/library
    clientID: web-archive
    secretRef:
      name: library-login
    roles:
      - group: archivists
        role: administrator
  backup:
    # In UTC.
    schedule: 30 2 * * *
    # A bucket outside the cluster.
    destinationRef:
      name: library-backups
    retention:
      copies: 14
  # The archive waits for this key, so that it never comes back under another node id.
  identity:
    secretRef:
      name: library-identity
  # An empty volume is restored from the backups, if there are any.
  restoreFrom:
    backupRef:
      name: library-backups
    ifPresent: true
  notifications:
    webhook:
      secretRef:
        name: library-chat
  failover:
    # Manual: a read replica becomes the primary only on request.
    mode: Automatic
    # With a bucket, the second pod can replace the primary. The third only serves readers from a cache.
    promotableReplica: true
  updateStrategy:
    type: RollingUpdate
    minReadySeconds: 10
  podTemplate:
    metadata:
      labels:
        # The only labels that reach the pod.
        cost-centre: "4711"
    tolerations:
      - key: storage
        operator: Equal
        value: large
        effect: NoSchedule
  networkPolicy:
    mode: Managed
  monitoring:
    # A ServiceMonitor, if the Prometheus operator is installed.
    mode: Auto
    interval: 30s
---
# Another archive that we have agreed to exchange files with.
apiVersion: archivestream.io/v1alpha1
kind: FederationPeer
metadata:
  # Only a display name; the identity is nodeID.
  name: national-library
  labels:
    # SyncPolicies select peers by labels.
    tier: trusted
spec:
  # Get it from the other archive's administrator, over a channel you trust. Your own is shown by
  #   kubectl get archivenode my-archive -o jsonpath='{.status.nodeID}'
  nodeID: 5f1c0a9bb1c5e0e6a1f4b79e2a4f0a8a8c1d2f3b4a5968778695a4b3c2d1e0f0
  endpoints:
    - name: main
      # https only: nodes support TLS 1.3.
      url: https://archive.library.example:8443
  # Pending shows what the peer claims without trusting it; Blocked denies it access.
  admission: Approved
---
# Fetch two collections from every trusted peer, at night.
apiVersion: archivestream.io/v1alpha1
kind: SyncPolicy
metadata:
  name: nightly
spec:
  # {} matches every ArchiveNode of this namespace. For only one, set nodeName instead.
  nodeSelector: {}
  peerSelector:
    matchLabels:
      tier: trusted
  # Fetches what is missing.
  direction: Pull
  collections:
    include: [government, theses]
  # Either schedule or interval.
  schedule: "0 22 * * *"
  timeZone: Europe/Berlin
  # Transfers start only in these hours; one that has started is completed.
  windows:
    - start: "22:00"
      end: "06:00"
  limits:
    # Bytes per second, for all transfers of a node together.
    bandwidth: 50Mi
    # Larger files are skipped.
    maxItemSize: 20Gi
---
# Crawls one site, once. The ArchiveNode must list the collection in spec.allowInCrawls.collections.
apiVersion: archivestream.io/v1alpha1
kind: Crawl
metadata:
  name: town-hall
spec:
  nodes:
    - name: library # an ArchiveNode of this namespace
  collection: news
  seeds: [https://example.org/]
  scope: Host # follow links on the host of each seed
  limits:
    pages: 5000
---
# Every Monday, two archives of this namespace and a partner divide a long list of sites. The first one owns the campaign.
apiVersion: archivestream.io/v1alpha1
kind: Crawl
metadata:
  name: elections
spec:
  nodes:
    - name: library
      capacity: 8
    - name: museum
  invite:
    - name: partner # a FederationPeer
  collection: elections
  seedsRefs:
    - name: election-sites # a ConfigMap with the key seeds
  scope: Host
  schedule: "0 3 * * 1"
---
# A collection of the ArchiveNode library, which allows it with:
#
#   allowInCollections: { names: [local-news], maxQuota: 500Gi }
apiVersion: archivestream.io/v1alpha1
kind: ArchiveCollection
metadata:
  # Also the name of the collection in its URLs.
  name: local-news
spec:
  nodeRef: { name: library }
  access: Public
  description: { title: Local news }
  embargo: 720h
  exclude: [example.org/obituaries]
  # Changing it needs the permission archivecollections/quota, which curators do not have.
  quota: 200Gi
  sources:
    - name: local-news-2020
      http: { urls: [https://files.example.org/news-2020.warc.gz] }
---
# The ArchiveNode library founds a group with three more archives.
apiVersion: archivestream.io/v1alpha1
kind: FederationGroup
metadata:
  name: heritage
spec:
  nodeRef: { name: library }
  space: 2Ti
  members:
    # In this namespace: it needs no further object.
    - nodeRef: { name: museum }
      space: 500Gi
    # In another namespace: it agrees as in federationgroup-join.yaml.
    - nodeRef: { namespace: city, name: records }
    # Outside the cluster.
    - nodeID: 5f2c8a0d41b7e9366c1d0e8f7a4b3c2d9e8f7a6b5c4d3e2f1a0b9c8d7e6f5a4b
      addresses: [https://archive.example.org]
---
# The ArchiveNode records joins the group heritage of the namespace archives, whose manifest lists it.
# To join a group outside the cluster, replace `join` by `invitationRef: { name: SECRET }`.
apiVersion: archivestream.io/v1alpha1
kind: FederationGroup
metadata:
  name: heritage
spec:
  nodeRef: { name: records }
  space: 1Ti # for the collections of the other members
  join:
    groupRef: { namespace: archives, name: heritage }
