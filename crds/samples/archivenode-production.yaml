# An archive with the settings that production installations usually need.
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
      # Federation: trusted peers, and holders of the access token.
      access: Federation
      # Not shown before they are a year old.
      embargo: 8760h
      exclude:
        # Hidden from all read paths: a URL prefix, a host, or *.HOST for all subdomains.
        - https://example.org/private
    - name: workbench
      # Private: holders of the access token only.
      access: Private
  storage:
    size: 500Gi
    # A StorageClass of your cluster (kubectl get storageclass). Cannot be changed later, like accessMode.
    className: standard
    retention: Retain
  resources:
    requests:
      cpu: 500m
      memory: 1Gi
    limits:
      memory: 2Gi
  endpoint:
    service:
      # An external address; ClusterIP when absent.
      type: LoadBalancer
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
