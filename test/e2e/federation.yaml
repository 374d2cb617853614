# For federation.test.ts: two archives that trust each other. The annex copies what the library has.
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata:
  name: library
  labels:
    role: source
spec:
  storage:
    size: 2Gi
  collections:
    - name: manuals
      access: Public
  discovery:
    mode: Propose
  endpoint:
    service:
      type: NodePort
  resources:
    requests:
      cpu: 100m
      memory: 256Mi
    limits:
      memory: 1Gi
---
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata:
  name: annex
  labels:
    role: copy
spec:
  storage:
    size: 2Gi
  collections:
    - name: manuals
      access: Public
  endpoint:
    service:
      type: NodePort
  resources:
    requests:
      cpu: 100m
      memory: 256Mi
    limits:
      memory: 1Gi
---
apiVersion: archivestream.io/v1alpha1
kind: FederationPeer
metadata:
  name: annex
spec:
  nodeRef:
    name: annex
  nodeSelector:
    matchLabels:
      role: source
---
apiVersion: archivestream.io/v1alpha1
kind: FederationPeer
metadata:
  name: library
  labels:
    copied: "yes"
spec:
  nodeRef:
    name: library
  nodeSelector:
    matchLabels:
      role: copy
---
apiVersion: archivestream.io/v1alpha1
kind: SyncPolicy
metadata:
  name: manuals
spec:
  nodeSelector:
    matchLabels:
      role: copy
  peerSelector:
    matchLabels:
      copied: "yes"
  collections:
    include: [manuals]
  interval: 10s
