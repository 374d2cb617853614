apiVersion: archivestream.io/v1alpha1
kind: FederationPeer
metadata:
  name: county
spec:
  nodeID: from-ids.env
---
apiVersion: archivestream.io/v1alpha1
kind: SyncPolicy
metadata:
  name: county-maps
spec:
  nodeName: archive
  mirror: { name: county-maps, peerRef: { name: county }, collection: maps }
