# The demo's federation: two archives that peer with each other, and one that copies what the other has.
# `kubectl explain archivenode.spec` (federationpeer, syncpolicy) lists the other fields; all are optional.
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata:
  name: library
  namespace: demo
  labels:
    role: source
spec:
  storage:
    # One volume of the cluster's default StorageClass. It can grow later, never shrink.
    size: 2Gi
  appearance:
    name: Ferndale Library Web Archive
    introduction: We keep the websites of free software, so that you can read, compare and cite them as they were.
    accentColor: "#1d5c4d"
  collections:
    # Uploads name the collection they go to; a public one can be read without a token.
    - name: manuals
      access: Public
    # Sites at several dates, for visitors with a browser.
    - name: python
      access: Public
      description:
        title: The Python community
        text: The manuals of well-known Python projects, and how they changed over the years.
        featured: true
      sites:
        - {
            host: docs.djangoproject.com,
            title: Django,
            description: A framework for web applications.,
            featured: true,
          }
        - { host: flask.palletsprojects.com, title: Flask, description: A small web framework. }
        - { host: docs.pytest.org, title: pytest, description: A tool for testing programs. }
        - { host: requests.readthedocs.io, title: Requests, description: A client for HTTP. }
        - { host: sphinx-doc.org, title: Sphinx, description: A generator of manuals. }
        - { host: mkdocs.org, title: MkDocs, description: Web sites from Markdown files. }
    - name: servers
      access: Public
      description:
        title: Servers and databases
        text: The sites of free software on which much of the web is built.
        featured: true
  discovery:
    # Archives that prove their identity become FederationPeers, which an administrator approves or blocks.
    mode: Propose
  endpoint:
    service:
      # The node's ports are opened on the cluster's machine, so that the demo needs no tunnel. List them with
      #   kubectl -n demo get service library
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
  namespace: demo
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
# The library trusts the annex. nodeRef names an ArchiveNode of this namespace; an archive elsewhere has nodeID and endpoints.
apiVersion: archivestream.io/v1alpha1
kind: FederationPeer
metadata:
  name: annex
  namespace: demo
spec:
  nodeRef:
    name: annex
  nodeSelector:
    matchLabels:
      role: source
---
# And the other direction: trust must be mutual.
apiVersion: archivestream.io/v1alpha1
kind: FederationPeer
metadata:
  name: library
  namespace: demo
  labels:
    copied: "yes"
spec:
  nodeRef:
    name: library
  nodeSelector:
    matchLabels:
      role: copy
---
# The annex copies the library's manuals that it does not have.
apiVersion: archivestream.io/v1alpha1
kind: SyncPolicy
metadata:
  name: manuals
  namespace: demo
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
