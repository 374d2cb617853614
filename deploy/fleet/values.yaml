# Values of the operator's chart: what all archives have in common, and the order of upgrades.
archiveDefaults:
  resources:
    requests: { cpu: 50m, memory: 512Mi }
    limits: { memory: 2Gi }
  storage: { size: 10Gi }
  backup:
    # A Secret with this name is in each namespace. Without a schedule, the first backup starts at once, and one follows each day.
    destinationRef: { name: archive-backups }
    retention: { copies: 14 }

upgrade:
  # Archives without the label archivestream.io/wave follow after these.
  waves: [staging]
  waitingTime: 30m
