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
