# Fills each collection but the inbox, here `papers`, from every listed archive that offers one of its name.
apiVersion: archivestream.io/v1alpha1
kind: SyncPolicy
metadata:
  name: papers
spec:
  nodeName: archive
  peerSelector: {}
  direction: Both
  collections: { exclude: [inbox] }
  interval: 5m
