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
