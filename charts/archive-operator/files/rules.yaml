# What the operator may do where it manages ArchiveNodes. `why` and `unseen` are for the reader and not rendered:
# `unseen` names verbs that the request log of the tests does not show, each with the reason for keeping it.
- apiGroups: [archivestream.io]
  resources: [archivenodes, federationpeers, syncpolicies, crawls, federationgroups, archivecollections]
  verbs: [list, watch]
  why: caches of our kinds
  unseen:
    list: for API servers that refuse to stream lists, and for a new leader to check its record of a primary
- apiGroups: [archivestream.io]
  resources: [archivenodes]
  verbs: [patch]
  why: the annotations that record the replacement of a StatefulSet and accepted invitations, and the finalizer of nodes with spec.deletion.announce
- apiGroups: [archivestream.io]
  resources: [federationpeers]
  verbs: [create, patch, delete]
  why: peers that nodes discovered, proposed as Pending objects and approved where spec.discovery.mode is AutoAdmit, peers that are connected by an invitation, and members of groups; authored ones are never written
  unseen:
    create: applying an absent object is logged as patch and checked for create
    patch: needs a node with discovery that found a peer
    delete: a discovered peer that a user has declared, or that no node reports any more
- apiGroups: [archivestream.io]
  resources: [archivenodes/status, federationpeers/status, syncpolicies/status]
  verbs: [patch]
  why: status
- apiGroups: [archivestream.io]
  resources: [crawls/status, federationgroups/status, archivecollections/status]
  verbs: [patch]
  why: status
  unseen:
    patch: needs a Crawl, a FederationGroup or an ArchiveCollection
- apiGroups: [archivestream.io]
  resources: [archivenodes/finalizers]
  verbs: [update]
  why: owner references that block owner deletion
  unseen:
    update: checked by the plug-in OwnerReferencesPermissionEnforcement, never requested
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list, watch, create, patch, delete]
  why: keys, certificates, tokens and trust documents of nodes; the identity a user names; delete is for the identity of a deleted ArchiveNode whose spec.storage.retention was Delete
  unseen:
    list: for API servers that refuse to stream lists
    delete: only of nodes whose spec.storage.retention was Delete
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, list, watch, create, patch, delete]
  why: the file a node reads at start, and its federation document
  unseen:
    list: for API servers that refuse to stream lists
    delete: OwnerReferencesPermissionEnforcement requires it when an owner reference is restored; never requested
    create: applying an absent object is logged as patch and checked for create
- apiGroups: [""]
  resources: [services]
  verbs: [get, list, watch, create, patch, delete]
  why: children
  unseen:
    get: reads an object of another owner that has a child's name
    list: for API servers that refuse to stream lists
    delete: only that of a browser pod which is not needed any more; OwnerReferencesPermissionEnforcement requires it too
    create: applying an absent object is logged as patch and checked for create
- apiGroups: [""]
  resources: [serviceaccounts]
  verbs: [get, list, watch, create, patch, delete]
  why: the pods' account; deleted when spec.podTemplate names another
  unseen:
    get: reads an object of another owner that has a child's name
    list: for API servers that refuse to stream lists
    create: applying an absent object is logged as patch and checked for create
- apiGroups: [""]
  resources: [pods]
  verbs: [list, watch, delete]
  why: addresses of admin ports, and why a pod does not start; delete is for replacing pods in a rollout, the primary last
  unseen:
    list: for API servers that refuse to stream lists
    delete: only of pods with an outdated spec, and of a former primary that does not respond
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get, list, watch, patch, delete]
  why: growing volumes, and the labels and annotations of their claims
  unseen:
    get: only of those that spec.ingest names
    list: for API servers that refuse to stream lists
    delete: only of nodes whose spec.storage.retention was Delete
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
  why: the pods; delete is for replacing a StatefulSet while keeping its pods
  unseen:
    get: reads an object of another owner that has a child's name
    list: for API servers that refuse to stream lists
    create: applying an absent object is logged as patch and checked for create
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
  why: children of nodes with more than one replica
  unseen:
    get: reads an object of another owner that has a child's name
    list: for API servers that refuse to stream lists
    create: applying an absent object is logged as patch and checked for create
    patch: needs a node with more than one replica
    delete: needs a node that had more than one replica
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
  why: children; deleted when spec.networkPolicy is Disabled
  unseen:
    get: reads an object of another owner that has a child's name
    list: for API servers that refuse to stream lists
    create: applying an absent object is logged as patch and checked for create
- apiGroups: [monitoring.coreos.com]
  resources: [servicemonitors]
  verbs: [get, list, watch, create, patch, delete]
  why: children, where that kind exists
  unseen:
    get: reads an object of another owner that has a child's name
    list: for API servers that refuse to stream lists
    create: applying an absent object is logged as patch and checked for create
- apiGroups: [cert-manager.io]
  resources: [certificates]
  verbs: [get, list, watch, create, patch, delete]
  why: the federation port's certificate of nodes with spec.tls.certManager, where that kind exists
  unseen:
    get: reads an object of another owner that has a child's name
    list: for API servers that refuse to stream lists
    create: applying an absent object is logged as patch and checked for create
    patch: needs a node with spec.tls.certManager
    delete: when spec.tls names another source
- apiGroups: [gateway.networking.k8s.io]
  resources: [httproutes, tlsroutes]
  verbs: [get, list, watch, create, patch, delete]
  why: routes to nodes with spec.endpoint.gateway, where those kinds exist
  unseen:
    get: reads an object of another owner that has a child's name
    list: for API servers that refuse to stream lists
    create: applying an absent object is logged as patch and checked for create
    patch: needs a node with spec.endpoint.gateway
    delete: when spec.endpoint.gateway is removed
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [list, create, patch]
  why: Events on transitions; those of a StatefulSet whose pods are missing give the cause
  unseen:
    patch: a series of equal Events, which begins when one repeats within six minutes
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [list]
  why: notices another installation that serves the same class, which would undo this one's work
  unseen:
    list: an operator that runs without a Lease does not check
