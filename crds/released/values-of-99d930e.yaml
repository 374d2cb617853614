# Fields and values that 99d930e accepted, though some had no effect. `accepted` is their Accepted condition now.
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata:
  name: several-pods
  annotations:
    accepted: >-
      OpenSearchNotEnabled: spec.index.openSearch is not used; spec.updateStrategy.maxUnavailable has no effect;
      spec.search.timeout is 30s, which counts as 10s; spec.resources.requests.memory is 1500m, which is 2 bytes
spec:
  replicas: 3
  storage:
    objectStore:
      endpoint: https://s3.example
      bucket: warcs
  index:
    openSearch:
      endpoints: [https://search.example:9200]
      credentialsRef:
        name: search
  coordination:
    redis:
      urlRef:
        name: redis
  resources:
    requests:
      memory: 1500m
  search:
    timeout: 30s
  updateStrategy:
    maxUnavailable: 2
---
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata:
  name: own-key
  annotations:
    accepted: >-
      ValuesAdjusted: spec.crawl[news].limits.bytes is 100m, which is 1 byte; spec.identity.rotation has no effect;
      the operator sets app.kubernetes.io/name, archivestream.io/config-hash itself
spec:
  identity:
    secretRef:
      name: key
    rotation: "1"
  crawl:
    - name: news
      seeds: [https://news.example]
      schedule: 5/15 * * * *
      limits:
        bytes: 100m
  podTemplate:
    metadata:
      labels:
        app.kubernetes.io/name: news
      annotations:
        archivestream.io/config-hash: none
---
apiVersion: archivestream.io/v1alpha1
kind: SyncPolicy
metadata:
  name: yearly
  annotations:
    accepted: >-
      ValuesAdjusted: spec.interval is 9000h, which counts as 8760h; spec.limits.bandwidth is 1500m, which is 2 bytes
spec:
  nodeSelector: {}
  peerSelector: {}
  interval: 9000h
  limits:
    bandwidth: 1500m
---
apiVersion: archivestream.io/v1alpha1
kind: SyncPolicy
metadata:
  name: quarterly
  annotations:
    accepted: "Accepted: the spec is valid, and all fields take effect"
spec:
  nodeSelector: {}
  peerSelector: {}
  schedule: 5/15 * * * *
---
apiVersion: archivestream.io/v1alpha1
kind: SyncPolicy
metadata:
  name: nothing-left
  annotations:
    accepted: "InvalidSpec: spec.collections.exclude has every name of spec.collections.include"
spec:
  nodeSelector: {}
  peerSelector: {}
  interval: 1s
  collections:
    include: [web]
    exclude: [web]
