# The demo's federation: three archives on one whitelist. Two of them form a group, and the third copies by a SyncPolicy.
# `kubectl explain archivenode.spec` and `federationgroup.spec` list the other fields.
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata: { name: library }
spec:
  # One volume of the cluster's default StorageClass. It can grow later, never shrink.
  storage: { size: 2Gi }
  appearance:
    name: Ferndale Library Web Archive
    introduction: We keep the websites of our town, so that you can read, compare and cite them as they were.
    accentColor: "#1d5c4d"
  collections:
    - name: town
      access: Public
      group: ferndale
      copies: { minCopies: 2 }
      description:
        title: Life in Ferndale
        text: The council, newspaper, shops and clubs of a fictitious town, and how their sites changed over the years.
        featured: true
      sites:
        - { host: council.example, description: "Decisions, plans and public notices.", featured: true }
        - { host: courier.example, description: The valley's weekly newspaper. }
        - { host: buses.example, description: "Routes, timetables and fares." }
        - { host: bakery.example, description: "Bread, cakes and recipes." }
        - { host: playhouse.example, description: The programme of the town's theatre. }
        - { host: observatory.example, description: A club of amateur astronomers. }
    - name: nature
      access: Public
      description:
        title: Nature in the valley
        text: Surveys of the plants and animals around the fictitious town of Ferndale.
        featured: true
  # The demo writes the node ids into this Secret. Listed archives appear as FederationPeers.
  trust: { allowListRefs: [{ name: whitelist }] }
  discovery: { mode: Propose }
  # Readers connect directly, not through an Ingress.
  endpoint: { service: { type: NodePort } }
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 1Gi }
---
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata: { name: museum }
spec:
  storage: { size: 2Gi }
  appearance: { name: Ferndale Museum Web Archive }
  collections:
    - name: history
      access: Public
      description:
        title: Local history
        text: The mills and railways of the fictitious town of Ferndale.
        featured: true
    - name: software
      access: Public
      description:
        title: Software manuals
        text: The manual of the npm command, by npm, Inc. and contributors, under the Artistic License 2.0.
  trust: { allowListRefs: [{ name: whitelist }] }
  discovery: { mode: Propose }
  endpoint: { service: { type: NodePort } }
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 1Gi }
---
# The library founds a group. Members search each other, and keep read-only copies of the collections that name the group.
apiVersion: archivestream.io/v1alpha1
kind: FederationGroup
metadata: { name: ferndale }
spec:
  nodeRef: { name: library }
  # What each member offers to the others.
  space: 500Mi
  # nodeRef names an ArchiveNode; an archive elsewhere has nodeID and addresses.
  members:
    - { nodeRef: { name: museum }, space: 500Mi }
---
# The university is not in the group. It knows the others only through the whitelist.
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata: { name: university }
spec:
  storage: { size: 2Gi }
  appearance: { name: Alder University Web Archive }
  collections: [{ name: nature, access: Public }]
  trust: { allowListRefs: [{ name: whitelist }] }
  discovery: { mode: Propose }
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 1Gi }
---
# Fills each collection of the university from the peers that have one of the same name.
apiVersion: archivestream.io/v1alpha1
kind: SyncPolicy
metadata: { name: copy-nature }
spec:
  nodeName: university
  peerSelector: {}
  interval: 10s
