apiVersion: archivestream.io/v1alpha1
kind: FederationPeer
metadata:
  name: city
spec:
  nodeID: from-ids.env
---
apiVersion: archivestream.io/v1alpha1
kind: SyncPolicy
metadata:
  name: city-news
spec:
  nodeName: archive
  mirror: { name: city-news, peerRef: { name: city }, collection: news }
