# Made by `npm run generate` from crds/src. Do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: federationpeers.archivestream.io
spec:
  group: archivestream.io
  scope: Namespaced
  names:
    kind: FederationPeer
    listKind: FederationPeerList
    plural: federationpeers
    singular: federationpeer
    shortNames:
      - fpeer
    categories:
      - archivestream
  conversion:
    strategy: None
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Peer
          type: string
          jsonPath: .status.displayName
        - name: Origin
          type: string
          jsonPath: .spec.origin
        - name: Admission
          type: string
          jsonPath: .status.admission
        - name: Address
          type: string
          jsonPath: .status.address
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Reachable
          type: string
          jsonPath: .status.conditions[?(@.type=="Reachable")].reason
        - name: Route
          type: string
          jsonPath: .status.route
        - name: Connected
          type: integer
          jsonPath: .status.nodes.connected
          description: Nodes that are connected to it.
        - name: Matched
          type: integer
          jsonPath: .status.nodes.matched
          description: Nodes that should be connected.
        - name: Version
          type: string
          jsonPath: .status.advertised.version
        - name: Since
          type: date
          jsonPath: .status.conditions[?(@.type=="Reachable")].lastTransitionTime
          description: When Reachable changed last.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: NodeID
          type: string
          jsonPath: .spec.nodeID
          priority: 1
        - name: Suspended
          type: boolean
          jsonPath: .spec.suspend
          priority: 1
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          priority: 1
      schema:
        openAPIV3Schema:
          type: object
          description: "A remote archive: its identity, its endpoints, and whether it is admitted."
          required:
            - spec
          properties:
            apiVersion:
              type: string
              maxLength: 64
              description: "`archivestream.io/v1alpha1`."
            kind:
              type: string
              maxLength: 64
              description: "`FederationPeer`."
            metadata:
              type: object
            spec:
              type: object
              description: Who the peer is and what it may do.
              properties:
                nodeID:
                  type: string
                  minLength: 64
                  maxLength: 128
                  pattern: ^[0-9a-fA-F]{64}$
                  description: "Identity: SHA-256 of its public key, in hexadecimal. Immutable once set. Absent: With `asfp`, `nodeRef` or `invitationRef` must be set, or `admission` to `Pending`: then the id that the address claims is reported."
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[0-9a-fA-F]{64}$')
                      message: "must be a node id: 64 hexadecimal digits"
                      reason: FieldValueInvalid
                nodeRef:
                  type: object
                  required:
                    - name
                  x-kubernetes-map-type: atomic
                  description: "Instead of `nodeID` and `endpoints`: an ArchiveNode of this cluster, so that nodes and their peering can be applied together. Absent: `nodeID` or `invitationRef` identifies the peer."
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: Name of the ArchiveNode.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                          reason: FieldValueInvalid
                    namespace:
                      type: string
                      minLength: 1
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      description: "Its namespace. For another namespace, an approved FederationPeer there must name this side's ArchiveNode in turn, except for a block. Absent: This namespace."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                          reason: FieldValueInvalid
                invitationRef:
                  type: object
                  required:
                    - name
                  x-kubernetes-map-type: atomic
                  description: "Instead of `nodeID` and `endpoints`: a Secret with an invitation of the peer in the key `invitation`. An invitation is valid for one archive, so set `nodeName` if the namespace has several. Absent: `nodeID` or `nodeRef` identifies the peer."
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: Name of the object, in this namespace.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                          reason: FieldValueInvalid
                displayName:
                  type: string
                  minLength: 1
                  maxLength: 100
                  pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                  description: "Its name in status, Events and, unless administrators give another, on the archive's pages. Absent: See `status.displayName`."
                origin:
                  type: string
                  enum:
                    - Authored
                    - Discovered
                    - Invited
                    - Group
                  maxLength: 10
                  description: "Whether the object comes from a user, from discovery, from an invitation that was made or accepted at an archive, or from a group. Immutable. Absent: `Authored`."
                protocol:
                  type: string
                  enum:
                    - asfp
                    - memento
                    - cdx
                  maxLength: 7
                  description: "`memento` or `cdx` for an archive that runs other software, such as pywb or the Wayback Machine. It receives the addresses that readers look up. It is never trusted, and no SyncPolicy selects it. Absent: `asfp`."
                url:
                  type: string
                  maxLength: 2048
                  minLength: 1
                  description: "For `memento`, the base to which `timemap/link/` is appended. For `cdx`, the CDX server. Absent: Required with `memento` and `cdx`."
                  x-kubernetes-validations:
                    - rule: self.matches('^https?://[^/?#@ ]+(/[^?# ]*)?$')
                      message: url must be an http or https URL without user, query, fragment or space
                      reason: FieldValueInvalid
                replayURL:
                  type: string
                  maxLength: 2048
                  minLength: 1
                  description: "For `memento` and `cdx`: the base to which `TIMESTAMPid_/URL` is appended. OutbackCDX needs it. Absent: Taken from the TimeMap, or derived from `url`."
                  x-kubernetes-validations:
                    - rule: self.matches('^https?://[^/?#@ ]+(/[^?# ]*)?$')
                      message: replayURL must be an http or https URL without user, query, fragment or space
                      reason: FieldValueInvalid
                requestsPerMinute:
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 60000
                  description: "For `memento` and `cdx`: the limit for requests to its index, from each ArchiveNode. Absent: The limit that a well-known service has published, or else a default."
                invitedBy:
                  type: object
                  required:
                    - name
                    - nodeID
                  x-kubernetes-map-type: atomic
                  description: "For the origin `Invited`: the ArchiveNode that made or accepted the invitation. No other one trusts the peer, not even a later one with the same name and another identity."
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: Its name.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                          reason: FieldValueInvalid
                    nodeID:
                      type: string
                      minLength: 64
                      maxLength: 128
                      pattern: ^[0-9a-fA-F]{64}$
                      description: Its node id, by which it is recognised in a rebuilt cluster.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[0-9a-fA-F]{64}$')
                          message: "must be a node id: 64 hexadecimal digits"
                          reason: FieldValueInvalid
                    uid:
                      type: string
                      maxLength: 64
                      description: Its UID, by which it is recognised after a rotation of its identity.
                membership:
                  type: object
                  required:
                    - nodeName
                    - groups
                    - approved
                  x-kubernetes-map-type: atomic
                  description: "For the origin `Group`, written by the operator: what the archive reports. The object grants no trust, and is deleted when the membership ends."
                  properties:
                    nodeName:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: The ArchiveNode that shares a group with the peer.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                          reason: FieldValueInvalid
                    groups:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: set
                      description: Its names for these groups.
                      items:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                        description: Name.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits, - and _, with a letter or digit at both ends
                            reason: FieldValueInvalid
                    approved:
                      type: boolean
                      description: It has approved the member. Only then do SyncPolicies apply to the peer.
                endpoints:
                  type: array
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "The peer's endpoints. Absent: Those of the invitation, else those that the peer announces. A peer without any is reached over its own connection."
                  items:
                    type: object
                    required:
                      - name
                      - url
                    description: One address.
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        description: Name of the address.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                            reason: FieldValueInvalid
                      url:
                        type: string
                        maxLength: 2048
                        minLength: 1
                        description: https URL of its federation port, or its web address, at which nodes open a tunnel.
                        x-kubernetes-validations:
                          - rule: self.startsWith('https://')
                            message: "endpoints[].url must start with https://: nodes support TLS 1.3 only"
                            reason: FieldValueInvalid
                          - rule: "!self.startsWith('https://') || self.matches('^https://([^\\\\[\\\\]/?#@:\\\\s]+|\\\\[[0-9A-Fa-f:.]+\\\\])(:([0-9]{1,4}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]))?(/[^?#\\\\s]*)?$')"
                            message: "endpoints[].url must consist of https://, a host, and a port if it is not 443, and may have a path: no user, query, fragment or space"
                            reason: FieldValueInvalid
                      priority:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 1000
                        description: "Lower is tried first. Absent: 0."
                      region:
                        type: string
                        maxLength: 63
                        description: Region of the endpoint. An ArchiveNode declares its own region with the label `topology.kubernetes.io/region`. Nodes in the same region try this address first among those of equal priority, and copies are spread over regions.
                trust:
                  type: object
                  description: Additional requirements for the peer's credentials.
                  properties:
                    pins:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: set
                      description: "Digests of accepted public keys (SPKI). An empty list adds no requirement. Absent: Every key that the peer's identity has authorised."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 128
                        description: One digest.
                        x-kubernetes-validations:
                          - rule: self.matches('^sha256:[0-9a-f]{64}$')
                            message: "trust.pins[] must be sha256: followed by 64 lower-case hexadecimal digits"
                            reason: FieldValueInvalid
                    caRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: "Secret with `ca.crt`: the peer's certificate must be signed by it. Absent: As the ArchiveNode's `trust.require` says."
                      properties:
                        name:
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          description: Name of the object, in this namespace.
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                              message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                              reason: FieldValueInvalid
                    minVersion:
                      type: string
                      maxLength: 16
                      pattern: ^[0-9]{1,4}\.[0-9]{1,4}$
                      description: "Lowest protocol version accepted. Absent: Every version that the node supports."
                    expires:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      format: date-time
                      description: "When trust in the peer expires. Absent: Never."
                admission:
                  type: string
                  enum:
                    - Approved
                    - Pending
                    - Blocked
                  maxLength: 8
                  description: "Whether the peer is admitted. Absent: `Approved` for an authored peer or an approved member of a group, otherwise `Pending`."
                nodeSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  description: "ArchiveNodes of this namespace that peer with it. Absent: All of them."
                  properties:
                    matchLabels:
                      type: object
                      maxProperties: 64
                      description: Labels that must all be present with these values.
                      additionalProperties:
                        type: string
                        maxLength: 63
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        description: Label value.
                    matchExpressions:
                      type: array
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      description: Requirements that must all hold.
                      items:
                        type: object
                        required:
                          - key
                          - operator
                        description: One requirement.
                        properties:
                          key:
                            type: string
                            minLength: 1
                            maxLength: 317
                            description: Label key.
                          operator:
                            type: string
                            enum:
                              - In
                              - NotIn
                              - Exists
                              - DoesNotExist
                            maxLength: 12
                            description: How key and values relate.
                          values:
                            type: array
                            maxItems: 64
                            x-kubernetes-list-type: set
                            description: Values for In and NotIn; none for the others.
                            items:
                              type: string
                              maxLength: 63
                              pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                              description: Label value.
                  x-kubernetes-validations:
                    - rule: "!has(self.matchExpressions) || self.matchExpressions.all(one, one.key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$') && (one.operator in ['In', 'NotIn']) == (has(one.values) && one.values.size() > 0))"
                      message: nodeSelector.matchExpressions[] must have a valid label key; values are required with In and NotIn, and not allowed with Exists and DoesNotExist
                      reason: FieldValueInvalid
                nodeName:
                  type: string
                  minLength: 1
                  maxLength: 253
                  pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                  description: "Instead of `nodeSelector`: the one ArchiveNode of this namespace that peers with it. Absent: `nodeSelector` decides."
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                      message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                      reason: FieldValueInvalid
                weight:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 1000
                  description: "Searches prefer peers with a higher weight. With 0, searches and look-ups across archives skip it. It does not affect copies or crawls. Absent: 100."
                roles:
                  type: array
                  maxItems: 8
                  x-kubernetes-list-type: set
                  description: "What the peer is used for: `search` sends it queries, `store` lets policies copy files from it, `crawl` includes it in shared crawls. Campaigns need no role. With `search` and `index`, it is preferred for searches, and can answer for peers whose pages it has. A list replaces the default, so name every role that it keeps. Absent: All capabilities that it advertises, except `index`."
                  items:
                    type: string
                    enum:
                      - crawl
                      - store
                      - search
                      - index
                    maxLength: 6
                    description: One capability.
                suspend:
                  type: boolean
                  description: "Keep trust as it is, but do not connect. Absent: false."
              x-kubernetes-validations:
                - rule: "!(has(self.nodeID) && has(self.nodeRef))"
                  message: "a peer must not have two identities: remove nodeRef (remote node) or nodeID (ArchiveNode of this cluster)"
                  reason: FieldValueInvalid
                - rule: "!(has(self.nodeRef) && has(self.endpoints))"
                  message: "the operator knows the address of nodeRef: remove endpoints, or use nodeID instead of nodeRef"
                  fieldPath: .endpoints
                  reason: FieldValueForbidden
                - rule: "!has(oldSelf.nodeID) || (has(self.nodeID) && self.nodeID == oldSelf.nodeID)"
                  message: "nodeID is immutable once set: restore it, or create a new FederationPeer"
                  fieldPath: .nodeID
                  reason: FieldValueForbidden
                - rule: "(has(self.origin) ? self.origin : 'Authored') == (has(oldSelf.origin) ? oldSelf.origin : 'Authored')"
                  message: "origin is immutable: restore it, or create a new FederationPeer"
                  fieldPath: .origin
                  reason: FieldValueForbidden
                - rule: "!(has(self.origin) && self.origin == 'Discovered') || !has(self.suspend)"
                  message: "suspend is not for discovered peers: remove it, or set admission to Blocked"
                  fieldPath: .suspend
                  reason: FieldValueForbidden
                - rule: "!(has(self.origin) && self.origin == 'Discovered') || !has(self.nodeSelector)"
                  message: "nodeSelector is for authored peers: remove it, or write an authored peer with this nodeID"
                  fieldPath: .nodeSelector
                  reason: FieldValueForbidden
                - rule: "has(self.nodeID) || has(self.nodeRef) || (has(self.admission) ? self.admission != 'Approved' : (has(self.origin) && self.origin == 'Discovered')) || has(self.invitationRef) || (has(self.protocol) && self.protocol != 'asfp')"
                  message: "an approved peer needs an identity: set nodeID, nodeRef or invitationRef, or set admission to Pending to learn the id from its address"
                  fieldPath: .nodeID
                  reason: FieldValueRequired
                - rule: "!has(self.invitationRef) || (!has(self.nodeID) && !has(self.nodeRef) && (!has(self.origin) || self.origin == 'Authored'))"
                  message: "the invitation identifies the peer: remove nodeID, nodeRef and origin, or remove invitationRef"
                  fieldPath: .invitationRef
                  reason: FieldValueForbidden
                - rule: "!has(self.nodeName) || (!has(self.nodeSelector) && (!has(self.origin) || self.origin == 'Authored'))"
                  message: "nodeName is for authored peers without a nodeSelector: remove one of them"
                  fieldPath: .nodeName
                  reason: FieldValueForbidden
                - rule: "!has(self.invitedBy) || (has(self.origin) && self.origin == 'Invited' && has(self.nodeID) && !has(self.nodeSelector))"
                  message: "invitedBy needs origin Invited and a nodeID, and excludes nodeSelector: for other ArchiveNodes, write an authored peer with this nodeID"
                  fieldPath: .invitedBy
                  reason: FieldValueForbidden
                - rule: "!has(self.membership) || (has(self.origin) && self.origin == 'Group' && has(self.nodeID) && !(has(self.admission) || has(self.endpoints) || has(self.trust) || has(self.weight) || has(self.roles) || has(self.suspend) || has(self.nodeSelector) || has(self.displayName)))"
                  message: "a peer with membership only shows a member of a group: approve it in the FederationGroup; to block it, or for other settings, create a FederationPeer with this nodeID"
                  reason: FieldValueForbidden
                - rule: "!has(self.protocol) || self.protocol == 'asfp' || has(self.url)"
                  message: "the protocols memento and cdx need an address: set url"
                  fieldPath: .url
                  reason: FieldValueRequired
                - rule: "!has(self.url) || (has(self.protocol) && self.protocol != 'asfp')"
                  message: "url needs the protocol memento or cdx: set that, or remove url"
                  fieldPath: .protocol
                  reason: FieldValueRequired
                - rule: "!has(self.replayURL) || (has(self.protocol) && self.protocol != 'asfp')"
                  message: "replayURL needs the protocol memento or cdx: set that, or remove replayURL"
                  fieldPath: .protocol
                  reason: FieldValueRequired
                - rule: "!has(self.requestsPerMinute) || (has(self.protocol) && self.protocol != 'asfp')"
                  message: "requestsPerMinute needs the protocol memento or cdx: set that, or remove requestsPerMinute"
                  fieldPath: .protocol
                  reason: FieldValueRequired
                - rule: "!has(self.protocol) || self.protocol == 'asfp' || ((has(self.origin) ? self.origin : 'Authored') == 'Authored' && !(has(self.nodeID) || has(self.nodeRef) || has(self.invitationRef) || has(self.endpoints) || has(self.trust) || has(self.weight) || has(self.roles)))"
                  message: "an archive that speaks memento or cdx is never trusted as a node: set url, and remove nodeID, nodeRef, invitationRef, endpoints, trust, weight, roles and origin"
                  fieldPath: .protocol
                  reason: FieldValueForbidden
            status:
              type: object
              description: What the operator and the nodes observed.
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  minimum: -1
                  maximum: 9007199254740991
                  description: The generation this status is about.
                admission:
                  type: string
                  enum:
                    - Approved
                    - Pending
                    - Blocked
                  maxLength: 8
                  description: "`spec.admission`, or its default. `Blocked` also while every matched node blocks the peer."
                address:
                  type: string
                  maxLength: 2048
                  minLength: 1
                  description: The server that nodes connect to first.
                displayName:
                  type: string
                  minLength: 1
                  maxLength: 100
                  pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                  description: "`spec.displayName`, else the name that the archive's administrators gave it, else the one that it announces, else the name of an authored object."
                route:
                  type: string
                  maxLength: 16
                  description: "How the first connected node reaches it: `Direct`, `Tunnel`, `Reverse`, `Relay`, `Memento` or `CDX`."
                invitation:
                  type: object
                  required:
                    - secretName
                    - nodeID
                    - expires
                  description: The last valid invitation in `spec.invitationRef`, without its secret.
                  properties:
                    secretName:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: The Secret that it was read from.
                    nodeID:
                      type: string
                      minLength: 64
                      maxLength: 128
                      pattern: ^[0-9a-fA-F]{64}$
                      description: Node id of the inviter.
                    expires:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      format: date-time
                      description: Until when it can be accepted. Peering continues afterwards.
                    name:
                      type: string
                      minLength: 1
                      maxLength: 100
                      pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                      description: Name of the inviter.
                    endpoints:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: atomic
                      description: Addresses of the inviter.
                      items:
                        type: string
                        maxLength: 2048
                        minLength: 1
                        description: URL.
                advertised:
                  type: object
                  description: Facts that the peer claims about itself.
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 100
                      pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                      description: The name that it announces.
                    version:
                      type: string
                      maxLength: 64
                      description: Its program's version.
                    protocol:
                      type: object
                      description: Protocol versions it supports.
                      properties:
                        min:
                          type: string
                          maxLength: 16
                          description: Lowest.
                        max:
                          type: string
                          maxLength: 16
                          description: Highest.
                    collections:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      description: Collections it offers.
                      items:
                        type: string
                        maxLength: 63
                        description: Name.
                    endpoints:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: set
                      description: Addresses it advertises.
                      items:
                        type: string
                        maxLength: 2048
                        minLength: 1
                        description: URL.
                    digest:
                      type: string
                      maxLength: 71
                      description: Not set.
                nodes:
                  type: object
                  description: ArchiveNodes of this namespace.
                  properties:
                    matched:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Those that should peer with it.
                    connected:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Those that are connected to the peer.
                successor:
                  type: object
                  required:
                    - nodeID
                  description: The identity to which the archive moved, as signed by its former identity key or its recovery key.
                  properties:
                    nodeID:
                      type: string
                      minLength: 64
                      maxLength: 128
                      pattern: ^[0-9a-fA-F]{64}$
                      description: Its current node id.
                    manifest:
                      type: string
                      maxLength: 32768
                      description: The same FederationPeer with the new node id. Replacing this one with it is optional.
                formerNodeIDs:
                  type: array
                  maxItems: 64
                  x-kubernetes-list-type: set
                  description: Other ids that the archive had before it changed its key. SyncPolicies may name it by these.
                  items:
                    type: string
                    minLength: 64
                    maxLength: 128
                    pattern: ^[0-9a-fA-F]{64}$
                    description: Node id.
                firstSeenTime:
                  type: string
                  maxLength: 20
                  pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                  format: date-time
                  description: When a node saw it first.
                sources:
                  type: array
                  maxItems: 8
                  x-kubernetes-list-type: set
                  description: ArchiveNodes that saw it.
                  items:
                    type: string
                    minLength: 1
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    description: Name.
                trust:
                  type: object
                  description: Trust documents.
                  properties:
                    sequence:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: Sequence of the last document that added this peer.
                conditions:
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  description: State of the object; see the table of conditions for what to do about each.
                  items:
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    description: One condition.
                    properties:
                      type:
                        type: string
                        minLength: 1
                        maxLength: 316
                        description: One of Accepted, InvitationAccepted, Ready, Trusted, Reachable, Compatible, Reconciling, Stalled, Shadowed, Moved, Banned, Suspended.
                      status:
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                        maxLength: 7
                        description: Whether it holds.
                      reason:
                        type: string
                        minLength: 1
                        maxLength: 1024
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                        description: Machine-readable reason, as one word.
                      message:
                        type: string
                        maxLength: 32768
                        description: Human-readable explanation; for a problem, also the remedy.
                      lastTransitionTime:
                        type: string
                        maxLength: 20
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                        format: date-time
                        description: When `status` changed last.
                      observedGeneration:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 9007199254740991
                        description: The generation this condition is about.
              default:
                observedGeneration: -1
