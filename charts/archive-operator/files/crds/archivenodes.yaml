# Made by `npm run generate` from crds/src. Do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: archivenodes.archivestream.io
spec:
  group: archivestream.io
  scope: Namespaced
  names:
    kind: ArchiveNode
    listKind: ArchiveNodeList
    plural: archivenodes
    singular: archivenode
    shortNames:
      - anode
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
        scale:
          specReplicasPath: .spec.replicas
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Replicas
          type: integer
          jsonPath: .status.readyReplicas
          description: Pods that are ready.
        - name: Version
          type: string
          jsonPath: .status.version.current
        - name: Peers
          type: integer
          jsonPath: .status.federation.peers.ready
          description: Peers that are ready.
        - name: Trust
          type: integer
          jsonPath: .status.trust.observedSequence
          description: Sequence of the trust document that every pod enforces.
        - name: Primary
          type: string
          jsonPath: .status.effective.primary
          description: The pod that accepts writes.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Copies
          type: string
          jsonPath: .status.conditions[?(@.type=="CopiesSufficient")].reason
          description: Whether its collections have enough verified copies.
        - name: Transfer
          type: string
          jsonPath: .status.transfer.summary
          description: Files, bytes, rate and estimated remaining time of running transfers.
        - name: NodeID
          type: string
          jsonPath: .status.nodeID
          priority: 1
        - name: Endpoint
          type: string
          jsonPath: .status.endpoints[0].url
          priority: 1
        - name: CertExpiry
          type: string
          jsonPath: .status.certificate.notAfter
          priority: 1
        - name: Suspended
          type: boolean
          jsonPath: .spec.suspend
          priority: 1
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          priority: 1
        - name: Size
          type: string
          jsonPath: .status.storage.files
          description: Size of its files, rounded.
        - name: LastBackup
          type: date
          jsonPath: .status.backup.lastSuccessTime
          description: Age of the last backup that succeeded.
        - name: Wave
          type: string
          jsonPath: .status.rollout.wave
          priority: 1
        - name: Rollout
          type: string
          jsonPath: .status.rollout.state
          priority: 1
      schema:
        openAPIV3Schema:
          type: object
          description: One web archive, with one federation identity.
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
              description: "`ArchiveNode`."
            metadata:
              type: object
            spec:
              type: object
              description: Desired state of the archive node.
              properties:
                className:
                  type: string
                  maxLength: 63
                  pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                  description: "The operator instance that manages this object, if a cluster has several. Absent: The default instance."
                displayName:
                  type: string
                  minLength: 1
                  maxLength: 64
                  pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                  description: "The name that it announces to peers, and in invitations. Absent: `appearance.name`, else the name of this object."
                version:
                  type: string
                  maxLength: 32
                  pattern: ^(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)(-[0-9A-Za-z.-]+)?$
                  description: "Release of the node program; `image` overrides. Absent: That of the chart's `nodeImage`."
                  x-kubernetes-validations:
                    - rule: self.matches(r'^(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)(-[0-9A-Za-z.-]+)?$')
                      message: must be a version such as 1.2.3, without v
                      reason: FieldValueInvalid
                image:
                  type: object
                  description: "Image of the node program. Absent: The chart's `nodeImage`."
                  properties:
                    repository:
                      type: string
                      minLength: 1
                      maxLength: 255
                      pattern: ^[a-zA-Z0-9][-a-zA-Z0-9._:/]*[a-zA-Z0-9]$
                      description: "Registry and path, without tag. Absent: That of the chart's `nodeImage`."
                    digest:
                      type: string
                      maxLength: 71
                      pattern: ^sha256:[0-9a-f]{64}$
                      description: Image digest. Preferred over a tag, because it is immutable.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^sha256:[0-9a-f]{64}$')
                          message: "must be sha256: and 64 hexadecimal digits in lower case"
                          reason: FieldValueInvalid
                    tag:
                      type: string
                      maxLength: 128
                      pattern: ^[a-zA-Z0-9_][-a-zA-Z0-9_.]{0,127}$
                      description: "Tag. Absent: `version`."
                    pullPolicy:
                      type: string
                      enum:
                        - Always
                        - IfNotPresent
                        - Never
                      maxLength: 12
                      description: "Image pull policy. Absent: That of the chart's `nodeImage`."
                    pullSecrets:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      description: Credentials for the registry.
                      items:
                        type: object
                        required:
                          - name
                        description: One Secret.
                        properties:
                          name:
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            description: Secret, in this namespace.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                reason: FieldValueInvalid
                  x-kubernetes-validations:
                    - rule: "!(has(self.digest) && has(self.tag))"
                      message: "image must not have both a tag and a digest: remove image.tag (or image.digest)"
                      reason: FieldValueInvalid
                replicas:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 32
                  default: 1
                  description: "Number of pods, each with its own volume. One is the primary and accepts writes: the first, unless another was promoted. The others are read replicas, which copy its files and keep serving while it is unavailable. With `storage.objectStore` they read the files from the bucket instead: see `readers` and `failover.promotableReplica`. 0 hibernates the node and keeps the volumes, except those of cache replicas. This is the only field with a stored default, because `kubectl scale` cannot read an absent field. Absent: 1, set by the API server."
                readers:
                  type: object
                  description: "With `storage.objectStore` or `storage.filesVolume`, all pods but the primary and that of `failover.promotableReplica` run in the StatefulSet `NAME-reader`, and their volumes are caches. Otherwise this has no effect. Absent: Cache volumes of `storage.size`."
                  properties:
                    cacheSize:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: "Size of each cache replica's volume, of the class `storage.className`; less than `512Mi` counts as `512Mi`. Four fifths of it hold the indexes and recently read files. A larger size expands existing volumes, a smaller one applies to new volumes. Absent: `storage.size`."
                      x-kubernetes-validations:
                        - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                          message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                          reason: FieldValueInvalid
                capabilities:
                  type: array
                  minItems: 1
                  maxItems: 4
                  x-kubernetes-list-type: set
                  description: "Capabilities that the node advertises and serves. Absent: All four."
                  items:
                    type: string
                    enum:
                      - crawl
                      - store
                      - search
                      - index
                    maxLength: 6
                    description: One capability.
                collections:
                  type: array
                  minItems: 1
                  maxItems: 256
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "Named sets of WARC files: the unit of sync and of access. The first one is the default for new items of `ingest` and `crawl`, and for `kubectl archive upload`. Absent: One collection `default` with `Public` access. With `allowInCollections`: none."
                  items:
                    type: object
                    required:
                      - name
                      - access
                    description: One collection.
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: Name, also the first part of the collection's URLs unless it has a public name.
                        x-kubernetes-validations:
                          - rule: self.matches('^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                            message: collections[].name must consist of lower-case letters, digits, - and _, and begin and end with a letter or digit
                            reason: FieldValueInvalid
                          - rule: "!(self in ['api', 'cdx', 'wasapi', 'timegate', 'timemap', 'memento', 'healthz', 'readyz', 'metrics', 'console'])"
                            message: "collections[].name must not be one of api cdx wasapi timegate timemap memento healthz readyz metrics console: the node serves those paths itself"
                            reason: FieldValueInvalid
                      access:
                        type: string
                        enum:
                          - Public
                          - Federation
                          - Private
                        maxLength: 10
                        description: "Who may read: `Public` anyone, `Federation` trusted peers and users with a role in it, `Private` only those users. Readers in `networks` need no role, and the access token has all roles."
                      embargo:
                        type: string
                        minLength: 2
                        maxLength: 32
                        pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                        description: "Captures younger than this are not shown. Whole files then need the role `contributor`; at a mirror, no role suffices. Write months as days: with `6m`, the collection is private. Absent: None."
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                            message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                            reason: FieldValueInvalid
                      networks:
                        type: array
                        maxItems: 64
                        x-kubernetes-list-type: set
                        description: "Networks from which anyone may read the collection, such as those of reading rooms. The pods must see the real client addresses. Absent: None."
                        items:
                          type: string
                          maxLength: 64
                          pattern: ^([0-9.]+/([12]?[0-9]|3[0-2])|[0-9a-fA-F:]+/([0-9]{1,2}|1[01][0-9]|12[0-8]))$
                          description: Network, such as `192.0.2.0/24`.
                          x-kubernetes-validations:
                            - rule: self.contains('/')
                              message: must be an address with a prefix length, such as 192.0.2.0/24 or 192.0.2.7/32
                              reason: FieldValueInvalid
                      exclude:
                        type: array
                        maxItems: 1000
                        x-kubernetes-list-type: atomic
                        description: "Captures to hide from all read paths: URLs or URL prefixes (`https://example.org/private`), hosts (`example.org`, `*.example.org` for all subdomains), SURT prefixes (`org,example)/private`). Query parameters are compared in alphabetical order. The Accepted condition reports invalid entries. Whole files then need the role `contributor`; at a mirror, no role suffices."
                        items:
                          type: string
                          minLength: 1
                          maxLength: 2048
                          description: URL, host or SURT prefix.
                      visibilityRules:
                        type: array
                        maxItems: 1000
                        x-kubernetes-list-type: atomic
                        description: "Allow lists, exceptions and periods. A rule is `allow` or `exclude`, an address as in `exclude` or `*`, and options: `exact`, `literal`, `from=2014`, `to=2015-06`, `newer=30d`, `older=10y`, `ignore-embargo`. The rule with the longest address decides. Pods of releases without these rules hide at least as much. Absent: None."
                        items:
                          type: string
                          maxLength: 2200
                          pattern: ^(allow|exclude) +[^ ]
                          description: One rule, such as `allow example.org/press to=2015`.
                      custodians:
                        type: array
                        maxItems: 64
                        x-kubernetes-list-type: atomic
                        description: "Trusted peers that may mirror every file, even if the collection is private, embargoed or partly excluded. They show only what this archive shows to the public. The files are not encrypted, so the administrators of these archives can read them. Absent: None."
                        items:
                          type: object
                          description: One archive.
                          properties:
                            peerRef:
                              type: object
                              required:
                                - name
                              x-kubernetes-map-type: atomic
                              description: Its FederationPeer. The item has no effect until that has a node id.
                              properties:
                                name:
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                  description: Name of the object, in this namespace.
                            nodeID:
                              type: string
                              minLength: 64
                              maxLength: 128
                              pattern: ^[0-9a-fA-F]{64}$
                              description: Its node id.
                          x-kubernetes-validations:
                            - rule: has(self.peerRef) != has(self.nodeID)
                              message: each item of collections[].custodians must have exactly one of peerRef and nodeID
                              reason: FieldValueInvalid
                      holders:
                        type: array
                        maxItems: 64
                        x-kubernetes-list-type: atomic
                        description: "The only peers that may mirror the collection, besides its custodians and campaign participants. Absent: Every peer that may download its files."
                        items:
                          type: object
                          description: One archive.
                          properties:
                            peerRef:
                              type: object
                              required:
                                - name
                              x-kubernetes-map-type: atomic
                              description: Its FederationPeer. The item has no effect until that has a node id.
                              properties:
                                name:
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                  description: Name of the object, in this namespace.
                            nodeID:
                              type: string
                              minLength: 64
                              maxLength: 128
                              pattern: ^[0-9a-fA-F]{64}$
                              description: Its node id.
                          x-kubernetes-validations:
                            - rule: has(self.peerRef) != has(self.nodeID)
                              message: each item of collections[].holders must have exactly one of peerRef and nodeID
                              reason: FieldValueInvalid
                      copies:
                        type: object
                        description: "How many archives, including this one, should hold each file. Defaults adapt so that `minCopies` ≤ `targetCopies` ≤ `maxCopies`. Mirrors with `divided` follow these numbers. The CopiesSufficient condition reports fewer than `minCopies` verified copies. Absent: 3 in a group; otherwise the `replication` of a SyncPolicy that covers the collection, if any."
                        properties:
                          minCopies:
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 100
                            description: "A file with fewer verified copies is at risk. Holders that divide a collection replace an unreachable copy at once if fewer than this remain, otherwise after 6 hours. A group replaces an unreachable holder after its grace period. Absent: 2; in a group, `targetCopies`."
                          targetCopies:
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 100
                            description: "Desired number of copies. Absent: 3; in a group, `minCopies` if that is set."
                          maxCopies:
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 100
                            description: "A divided mirror or a policy with `replication` deletes a surplus copy that it made once this many other archives have promised to keep the file. Absent: 5."
                        x-kubernetes-validations:
                          - rule: (!has(self.minCopies) || !has(self.targetCopies) || self.minCopies <= self.targetCopies) && (!has(self.targetCopies) || !has(self.maxCopies) || self.targetCopies <= self.maxCopies) && (!has(self.minCopies) || !has(self.maxCopies) || self.minCopies <= self.maxCopies)
                            message: "collections[].copies.minCopies, targetCopies and maxCopies must not decrease in this order: change one of them"
                            reason: FieldValueInvalid
                      group:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                        description: "Name of a group that the archive is in, usually that of its FederationGroup. Members of the group keep the copies that `copies` asks for. Absent: None."
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits, - and _, with a letter or digit at both ends
                            reason: FieldValueInvalid
                      quota:
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        maxLength: 32
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                        description: "Space that its files may take. At this size the collection accepts no more, except repairs, restores and what crawls have already captured. Absent: No limit."
                        x-kubernetes-validations:
                          - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                            message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                            reason: FieldValueInvalid
                          - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                            message: "collections[].quota is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                            reason: FieldValueInvalid
                      fullText:
                        type: boolean
                        description: "`false`: the text of its pages is not indexed or searched. Captures are still found by URL. If it is switched on later, the missing text is indexed then. Absent: `true`."
                      publicName:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                        description: "Another name for readers, which the links of its pages use. Its own name and former public names keep working. A name that is in use or reserved has no effect, and is reported. Absent: None."
                      aliases:
                        type: array
                        maxItems: 32
                        x-kubernetes-list-type: atomic
                        description: "Paths that the collection had in other software. Links below them are redirected. A path that several items of `spec.collections` in an ArchiveNode share leads to `/memento/`. An ArchiveCollection cannot take the path of another collection. Absent: None."
                        items:
                          type: string
                          maxLength: 255
                          pattern: ^(/|(/[^/?#]+)+)$
                          description: Such as `/Old_Name`, or `/` for links without a collection.
                      shortTimestamps:
                        type: string
                        enum:
                          - Start
                          - End
                        maxLength: 5
                        description: "Whether a link with `2014` in place of a timestamp shows the capture nearest to the start of that year, or to its end, as in pywb. Absent: `Start`."
                      description:
                        type: object
                        description: "How the collection is presented. If a field is also set in the browser, the later change applies, and a difference is reported. Absent: None."
                        properties:
                          title:
                            type: string
                            maxLength: 200
                            description: "Shown instead of the name. Absent: The name."
                          text:
                            type: string
                            maxLength: 10000
                            description: "What the collection holds. Absent: None."
                          featured:
                            type: boolean
                            description: "Show it first, and larger, on the home page. Absent: `false`."
                          silent:
                            type: boolean
                            description: "Report hidden pages to readers as not archived. Absent: `false`."
                      sites:
                        type: array
                        maxItems: 256
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                          - host
                        description: "Titles and descriptions of its sites, and which of them are featured. Others are set in the browser. Absent: None."
                        items:
                          type: object
                          required:
                            - host
                          description: One site.
                          properties:
                            host:
                              type: string
                              maxLength: 260
                              pattern: ^([-_.a-z0-9]+|\[[.:0-9a-f]+\])(:[0-9]{1,5})?$
                              description: Host in lower case, with the port if its URLs have one. `www.` makes no difference.
                            title:
                              type: string
                              maxLength: 200
                              description: "Title of the site. Absent: That of its front page."
                            description:
                              type: string
                              maxLength: 2000
                              description: "Shown on its card and its page. Absent: None."
                            featured:
                              type: boolean
                              description: "List it first. Absent: `false`."
                            unlisted:
                              type: boolean
                              description: "Leave it out of the list of sites. Its captures can still be found and read. Absent: `false`."
                ingest:
                  type: array
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "Sources that the node polls for WARC and ARC files. Absent: None."
                  items:
                    type: object
                    required:
                      - name
                    description: One source.
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        description: Name of the source, used in metrics and conditions.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                            reason: FieldValueInvalid
                      collection:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: "Collection that receives the files. Absent: The collection that is first when the item is added. Reordering `spec.collections` does not change it."
                      schedule:
                        type: string
                        minLength: 6
                        maxLength: 128
                        pattern: ^(@[a-z]+|[-0-9A-Za-z*/,?#]+( +[-0-9A-Za-z*/,?#]+){4})$
                        description: "When to poll for new files, in `timeZone`. Absent: Every five minutes, or less often for a large source with `inPlace`."
                        x-kubernetes-validations:
                          - rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|(?i:([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L))(,([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L)))*))$')
                            message: ingest[].schedule must have minute (0-59), hour (0-23), day of month (1-31), month (1-12) and day of week (0-7), as in 30 2 * * *, or one of @hourly @daily @weekly @monthly @yearly
                            reason: FieldValueInvalid
                      timeZone:
                        type: string
                        minLength: 1
                        maxLength: 64
                        pattern: ^[A-Za-z0-9_+/-]+$
                        description: "IANA name, such as `Europe/Berlin`, for `schedule`. Absent: UTC."
                        x-kubernetes-validations:
                          - rule: self != 'Local' && timestamp('2026-01-01T00:00:00Z').getHours(self) >= 0
                            message: ingest[].timeZone must be an IANA time zone name, such as Europe/Berlin or UTC
                            reason: FieldValueInvalid
                      inPlace:
                        type: boolean
                        description: "Index the files and serve them from the source, without copying them. The archive never writes or deletes there. URLs must support ranges. Pods of releases without this feature do not get the source. Absent: The files are copied into the archive's storage."
                      copy:
                        type: boolean
                        description: "With `inPlace`: also copy the files into the archive's storage, in the background. Each is served from the source until its copy is verified. The ArchiveNode's condition SourcesLoaded reports the progress. Absent: The files of a source with `inPlace` are not copied."
                      s3:
                        type: object
                        required:
                          - endpoint
                          - bucket
                        description: A bucket.
                        properties:
                          endpoint:
                            type: string
                            maxLength: 2048
                            minLength: 10
                            pattern: ^https?://[^\s]+$
                            description: URL of the S3 service that holds the files.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^https?://[^\s]+$')
                                message: must be a URL that begins with https:// or http:// and has no spaces
                                reason: FieldValueInvalid
                          bucket:
                            type: string
                            minLength: 3
                            maxLength: 63
                            pattern: ^[a-z0-9][-.a-z0-9]*[a-z0-9]$
                            description: Name of the bucket.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z0-9][-.a-z0-9]*[a-z0-9]$')
                                message: "must be the name of a bucket, without s3:// or a path: lower-case letters, digits, - and ."
                                reason: FieldValueInvalid
                          prefix:
                            type: string
                            maxLength: 512
                            description: "Key prefix inside the bucket. Absent: The whole bucket."
                          region:
                            type: string
                            maxLength: 64
                            description: "Region to sign requests for. Absent: `us-east-1`."
                          addressing:
                            type: string
                            enum:
                              - Path
                              - VirtualHost
                            maxLength: 11
                            description: "Where requests name the bucket. `Path`: in the path of the URL. `VirtualHost`: before the host of `endpoint`, as some services require. Absent: `Path`."
                          credentialsRef:
                            type: object
                            required:
                              - name
                            x-kubernetes-map-type: atomic
                            description: "Secret with `access-key-id` and `secret-access-key`, optionally `session-token`, and `ca.crt` if the service's certificate is from a private CA. Without `access-key-id`, the keys `AWS_ACCESS_KEY_ID`, `AWS_SECRET_ACCESS_KEY` and `AWS_SESSION_TOKEN` are used. New values need no restart. Without the two keys, access is as without a Secret. Absent: In an ArchiveNode, the role of `podTemplate.webIdentity`, if any. Otherwise requests are not signed."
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
                      azure:
                        type: object
                        required:
                          - endpoint
                          - bucket
                        description: A container of Azure Blob Storage.
                        properties:
                          endpoint:
                            type: string
                            maxLength: 2048
                            minLength: 10
                            pattern: ^https?://[^\s]+$
                            description: URL of the storage account, such as `https://NAME.blob.core.windows.net`.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^https?://[^\s]+$')
                                message: must be a URL that begins with https:// or http:// and has no spaces
                                reason: FieldValueInvalid
                          bucket:
                            type: string
                            minLength: 3
                            maxLength: 63
                            pattern: ^[a-z0-9][-a-z0-9]*[a-z0-9]$
                            description: Name of the container.
                          prefix:
                            type: string
                            maxLength: 512
                            description: "Prefix of the blob names. Absent: The whole container."
                          credentialsRef:
                            type: object
                            required:
                              - name
                            x-kubernetes-map-type: atomic
                            description: "Secret with `account-key` or `sas-token`, and optionally `ca.crt`. It also needs `host` in an ArchiveCollection, or if the host of `endpoint` is not one of Azure's. A change needs no restart. Absent: In an ArchiveNode, `podTemplate.azureIdentity`, if set. Otherwise requests are anonymous."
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
                      volume:
                        type: object
                        required:
                          - claimName
                        description: A volume mounted read-only.
                        properties:
                          claimName:
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            description: PersistentVolumeClaim.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                reason: FieldValueInvalid
                          path:
                            type: string
                            maxLength: 1024
                            description: "Folder inside the volume. Absent: Its root."
                      wasapi:
                        type: object
                        required:
                          - url
                        description: A WASAPI service, such as Archive-It.
                        properties:
                          url:
                            type: string
                            maxLength: 2048
                            minLength: 10
                            pattern: ^https?://[^\s]+$
                            description: URL of its `webdata` endpoint.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^https?://[^\s]+$')
                                message: must be a URL that begins with https:// or http:// and has no spaces
                                reason: FieldValueInvalid
                          sourceCollection:
                            type: string
                            maxLength: 253
                            description: "Collection at that service. Absent: All that the credentials give access to."
                          credentialsRef:
                            type: object
                            required:
                              - name
                            x-kubernetes-map-type: atomic
                            description: Secret with `username` and `password`, or `token`. Its key `host` must contain the host of `url`; otherwise the credentials are not sent.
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
                      http:
                        type: object
                        required:
                          - urls
                        description: Files to download from URLs.
                        properties:
                          urls:
                            type: array
                            minItems: 1
                            maxItems: 64
                            x-kubernetes-list-type: set
                            description: URLs of the files.
                            items:
                              type: string
                              maxLength: 2048
                              minLength: 10
                              pattern: ^https?://[^\s]+$
                              description: URL.
                              x-kubernetes-validations:
                                - rule: self.startsWith('https://') || self.startsWith('http://')
                                  message: must be a URL that begins with https:// or http:// and has no spaces
                                  reason: FieldValueInvalid
                    x-kubernetes-validations:
                      - rule: "[has(self.s3), has(self.volume), has(self.wasapi), has(self.http)].exists_one(one, one) || has(self.azure)"
                        message: "each item of ingest must have one source: set exactly one of s3, azure, volume, wasapi, http"
                        reason: FieldValueInvalid
                      - rule: "!has(self.azure) || !(has(self.s3) || has(self.volume) || has(self.wasapi) || has(self.http))"
                        message: "an item of ingest with azure can have no other source: move s3, volume, wasapi or http to another item"
                        reason: FieldValueInvalid
                      - rule: "!has(self.inPlace) || !self.inPlace || !has(self.wasapi)"
                        message: "an item of ingest with wasapi cannot have inPlace: remove inPlace, so that the files are copied"
                        reason: FieldValueInvalid
                      - rule: "!has(self.copy) || !self.copy || (has(self.inPlace) && self.inPlace)"
                        message: "an item of ingest without inPlace copies its files anyway: remove copy, or set inPlace"
                        reason: FieldValueInvalid
                crawl:
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "Crawls that the node runs. If `capabilities` is set, it must include `crawl`. Absent: None."
                  items:
                    type: object
                    required:
                      - name
                      - seeds
                    description: One crawl.
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        description: Name of the crawl.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                            reason: FieldValueInvalid
                      seeds:
                        type: array
                        minItems: 1
                        maxItems: 1000
                        x-kubernetes-list-type: set
                        description: Seed URLs.
                        items:
                          type: string
                          maxLength: 2048
                          minLength: 10
                          pattern: ^https?://[^\s]+$
                          description: URL.
                          x-kubernetes-validations:
                            - rule: self.startsWith('https://') || self.startsWith('http://')
                              message: must be a URL that begins with https:// or http:// and has no spaces
                              reason: FieldValueInvalid
                      collection:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: "Collection that receives the files. Absent: The collection that is first when the item is added. Reordering `spec.collections` does not change it."
                      scope:
                        type: string
                        enum:
                          - Page
                          - Prefix
                          - Host
                          - Domain
                        maxLength: 6
                        description: "Which links are followed: none, those below the folder of a seed, on its host, or on its registered domain. Embedded resources, such as images, are fetched from any host. Absent: `Prefix`."
                      depth:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 1000
                        description: "Maximum number of links followed from a seed. Absent: No limit."
                      linkedPages:
                        type: boolean
                        description: "Also capture the pages and documents one link outside the scope, regardless of `depth`. Absent: false."
                      limits:
                        type: object
                        description: "A crawl ends when it reaches any of these limits. Absent: 10,000 pages, 10 GiB, 24 hours."
                        properties:
                          pages:
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 100000000
                            description: Pages fetched.
                          bytes:
                            x-kubernetes-int-or-string: true
                            anyOf:
                              - type: integer
                              - type: string
                            maxLength: 32
                            pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                            description: Bytes received.
                            x-kubernetes-validations:
                              - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                                message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                                reason: FieldValueInvalid
                          duration:
                            type: string
                            minLength: 2
                            maxLength: 32
                            pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                            description: Running time, without pauses and downtime.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                                message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                                reason: FieldValueInvalid
                      hostLimits:
                        type: object
                        description: "Limits for each host. After `pages` is reached, only resources of pages are fetched from it. Absent: None."
                        properties:
                          pages:
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 100000000
                            description: Pages fetched from a host.
                          bytes:
                            x-kubernetes-int-or-string: true
                            anyOf:
                              - type: integer
                              - type: string
                            maxLength: 32
                            pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                            description: Bytes received from a host.
                            x-kubernetes-validations:
                              - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                                message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                                reason: FieldValueInvalid
                      politeness:
                        type: object
                        description: "Rate limits per host. Absent: A delay of 1s, one request at a time."
                        properties:
                          delay:
                            type: string
                            minLength: 2
                            maxLength: 32
                            pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                            description: Pause between two requests to a host. In a browser, it applies only to pages and to the data that controls request.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                                message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                                reason: FieldValueInvalid
                          perHost:
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 16
                            description: Concurrent requests to a host. A page in a browser counts as one.
                      exclude:
                        type: array
                        maxItems: 100
                        x-kubernetes-list-type: set
                        description: "Regular expressions (RE2). Matching URLs are not fetched. The Accepted condition reports invalid expressions. Absent: None."
                        items:
                          type: string
                          minLength: 1
                          maxLength: 512
                          description: Regular expression, such as `[.]zip$`.
                      ignoreRobots:
                        type: array
                        maxItems: 1000
                        x-kubernetes-list-type: set
                        description: "Hosts whose robots.txt is not obeyed, such as those under legal deposit. Absent: None."
                        items:
                          type: string
                          minLength: 1
                          maxLength: 260
                          description: "`example.org`, `*.example.org` for all subdomains, or `*` for all hosts."
                      seedsRef:
                        type: object
                        required:
                          - name
                        x-kubernetes-map-type: atomic
                        description: "ConfigMap whose key `seeds` has additional URLs, one per line. Compress long lists with gzip: a ConfigMap holds 1 MiB. Absent: Only `seeds`."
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
                      encoding:
                        type: string
                        minLength: 1
                        maxLength: 40
                        description: "Of lists of seeds that are not UTF-8 and have no byte order mark, such as `windows-1252`. Absent: Such a list is refused."
                      headers:
                        type: object
                        maxProperties: 16
                        description: "Additional request headers, such as `Accept-Language`, for the registered domains of the seeds. Use `session` for logins. Absent: None."
                        additionalProperties:
                          type: string
                          pattern: ^[ -~]*$
                          maxLength: 4000
                          description: Value.
                      userAgent:
                        type: string
                        pattern: ^[ -~]{1,500}$
                        maxLength: 500
                        description: "User agent of the crawler. The name after `(compatible;`, or else its first word, selects the rules in robots.txt; `Mozilla` counts as `archive-node`. Absent: `archive-node/1.0 (web archive)`; in a browser, appended to Chrome's."
                      contact:
                        type: string
                        pattern: ^[!-~]{1,200}$
                        maxLength: 200
                        description: "URL or e-mail address for site owners. It is added to the user agent. Absent: None."
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[!-~]{1,200}$')
                            message: must be a URL or an e-mail address in ASCII, without spaces
                            reason: FieldValueInvalid
                      schedule:
                        type: string
                        minLength: 6
                        maxLength: 128
                        pattern: ^(@[a-z]+|[-0-9A-Za-z*/,?#]+( +[-0-9A-Za-z*/,?#]+){4})$
                        description: "When to crawl, in `timeZone`. Absent: Once, and again when the seeds, the scope, the depth, the collection, `linkedPages`, `browser`, `session` or `share` change."
                        x-kubernetes-validations:
                          - rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|(?i:([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L))(,([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L)))*))$')
                            message: crawl[].schedule must have minute (0-59), hour (0-23), day of month (1-31), month (1-12) and day of week (0-7), as in 30 2 * * *, or one of @hourly @daily @weekly @monthly @yearly
                            reason: FieldValueInvalid
                      timeZone:
                        type: string
                        minLength: 1
                        maxLength: 64
                        pattern: ^[A-Za-z0-9_+/-]+$
                        description: "IANA name, such as `Europe/Berlin`, for `schedule`. Absent: UTC."
                        x-kubernetes-validations:
                          - rule: self != 'Local' && timestamp('2026-01-01T00:00:00Z').getHours(self) >= 0
                            message: crawl[].timeZone must be an IANA time zone name, such as Europe/Berlin or UTC
                            reason: FieldValueInvalid
                      browser:
                        type: boolean
                        description: "Open pages in Chromium, for sites that are rendered by JavaScript. Chromium runs in a separate pod: see `browser`. Absent: Scripts are not run."
                      interact:
                        type: boolean
                        description: "With `browser`: try the search, menus, tabs and other controls of pages, to record what they load on first use. Absent: true."
                      readOnlyPosts:
                        type: array
                        maxItems: 32
                        x-kubernetes-list-type: set
                        description: "URLs at which a POST only reads, so that controls may send it. Never passed to other archives. Absent: None."
                        items:
                          type: string
                          minLength: 1
                          maxLength: 512
                          pattern: ^https?://
                          description: With a final `/`, also all below it.
                      steps:
                        type: array
                        maxItems: 32
                        x-kubernetes-list-type: atomic
                        description: "Actions to perform in pages that the browser opens. Steps whose element is missing are skipped. Absent: Only the default behaviour for all pages."
                        items:
                          type: object
                          required:
                            - url
                            - do
                          description: Steps for some pages.
                          properties:
                            url:
                              type: string
                              minLength: 1
                              maxLength: 2048
                              description: URL prefix of the pages.
                            do:
                              type: array
                              minItems: 1
                              maxItems: 50
                              x-kubernetes-list-type: atomic
                              description: Steps, in order.
                              items:
                                type: object
                                description: One step.
                                properties:
                                  click:
                                    type: string
                                    minLength: 1
                                    maxLength: 1024
                                    description: CSS selector of an element to click.
                                  type:
                                    type: string
                                    maxLength: 1024
                                    description: Text to type, or option of a `select`.
                                  into:
                                    type: string
                                    minLength: 1
                                    maxLength: 1024
                                    description: CSS selector of the field that gets the text of `type`.
                                  wait:
                                    type: string
                                    minLength: 1
                                    maxLength: 1024
                                    description: CSS selector of an element to wait for, 10 seconds at most.
                                x-kubernetes-validations:
                                  - rule: "[has(self.click), has(self.type), has(self.wait)].exists_one(one, one) && has(self.type) == has(self.into)"
                                    message: "each item of crawl[].steps[].do must have one action: set click, or type with into, or wait"
                                    reason: FieldValueInvalid
                      proxy:
                        type: object
                        required:
                          - url
                        description: "A proxy for this crawl, for example in another country. Absent: That of the archive."
                        properties:
                          url:
                            type: string
                            maxLength: 280
                            description: Such as `http://proxy.example.org:3128`.
                            x-kubernetes-validations:
                              - rule: self.matches('^https?://[^/?#@* ]+/?$')
                                message: crawl[].proxy.url must consist of http:// or https://, a host, and optionally a port; put credentials into the Secret of credentialsRef
                                reason: FieldValueInvalid
                          credentialsRef:
                            type: object
                            required:
                              - name
                            x-kubernetes-map-type: atomic
                            description: "Secret with `username` and `password` for the proxy. New contents apply without a restart. Absent: No credentials are sent."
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
                      session:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        description: "Login that was saved by `archive-node session` or on the archive's page `/crawls/sessions`. The crawl waits for it. Absent: The crawl is not logged in."
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                            reason: FieldValueInvalid
                      publish:
                        type: boolean
                        description: "Stores what a login, a password or a secret header shows in a collection that is not Private. Absent: In such a collection, the captures wait on trial, and a campaign does not run."
                      share:
                        type: string
                        enum:
                          - Local
                          - Federation
                        maxLength: 10
                        description: "`Federation`: the sites are divided among the trusted peers that have the same crawl, that is, the same collection, seeds, scope, depth, `linkedPages`, schedule and time zone. Absent: `Local`: the node crawls all sites."
                browser:
                  type: object
                  description: "The pods in which Chromium opens pages for the archive. They have no secrets. Unless `networkPolicy.mode` is `Disabled`, their only network access is the connection from the archive. Absent: The chart's `archiveDefaults.browser`, else the default of each field."
                  properties:
                    mode:
                      type: string
                      enum:
                        - Auto
                        - Always
                        - Never
                      maxLength: 6
                      description: "`Auto`: pods run only while a crawl, check or thumbnail needs a browser. `Always`: one pod keeps running, so that users do not wait for it. `Never`: the archive has no browser. Absent: `Auto`."
                    maxPods:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 8
                      description: "Most pods at a time. Crawls for which they have no room wait. Absent: 1."
                    crawlsPerPod:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 8
                      description: "Crawls that share a pod, each with its own browser. A pod has one more browser for single pages. Absent: 3."
                    scaleDownDelay:
                      type: string
                      minLength: 2
                      maxLength: 32
                      pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                      description: "How long a pod keeps running after it was last needed. Absent: `5m`."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                          message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                          reason: FieldValueInvalid
                    resources:
                      type: object
                      description: "Resources of its container. Each crawl uses about 500 MB of memory while its browser runs. 1Gi of `ephemeral-storage` is requested unless an amount is given. Absent: 100m CPU and 256Mi of memory requested, at most 2Gi of memory."
                      properties:
                        requests:
                          type: object
                          maxProperties: 16
                          description: Resource requests.
                          additionalProperties:
                            x-kubernetes-int-or-string: true
                            anyOf:
                              - type: integer
                              - type: string
                            maxLength: 32
                            pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                            description: Amount.
                            x-kubernetes-validations:
                              - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                                message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                                reason: FieldValueInvalid
                        limits:
                          type: object
                          maxProperties: 16
                          description: Resource limits.
                          additionalProperties:
                            x-kubernetes-int-or-string: true
                            anyOf:
                              - type: integer
                              - type: string
                            maxLength: 32
                            pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                            description: Amount.
                            x-kubernetes-validations:
                              - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                                message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                                reason: FieldValueInvalid
                storage:
                  type: object
                  description: "Where WARC files are kept. Absent: See `size` and `className`."
                  properties:
                    size:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: "Size of each pod's volume, unless `readers.cacheSize` applies. It may grow, never shrink. Absent: The size at creation: the chart's `archiveDefaults.storage.size`, else `10Gi`."
                      x-kubernetes-validations:
                        - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                          message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                          reason: FieldValueInvalid
                    autoGrow:
                      type: object
                      required:
                        - limit
                      description: "Grows the volumes by half when less than 15 % of one is left. Those of cache replicas cause no growth, and grow only without `readers.cacheSize`. The StorageClass must allow expansion. `size` is not changed; `status.storage.capacity` has the current size. Absent: Volumes grow only when `size` is raised."
                      properties:
                        limit:
                          x-kubernetes-int-or-string: true
                          anyOf:
                            - type: integer
                            - type: string
                          maxLength: 32
                          pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                          description: Largest size to grow to.
                          x-kubernetes-validations:
                            - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                              message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                              reason: FieldValueInvalid
                    claimMetadata:
                      type: object
                      description: Labels and annotations of the claims, also of existing ones. The operator's own cannot be changed.
                      properties:
                        labels:
                          type: object
                          maxProperties: 64
                          description: Labels.
                          additionalProperties:
                            type: string
                            maxLength: 63
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                            description: Label value.
                        annotations:
                          type: object
                          maxProperties: 64
                          description: Annotations.
                          additionalProperties:
                            type: string
                            maxLength: 8192
                            description: Annotation value.
                    className:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: "StorageClass of the volumes. Immutable once set; existing volumes keep their class. Absent: The class at creation: the chart's `archiveDefaults.storage.className`, else the cluster's default."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                          reason: FieldValueInvalid
                    accessMode:
                      type: string
                      enum:
                        - ReadWriteOnce
                        - ReadWriteOncePod
                        - ReadWriteMany
                      maxLength: 16
                      description: "Access mode of the volumes. Immutable once set; existing volumes keep their access mode. Absent: `ReadWriteOnce`."
                    retention:
                      type: string
                      enum:
                        - Retain
                        - Delete
                      maxLength: 6
                      description: "What happens to the volumes and a generated identity when the ArchiveNode is deleted; the last value applies. `Delete` needs a running operator at that time, and also deletes promised and last copies of peers' files. Cache replicas always lose their volumes. Absent: `Retain`: an ArchiveNode of the same name reuses both."
                    filesVolume:
                      type: object
                      required:
                        - claimName
                      description: "A claim, such as a file share, that holds the WARC files in place of a bucket (see `objectStore`). It is used after `kubectl archive folder NAME init --for files`. It can be set later, but not changed or removed. Absent: WARC files on the pod's volume, or in `objectStore`."
                      properties:
                        claimName:
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          description: PersistentVolumeClaim in this namespace. All pods mount it, so several pods need `ReadWriteMany`.
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                              message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                              reason: FieldValueInvalid
                    objectStore:
                      type: object
                      required:
                        - endpoint
                        - bucket
                      description: "Bucket of an S3 service, or container of Azure Blob Storage, that holds the WARC files. The volume then keeps the indexes, new files, and recently read files; other files are evicted when less than a fifth is free. It can be set later, but not removed, and `bucket` and `prefix` cannot change. The access key needs permission to list, read, write and delete. Absent: WARC files on the pod's volume."
                      properties:
                        endpoint:
                          type: string
                          maxLength: 2048
                          minLength: 10
                          pattern: ^https?://[^\s]+$
                          description: URL of the S3 service that holds the WARC files.
                          x-kubernetes-validations:
                            - rule: self.matches(r'^https?://[^\s]+$')
                              message: must be a URL that begins with https:// or http:// and has no spaces
                              reason: FieldValueInvalid
                        bucket:
                          type: string
                          minLength: 3
                          maxLength: 63
                          pattern: ^[a-z0-9][-.a-z0-9]*[a-z0-9]$
                          description: Name of the bucket.
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9][-.a-z0-9]*[a-z0-9]$')
                              message: "must be the name of a bucket, without s3:// or a path: lower-case letters, digits, - and ."
                              reason: FieldValueInvalid
                        prefix:
                          type: string
                          maxLength: 512
                          description: "Key prefix inside the bucket. Absent: The whole bucket."
                        region:
                          type: string
                          maxLength: 64
                          description: "Region to sign requests for. Absent: `us-east-1`."
                        addressing:
                          type: string
                          enum:
                            - Path
                            - VirtualHost
                          maxLength: 11
                          description: "Where requests name the bucket. `Path`: in the path of the URL. `VirtualHost`: before the host of `endpoint`, as some services require. Absent: `Path`."
                        credentialsRef:
                          type: object
                          required:
                            - name
                          x-kubernetes-map-type: atomic
                          description: "Secret with `access-key-id` and `secret-access-key`, optionally `session-token`, and `ca.crt` if the service's certificate is from a private CA. Without `access-key-id`, the keys `AWS_ACCESS_KEY_ID`, `AWS_SECRET_ACCESS_KEY` and `AWS_SESSION_TOKEN` are used. New values need no restart. Without the two keys, access is as without a Secret. Absent: In an ArchiveNode, the role of `podTemplate.webIdentity`, if any. Otherwise requests are not signed."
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
                        encryption:
                          type: string
                          enum:
                            - AES256
                            - aws:kms
                            - aws:kms:dsse
                          maxLength: 12
                          description: "Server-side encryption that uploads request, for policies that require the header `x-amz-server-side-encryption`. A change applies to new objects. Absent: `aws:kms` with `kmsKey`. Otherwise the default of the bucket."
                        kmsKey:
                          type: string
                          minLength: 1
                          maxLength: 2048
                          pattern: ^[!-~]+$
                          description: "ARN of the KMS key for uploads. Absent: The service chooses the key."
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[!-~]+$')
                              message: must be the ARN or id of a key, without spaces
                              reason: FieldValueInvalid
                        provider:
                          type: string
                          enum:
                            - S3
                            - Azure
                          maxLength: 5
                          description: "With `Azure`, `endpoint` is the URL of the storage account and `bucket` a container. The Secret then has the keys of `ingest[].azure.credentialsRef`, or `podTemplate.azureIdentity` is used. `region`, `addressing`, `encryption` and `kmsKey` have no effect. Absent: `S3`."
                      x-kubernetes-validations:
                        - rule: "!has(self.kmsKey) || !has(self.encryption) || self.encryption != 'AES256'"
                          message: "AES256 uses no KMS key: set storage.objectStore.encryption to aws:kms, or remove kmsKey"
                          reason: FieldValueInvalid
                index:
                  type: object
                  description: "Where the full text is indexed. Captures are always indexed on the volumes. Absent: On the volumes."
                  properties:
                    openSearch:
                      type: object
                      required:
                        - endpoints
                      description: "OpenSearch 2.19 or 3.x, shared by all pods. Used only with `enabled: true`."
                      properties:
                        endpoints:
                          type: array
                          minItems: 1
                          maxItems: 8
                          x-kubernetes-list-type: set
                          description: URLs of the cluster.
                          items:
                            type: string
                            maxLength: 2048
                            minLength: 10
                            pattern: ^https?://[^\s]+$
                            description: URL.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^https?://[^\s]+$')
                                message: must be a URL that begins with https:// or http:// and has no spaces
                                reason: FieldValueInvalid
                        credentialsRef:
                          type: object
                          required:
                            - name
                          x-kubernetes-map-type: atomic
                          description: Secret with `username` and `password`.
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
                        caRef:
                          type: object
                          required:
                            - name
                          x-kubernetes-map-type: atomic
                          description: "CA that signed the server's certificate. Absent: The public CAs of the image; for OpenSearch, also `additionalCAs`."
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              description: Secret, in this namespace.
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                  message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                  reason: FieldValueInvalid
                            key:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[-._a-zA-Z0-9]+$
                              description: "Key inside it. Absent: `ca.crt`."
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[-._a-zA-Z0-9]+$')
                                  message: must be a key of letters, digits, -, _ and .
                                  reason: FieldValueInvalid
                        enabled:
                          type: boolean
                          description: "`true` copies the full text to OpenSearch while the archive keeps serving, and then switches searches to it. `false` returns to the embedded index. Absent: `false`."
                        embeddedIndex:
                          type: string
                          enum:
                            - Keep
                            - Delete
                          maxLength: 6
                          description: "`Keep`: the index on each volume stays up to date, for failures of OpenSearch and for a rollback. `Delete`: it is deleted once OpenSearch serves searches. Setting `Keep` again rebuilds it. Absent: `Keep`."
                        indexName:
                          type: string
                          maxLength: 200
                          pattern: ^[a-z0-9][-_a-z0-9]*$
                          description: "Name for this archive, unique in the OpenSearch cluster. The archive uses only indexes and aliases named `INDEXNAME.*`. A change fills a new index. Absent: `archive_NAMESPACE_NAME`."
                        shards:
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 1024
                          description: "Primary shards. Applies when the index is created. Absent: 1."
                coordination:
                  type: object
                  description: "Where state is kept that the pods of a node share, or that should survive a restart. Absent: The memory of the pod."
                  properties:
                    redis:
                      type: object
                      required:
                        - urlRef
                      description: Redis for replay protection of signed peer requests, and for caching search results for `search.cacheTtl`. While it is unavailable, signed requests are refused with 503 and results are not cached; everything else keeps working. Its user needs `+get +set ~archivestream:*`, and `+incr` to share rate limits between pods. Its `maxmemory-policy` must be `noeviction`, or requests could be replayed.
                      properties:
                        urlRef:
                          type: object
                          required:
                            - name
                          x-kubernetes-map-type: atomic
                          description: Secret with the URL, `rediss://USER:PASSWORD@HOST:PORT`, or one that begins with `rediss+sentinel://` or `rediss+cluster://`. A changed URL reaches the pods without a restart.
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              description: Secret, in this namespace.
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                  message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                  reason: FieldValueInvalid
                            key:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[-._a-zA-Z0-9]+$
                              description: "Key inside it. Absent: `url`."
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[-._a-zA-Z0-9]+$')
                                  message: must be a key of letters, digits, -, _ and .
                                  reason: FieldValueInvalid
                        caRef:
                          type: object
                          required:
                            - name
                          x-kubernetes-map-type: atomic
                          description: "CA that signed the server's certificate. Absent: The public CAs of the image; for OpenSearch, also `additionalCAs`."
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              description: Secret, in this namespace.
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                  message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                  reason: FieldValueInvalid
                            key:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[-._a-zA-Z0-9]+$
                              description: "Key inside it. Absent: `ca.crt`."
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[-._a-zA-Z0-9]+$')
                                  message: must be a key of letters, digits, -, _ and .
                                  reason: FieldValueInvalid
                resources:
                  type: object
                  description: "Resources of the node's container. While indexing, it uses about 500 MB of memory. Absent: The chart's `archiveDefaults.resources`, else 100m CPU and 512Mi of memory requested, no limit."
                  properties:
                    requests:
                      type: object
                      maxProperties: 16
                      description: Resource requests.
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        maxLength: 32
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                        description: Amount.
                        x-kubernetes-validations:
                          - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                            message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                            reason: FieldValueInvalid
                    limits:
                      type: object
                      maxProperties: 16
                      description: Resource limits.
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        maxLength: 32
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                        description: Amount.
                        x-kubernetes-validations:
                          - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                            message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                            reason: FieldValueInvalid
                scheduling:
                  type: object
                  description: Pod scheduling.
                  properties:
                    topologySpread:
                      type: object
                      description: "How pods spread over zones and cluster nodes. Absent: `Auto`."
                      properties:
                        mode:
                          type: string
                          enum:
                            - Auto
                            - Disabled
                            - Custom
                          maxLength: 8
                          description: "`Auto`: by zone, then by host, best effort. `Custom`: the constraints below. Absent: `Auto`."
                        constraints:
                          type: array
                          minItems: 1
                          maxItems: 4
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - topologyKey
                          description: Custom constraints.
                          items:
                            type: object
                            required:
                              - topologyKey
                              - maxSkew
                              - whenUnsatisfiable
                            description: As in a pod's topologySpreadConstraints; the selector is the node's pods.
                            properties:
                              topologyKey:
                                type: string
                                minLength: 1
                                maxLength: 317
                                description: Label of cluster nodes, e.g. `topology.kubernetes.io/zone`.
                              maxSkew:
                                type: integer
                                format: int32
                                minimum: 1
                                maximum: 32
                                description: Largest difference in pods.
                              whenUnsatisfiable:
                                type: string
                                enum:
                                  - DoNotSchedule
                                  - ScheduleAnyway
                                maxLength: 14
                                description: What happens if the constraint cannot be met.
                      x-kubernetes-validations:
                        - rule: (has(self.mode) && self.mode == 'Custom') == has(self.constraints)
                          message: "scheduling.topologySpread.constraints and mode Custom require each other: set both, or remove the constraints and use Auto or Disabled"
                          fieldPath: .constraints
                          reason: FieldValueInvalid
                identity:
                  type: object
                  description: "The key that identifies the node. Absent: The operator generates and stores one."
                  properties:
                    secretRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: "Secret with `identity.key` (Ed25519, PKCS#8 PEM). Whether it is set is fixed at creation. Absent: The operator generates the key in Secret `<name>-identity`."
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
                    rotation:
                      type: string
                      maxLength: 64
                      description: "Any text. A change rotates the identity key. The old key signs the new one, so peers that trust the old node id also trust the new one. Has no effect on a key from `secretRef`. Absent: The key is not rotated."
                tls:
                  type: object
                  description: "Certificate of the federation port. The identity does not depend on it. Absent: Self-signed, ECDSA P-256, renewed by the operator."
                  properties:
                    secretRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: Secret of type kubernetes.io/tls. Pods pick up changes to it without a restart.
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
                    certManager:
                      type: object
                      required:
                        - issuerRef
                      description: "A certificate from cert-manager, in Secret `<name>-certificate`: for the host of `endpoint.advertised`, or for the Service's names without one."
                      properties:
                        issuerRef:
                          type: object
                          required:
                            - name
                          x-kubernetes-map-type: atomic
                          description: The issuer.
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              description: Name of the issuer.
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                  message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                  reason: FieldValueInvalid
                            kind:
                              type: string
                              maxLength: 63
                              pattern: ^[A-Z][A-Za-z0-9]*$
                              description: "Its kind: `Issuer`, `ClusterIssuer`, or the kind of an external issuer in `group`. Absent: `Issuer`."
                            group:
                              type: string
                              maxLength: 253
                              description: "Its API group. Absent: `cert-manager.io`."
                  x-kubernetes-validations:
                    - rule: "!(has(self.secretRef) && has(self.certManager))"
                      message: "tls must have only one source: remove tls.secretRef or tls.certManager"
                      reason: FieldValueInvalid
                trust:
                  type: object
                  description: "Which peers are trusted. Absent: `Private` with `KeyOrCA`."
                  properties:
                    mode:
                      type: string
                      enum:
                        - Public
                        - Private
                      maxLength: 7
                      description: "`Private`: only trusted peers, members of its groups, and archives in its campaigns. `Public`: also unknown nodes that prove their key, with the lowest quotas. Absent: `Private`."
                    require:
                      type: string
                      enum:
                        - Key
                        - CA
                        - KeyOrCA
                        - KeyAndCA
                      maxLength: 8
                      description: "What a peer must present to be trusted. Absent: `KeyOrCA`."
                    allowListRefs:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      description: "Whitelists: Secrets whose key `node-ids` has one trusted node id per line; `#` starts a comment."
                      items:
                        type: object
                        required:
                          - name
                        description: One Secret.
                        properties:
                          name:
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            description: Secret, in this namespace.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                reason: FieldValueInvalid
                    caBundleRefs:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      description: CAs whose certificates are accepted.
                      items:
                        type: object
                        required:
                          - name
                        description: One CA bundle.
                        properties:
                          name:
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            description: Secret or ConfigMap, in this namespace.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                reason: FieldValueInvalid
                          kind:
                            type: string
                            enum:
                              - Secret
                              - ConfigMap
                            maxLength: 9
                            description: "Kind of the object. Absent: `Secret`."
                          key:
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[-._a-zA-Z0-9]+$
                            description: "Key inside it, with PEM certificates or a SPIFFE bundle, as cert-manager, trust-manager and SPIRE write them. SPIRE's own default is `bundle.crt`. Absent: `ca.crt`."
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[-._a-zA-Z0-9]+$')
                                message: must be a key of letters, digits, -, _ and .
                                reason: FieldValueInvalid
                    userEntries:
                      type: string
                      enum:
                        - Allowed
                        - Forbidden
                      maxLength: 9
                      description: "Whether administrators of the archive may add their own peers and policies, in the browser or by command. With `Forbidden`, existing ones have no effect. They can always block and name a peer. Absent: `Allowed`."
                    revocation:
                      type: object
                      description: How quickly a removed peer loses access.
                      properties:
                        push:
                          type: string
                          enum:
                            - Auto
                            - Disabled
                          maxLength: 8
                          description: "`Auto` also pushes the trust document to each pod; `Disabled` waits until the kubelet updates the mounted Secret. Absent: `Auto`."
                    grace:
                      type: string
                      minLength: 2
                      maxLength: 32
                      pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                      description: "How long a pin that was replaced in a FederationPeer stays valid alongside the new one, so that the peer can change its key in that time; `0s` ends it at once. Absent: `24h`."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                          message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                          reason: FieldValueInvalid
                discovery:
                  type: object
                  description: "How peers that are discovered by gossip are handled. Absent: `Disabled`."
                  properties:
                    mode:
                      type: string
                      enum:
                        - Disabled
                        - Observe
                        - Propose
                        - AutoAdmit
                      maxLength: 9
                      description: "`Observe` counts discovered peers (metric `archivestream_discovered_peers` of the node), `Propose` creates FederationPeers and approves those of `trust.allowListRefs`, `AutoAdmit` also approves those that `admitSelector` matches and that present a certificate from a CA in `trust.caBundleRefs`. Absent: `Disabled`."
                    seeds:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: set
                      description: "Addresses to contact first. They may be private. Absent: The approved peers."
                      items:
                        type: string
                        maxLength: 2048
                        minLength: 1
                        description: https URL.
                        x-kubernetes-validations:
                          - rule: self.startsWith('https://')
                            message: "discovery.seeds[] must start with https://: nodes support TLS 1.3 only"
                            reason: FieldValueInvalid
                          - rule: "!self.startsWith('https://') || self.matches('^https://([^\\\\[\\\\]/?#@:\\\\s]+|\\\\[[0-9A-Fa-f:.]+\\\\])(:([0-9]{1,4}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]))?(/[^?#\\\\s]*)?$')"
                            message: "discovery.seeds[] must consist of https://, a host, and a port if it is not 443, and may have a path: no user, query, fragment or space"
                            reason: FieldValueInvalid
                    allowNetworks:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      description: "Private networks in which the addresses that peers advertise may lie, as with `--allow-net`. It does not apply to crawls or sources. Absent: Only public addresses, seeds and configured endpoints."
                      items:
                        type: string
                        maxLength: 64
                        pattern: ^([0-9.]+/([12]?[0-9]|3[0-2])|[0-9a-fA-F:]+/([0-9]{1,2}|1[01][0-9]|12[0-8]))$
                        description: Network, such as `192.0.2.0/24`.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([0-9.]+/([12]?[0-9]|3[0-2])|[0-9a-fA-F:]+/([0-9]{1,2}|1[01][0-9]|12[0-8]))$')
                            message: must be an address with a prefix length, such as 192.0.2.0/24 or 192.0.2.7/32
                            reason: FieldValueInvalid
                    maxPeers:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 2000
                      description: "Maximum number of discovered peers. Absent: 200."
                    ttl:
                      type: string
                      minLength: 2
                      maxLength: 32
                      pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                      description: "A discovered peer that no node reports any more is removed after this time, unless a user approved or blocked it; at least `1h`. Absent: `72h`."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                          message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                          reason: FieldValueInvalid
                        - rule: "self.matches(r'^([0-9]{1,5}(h|m|s|ms)){1,4}$') ? duration(self) >= duration('1h') : !self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$') || (int('0' + self.find('[0-9]+y').replace('y', '')) * 366 + int('0' + self.find('[0-9]+w').replace('w', '')) * 7 + int('0' + self.find('[0-9]+d').replace('d', '')) * 1) * 86400 + duration('0' + self.find('([0-9]+[hms]+)+$')).getSeconds() >= duration('1h').getSeconds()"
                          message: discovery.ttl must be at least 1h
                          reason: FieldValueInvalid
                    admitSelector:
                      type: object
                      x-kubernetes-map-type: atomic
                      description: "Labels of the discovered FederationPeers that `AutoAdmit` may approve; `{}` matches all. The approval lasts while they present such a certificate and this rule matches them. A user's decision in `admission` always takes precedence. Absent: None."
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
                          message: discovery.admitSelector.matchExpressions[] must have a valid label key; values are required with In and NotIn, and not allowed with Exists and DoesNotExist
                          reason: FieldValueInvalid
                    deny:
                      type: array
                      maxItems: 256
                      x-kubernetes-list-type: set
                      description: Node ids that are never admitted.
                      items:
                        type: string
                        minLength: 64
                        maxLength: 128
                        pattern: ^[0-9a-fA-F]{64}$
                        description: Node id.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[0-9a-fA-F]{64}$')
                            message: "must be a node id: 64 hexadecimal digits"
                            reason: FieldValueInvalid
                  x-kubernetes-validations:
                    - rule: "!has(self.mode) || self.mode != 'AutoAdmit' || has(self.admitSelector)"
                      message: "discovery.mode AutoAdmit needs a limit: set discovery.admitSelector, or use mode Propose"
                      fieldPath: .admitSelector
                      reason: FieldValueRequired
                relay:
                  type: object
                  required:
                    - mode
                  description: "Relays encrypted connections between trusted peers or group members that cannot reach each other. A change applies immediately. Absent: Administrators of the archive decide, in the browser or by command. It is off until then."
                  properties:
                    mode:
                      type: string
                      enum:
                        - Enabled
                        - Disabled
                      maxLength: 8
                      description: Whether the archive relays.
                    bandwidth:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: "Bytes per second for all relayed connections together; at least `64Ki`. Absent: `10Mi`."
                      x-kubernetes-validations:
                        - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                          message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                          reason: FieldValueInvalid
                        - rule: "type(self) == int ? self >= 65536 : !isQuantity(self) || !quantity(self).isLessThan(quantity('64Ki'))"
                          message: relay.bandwidth must be at least 64Ki
                          reason: FieldValueInvalid
                endpoint:
                  type: object
                  description: "How the node is reached. Absent: Inside the cluster, by a ClusterIP Service."
                  properties:
                    advertised:
                      type: string
                      maxLength: 2048
                      minLength: 1
                      description: "The https URL at which peers connect directly to the `federation` port. With only `endpoint.publicURL`, they use a tunnel, which costs more processor time. Absent: The address of its load balancer, if it has one, else the Service's name in the cluster."
                      x-kubernetes-validations:
                        - rule: self.startsWith('https://')
                          message: "endpoint.advertised must start with https://: nodes support TLS 1.3 only"
                          reason: FieldValueInvalid
                        - rule: "!self.startsWith('https://') || self.matches('^https://([^\\\\[\\\\]/?#@:\\\\s]+|\\\\[[0-9A-Fa-f:.]+\\\\])(:([0-9]{1,4}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]))?(/[^?#\\\\s]*)?$')"
                          message: "endpoint.advertised must consist of https://, a host, and a port if it is not 443, and may have a path: no user, query, fragment or space"
                          reason: FieldValueInvalid
                    publicURL:
                      type: string
                      maxLength: 260
                      description: "Address at which readers open the archive, such as `https://archive.example.org` or `https://example.org/wayback/`. It is used for OpenID logins, links and notifications. With https, peers that cannot reach `endpoint.advertised` connect here through a WebSocket, so an ordinary Ingress or HTTPRoute is enough for them. Its host is added to the HTTPRoute, which matches only its path. A change restarts the pods. Absent: The address of each request."
                      x-kubernetes-validations:
                        - rule: self.matches('^https?://[^/?#@* ]+(/[-A-Za-z0-9_][-A-Za-z0-9_.~]*)*/?$')
                          message: endpoint.publicURL must consist of https:// or http://, a host, and optionally a port and a path of letters, digits and -._~
                          reason: FieldValueInvalid
                    mtls:
                      type: object
                      description: "A separate port (8445) on which peers authenticate with a client certificate, so that their requests need no session or signature. Peers that cannot reach it use the federation port. Absent: The port is closed."
                      properties:
                        mode:
                          type: string
                          enum:
                            - Enabled
                            - Disabled
                          maxLength: 8
                          description: "Whether the port is open. A change restarts the pods. Absent: `Disabled`."
                        advertised:
                          type: string
                          maxLength: 2048
                          minLength: 1
                          description: "The https URL of this port that is advertised to peers. Proxies in front of it must use TLS passthrough. Peers connect to ports other than 443, 8443 and 8445 only if their NetworkPolicy allows it. Absent: The host of `endpoint.advertised`, or of its default, with port 8445."
                          x-kubernetes-validations:
                            - rule: self.startsWith('https://')
                              message: "endpoint.mtls.advertised must start with https://: nodes support TLS 1.3 only"
                              reason: FieldValueInvalid
                            - rule: "!self.startsWith('https://') || self.matches('^https://([^\\\\[\\\\]/?#@:\\\\s]+|\\\\[[0-9A-Fa-f:.]+\\\\])(:([0-9]{1,4}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]))?(/[^?#\\\\s]*)?$')"
                              message: "endpoint.mtls.advertised must consist of https://, a host, and a port if it is not 443, and may have a path: no user, query, fragment or space"
                              reason: FieldValueInvalid
                      x-kubernetes-validations:
                        - rule: "!has(self.advertised) || (has(self.mode) && self.mode == 'Enabled')"
                          message: "endpoint.mtls.advertised points to a closed port: set endpoint.mtls.mode to Enabled, or remove it"
                          fieldPath: .advertised
                          reason: FieldValueInvalid
                    trustedProxies:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      description: "Networks of all proxies between readers and the pods, including the pods of the Gateway or Ingress controller. Only these may forward a client's address in `X-Forwarded-For`, so an empty list trusts no proxy. A change restarts the pods. Absent: Only a proxy in the same pod. With a Service of type ClusterIP, rate limits also trust the nearest one, but reading rooms do not."
                      items:
                        type: string
                        maxLength: 64
                        pattern: ^([0-9.]+/([12]?[0-9]|3[0-2])|[0-9a-fA-F:]+/([0-9]{1,2}|1[01][0-9]|12[0-8]))$
                        description: Network, such as `192.0.2.0/24`.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([0-9.]+/([12]?[0-9]|3[0-2])|[0-9a-fA-F:]+/([0-9]{1,2}|1[01][0-9]|12[0-8]))$')
                            message: must be an address with a prefix length, such as 192.0.2.0/24 or 192.0.2.7/32
                            reason: FieldValueInvalid
                    termination:
                      type: string
                      enum:
                        - Node
                        - Proxy
                      maxLength: 5
                      description: "Where direct TLS connections of peers, those to `endpoint.advertised`, are terminated. `Proxy`: at an Ingress or load balancer that presents the certificate of `spec.tls`, re-encrypts to port 8443, preserves `Host` and adds `X-Forwarded-For`. That header is trusted from `trustedProxies` or, without that list, with a Service of type ClusterIP. A change restarts the pods. Absent: `Node`: proxies in front of port 8443 use TLS passthrough."
                    service:
                      type: object
                      description: The Service `NAME`, which routes only to the primary.
                      properties:
                        type:
                          type: string
                          enum:
                            - ClusterIP
                            - NodePort
                            - LoadBalancer
                          maxLength: 12
                          description: "Its type. A change from `ClusterIP` to another type, or back, restarts the pods: they read at startup whether all clients come through a proxy. Absent: `ClusterIP`."
                        ipFamilyPolicy:
                          type: string
                          enum:
                            - SingleStack
                            - PreferDualStack
                          maxLength: 15
                          description: "`PreferDualStack` gives this Service and the read Service an IPv4 and an IPv6 address in a dual-stack cluster. A load balancer must support both families. Absent: New Services get the cluster's first family; existing ones keep their families."
                        annotations:
                          type: object
                          maxProperties: 64
                          description: Its annotations, for example to configure a load balancer.
                          additionalProperties:
                            type: string
                            maxLength: 8192
                            description: Annotation value.
                        externalTrafficPolicy:
                          type: string
                          enum:
                            - Cluster
                            - Local
                          maxLength: 7
                          description: "`Local` preserves the addresses of clients, which reading rooms and rate limits need. Absent: `Cluster`."
                        loadBalancerClass:
                          type: string
                          minLength: 1
                          maxLength: 317
                          description: "The implementation of the load balancer. Absent: The cluster's default."
                        loadBalancerSourceRanges:
                          type: array
                          minItems: 1
                          maxItems: 256
                          x-kubernetes-list-type: set
                          description: "Networks that may connect to the load balancer. Absent: All."
                          items:
                            type: string
                            maxLength: 43
                            pattern: ^[0-9a-fA-F.:]+/[0-9]{1,3}$
                            description: Such as `192.0.2.0/24`.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[0-9a-fA-F.:]+/[0-9]{1,3}$')
                                message: must be an address with a prefix length, such as 192.0.2.0/24
                                reason: FieldValueInvalid
                      x-kubernetes-validations:
                        - rule: "!has(self.externalTrafficPolicy) || (has(self.type) && self.type != 'ClusterIP')"
                          message: "endpoint.service.externalTrafficPolicy needs external traffic: set endpoint.service.type to NodePort or LoadBalancer, or remove it"
                          fieldPath: .externalTrafficPolicy
                          reason: FieldValueInvalid
                        - rule: "!has(self.loadBalancerClass) || (has(self.type) && self.type == 'LoadBalancer')"
                          message: "endpoint.service.loadBalancerClass needs a load balancer: set endpoint.service.type to LoadBalancer, or remove it"
                          fieldPath: .loadBalancerClass
                          reason: FieldValueInvalid
                        - rule: "!has(self.loadBalancerSourceRanges) || (has(self.type) && self.type == 'LoadBalancer')"
                          message: "endpoint.service.loadBalancerSourceRanges needs a load balancer: set endpoint.service.type to LoadBalancer, or remove it"
                          fieldPath: .loadBalancerSourceRanges
                          reason: FieldValueInvalid
                        - rule: "!has(self.loadBalancerClass) || !has(oldSelf.type) || oldSelf.type != 'LoadBalancer' || (has(oldSelf.loadBalancerClass) && self.loadBalancerClass == oldSelf.loadBalancerClass)"
                          message: "endpoint.service.loadBalancerClass cannot change while the load balancer exists: set endpoint.service.type to NodePort first"
                          fieldPath: .loadBalancerClass
                          reason: FieldValueInvalid
                    replayHost:
                      type: string
                      maxLength: 260
                      pattern: ^https://[a-z0-9-]+(\.[a-z0-9-]+)+(:[0-9]{1,5})?/?$
                      description: "One more host name, on which pages of public collections run without rewritten addresses, such as `https://replay.example.org`. It must have the registered domain of `endpoint.publicURL`. An Ingress or Gateway must route it to port 8080 and preserve `Host`. A change restarts the pods. Absent: Without `archivedSites`, readers see pages with rewritten addresses."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^https://[a-z0-9-]+(\.[a-z0-9-]+)+(:[0-9]{1,5})?/?$')
                          message: must be https:// and a host name in lower case, without a path
                          reason: FieldValueInvalid
                    archivedSites:
                      type: object
                      required:
                        - url
                        - archive
                      description: "Host names for archived sites, so that browsers see each site on a separate host. A change restarts the pods. Absent: Readers get `replayHost`, or pages with rewritten addresses, except through `kubectl port-forward`."
                      properties:
                        url:
                          type: string
                          maxLength: 260
                          pattern: ^https://\*\.[a-z0-9-]+(\.[a-z0-9-]+)*(:[0-9]{1,5})?$
                          description: "`https://*.DOMAIN`. An Ingress or Gateway with a wildcard certificate must route these names to port 8080 and preserve `Host`."
                          x-kubernetes-validations:
                            - rule: self.matches(r'^https://\*\.[a-z0-9-]+(\.[a-z0-9-]+)*(:[0-9]{1,5})?$')
                              message: must be https://*. and a domain in lower case, such as https://*.sites.example.org
                              reason: FieldValueInvalid
                        archive:
                          type: string
                          maxLength: 260
                          pattern: ^https://[^/?#@\s]+$
                          description: "URL of the archive's own pages: `https://HOST`. It must have a different registered domain, or archived scripts could set cookies for the archive."
                          x-kubernetes-validations:
                            - rule: self.matches(r'^https://[^/?#@\s]+$')
                              message: must be https:// and a host, without a path
                              reason: FieldValueInvalid
                    gateway:
                      type: object
                      required:
                        - parentRefs
                      description: "Routes of the Gateway API: an HTTPRoute to `web` for the hosts of `endpoint.publicURL`, `endpoint.advertised`, `endpoint.replayHost` and `endpoint.archivedSites`, which serves readers and peers. If `endpoint.advertised` names a host, also a TLSRoute to the `federation` port, whose TLS listener must be of mode Passthrough. They are created if the cluster has these kinds (TLSRoute: Gateway API 1.5)."
                      properties:
                        parentRefs:
                          type: array
                          minItems: 1
                          maxItems: 4
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          description: Gateways to attach to.
                          items:
                            type: object
                            required:
                              - name
                            description: One Gateway.
                            properties:
                              name:
                                type: string
                                minLength: 1
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                description: Gateway.
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                    message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                    reason: FieldValueInvalid
                              namespace:
                                type: string
                                minLength: 1
                                maxLength: 63
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                description: "Namespace of the Gateway. Its listeners must allow routes from this namespace. Absent: This namespace."
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                                    message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                                    reason: FieldValueInvalid
                              sectionName:
                                type: string
                                minLength: 1
                                maxLength: 63
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                description: "Listener of the Gateway. A listener matches only one of the two routes. Absent: All listeners."
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                                    message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                                    reason: FieldValueInvalid
                              port:
                                type: integer
                                format: int32
                                minimum: 1
                                maximum: 65535
                                description: "Port of the Gateway. Absent: All ports."
                  x-kubernetes-validations:
                    - rule: "!has(self.replayHost) || (has(self.publicURL) && self.publicURL.startsWith('https://'))"
                      message: "endpoint.replayHost needs the archive's own address: set endpoint.publicURL to an https URL"
                      fieldPath: .replayHost
                      reason: FieldValueInvalid
                    - rule: "!has(self.advertised) || !has(self.mtls) || !has(self.mtls.advertised) || self.mtls.advertised != self.advertised"
                      message: "endpoint.mtls.advertised must point to port 8445 of the node, and endpoint.advertised to 8443: use two different addresses"
                      fieldPath: .mtls.advertised
                      reason: FieldValueInvalid
                outgoingProxy:
                  type: object
                  description: "The HTTP proxy for connections to peers, websites, sources, buckets, the login provider, webhooks and public mail servers. Services of the cluster and the archive's own pods are reached directly. It replaces the operator's setting as a whole. A change restarts the pods. Absent: That of the operator's chart, if it has one."
                  properties:
                    mode:
                      type: string
                      enum:
                        - Enabled
                        - Disabled
                      maxLength: 8
                      description: "`Disabled`: no proxy is used, not even the operator's. Absent: `Enabled`."
                    url:
                      type: string
                      maxLength: 280
                      description: Such as `http://proxy.example.org:3128`.
                      x-kubernetes-validations:
                        - rule: self.matches('^https?://[^/?#@* ]+/?$')
                          message: outgoingProxy.url must consist of http:// or https://, a host, and optionally a port; put credentials into the Secret of credentialsRef
                          reason: FieldValueInvalid
                    noProxy:
                      type: array
                      maxItems: 128
                      x-kubernetes-list-type: set
                      description: "Further destinations that are reached directly. Absent: None."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 260
                        pattern: ^[^,\s]+$
                        description: A domain with its subdomains, an address or a range, as in `NO_PROXY`.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[^,\s]+$')
                            message: must be one domain, address or range, without commas or spaces
                            reason: FieldValueInvalid
                    credentialsRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: "Secret with `username` and `password` for the proxy. New contents apply without a restart. Absent: No credentials are sent."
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
                  x-kubernetes-validations:
                    - rule: has(self.url) || (has(self.mode) && self.mode == 'Disabled')
                      message: "outgoingProxy needs a proxy: set outgoingProxy.url, or set outgoingProxy.mode to Disabled"
                      fieldPath: .url
                      reason: FieldValueRequired
                additionalCAs:
                  type: object
                  required:
                    - name
                  description: "CA certificates that outgoing connections, except to Redis, trust besides the public ones, such as that of a proxy that inspects TLS. They make no peer trusted. Setting or removing the field restarts the pods. Absent: Those of the operator's chart, if it has any."
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: ConfigMap or Secret, in this namespace.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                          reason: FieldValueInvalid
                    kind:
                      type: string
                      enum:
                        - ConfigMap
                        - Secret
                      maxLength: 9
                      description: "Kind of the object. Absent: `ConfigMap`."
                    key:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[-._a-zA-Z0-9]+$
                      description: "Key inside it, with at most 512 KiB of PEM certificates. Absent: `ca.crt`."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[-._a-zA-Z0-9]+$')
                          message: must be a key of letters, digits, -, _ and .
                          reason: FieldValueInvalid
                login:
                  type: object
                  required:
                    - issuer
                    - clientID
                  description: "Logins with accounts of an OpenID Connect provider. Absent: The chart's `archiveDefaults.login`; without one, users log in with tokens."
                  properties:
                    issuer:
                      type: string
                      minLength: 10
                      maxLength: 2048
                      pattern: ^https://[^\s]+$
                      description: Issuer URL of the provider.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^https://[^\s]+$')
                          message: must be a URL that begins with https://
                          reason: FieldValueInvalid
                    clientID:
                      type: string
                      minLength: 1
                      maxLength: 256
                      description: Client id of this archive at the provider.
                    roles:
                      type: array
                      maxItems: 256
                      x-kubernetes-list-type: atomic
                      description: "Role assignments. Users without a role cannot log in. Absent: Only those that administrators add in the browser."
                      items:
                        type: object
                        required:
                          - role
                        description: A role, and who gets it.
                        properties:
                          role:
                            type: string
                            enum:
                              - reader
                              - contributor
                              - administrator
                            maxLength: 13
                            description: The role to grant.
                          group:
                            type: string
                            minLength: 1
                            maxLength: 256
                            description: "Name, path or id of a group at the provider. `*`: all its users. Absent: The rule grants nothing."
                          collection:
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                            description: "Only in this collection. Absent: In the whole archive."
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                                message: must be a name of lower-case letters, digits, - and _, with a letter or digit at both ends
                                reason: FieldValueInvalid
                    secretRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: "Secret with `client-secret`, and optionally `ca.crt` if the provider's certificate is from a private CA. The secret is read at each login. Absent: The archive is a public client."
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
                    label:
                      type: string
                      minLength: 1
                      maxLength: 64
                      description: "Name of the provider on the login page. Absent: Its host."
                    scope:
                      type: string
                      maxLength: 512
                      pattern: ^openid( .*)?$
                      description: "Scopes to request. Absent: `openid profile email`."
                    groupsClaim:
                      type: string
                      minLength: 1
                      maxLength: 128
                      description: "Claim that lists a user's groups or roles. Dots select a nested claim. Absent: `groups`."
                notifications:
                  type: object
                  description: "Notifications about crawls, backups, peers, copies, consent, watches and problems. Absent: The chart's `archiveDefaults.notifications`, else only those that administrators add."
                  properties:
                    webhook:
                      type: object
                      required:
                        - secretRef
                      description: "Sends each notification as JSON, by POST. Absent: No webhook is called."
                      properties:
                        secretRef:
                          type: object
                          required:
                            - name
                          x-kubernetes-map-type: atomic
                          description: Secret whose key `url` holds the URL of the webhook. Read for each notification. A port other than 80, 443, 8443 and 8445 needs a rule in `networkPolicy.extraEgress`.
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
                        format:
                          type: string
                          enum:
                            - JSON
                            - Teams
                            - Discord
                            - Slack
                          maxLength: 7
                          description: "Format of the requests. Absent: That of the service in the URL, or else `JSON`."
                    email:
                      type: object
                      required:
                        - secretRef
                        - from
                        - to
                      description: "Sends each notification by e-mail. Absent: No e-mail is sent."
                      properties:
                        secretRef:
                          type: object
                          required:
                            - name
                          x-kubernetes-map-type: atomic
                          description: "Secret whose key `url` holds the URL of the mail server: `smtps://USER:PASSWORD@HOST`, or `smtp://` for STARTTLS. Read for each notification. A port other than 465 and 587 needs a rule in `networkPolicy.extraEgress`."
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
                        from:
                          type: string
                          minLength: 3
                          maxLength: 320
                          pattern: ^[^\r\n]+@[^\r\n]+$
                          description: Address of the sender.
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[^\r\n]+@[^\r\n]+$')
                              message: must be an e-mail address
                              reason: FieldValueInvalid
                        to:
                          type: array
                          minItems: 1
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          description: Addresses of the recipients.
                          items:
                            type: string
                            minLength: 3
                            maxLength: 320
                            pattern: ^[^\r\n]+@[^\r\n]+$
                            description: Address.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[^\r\n]+@[^\r\n]+$')
                                message: must be an e-mail address
                                reason: FieldValueInvalid
                        heloName:
                          type: string
                          maxLength: 253
                          pattern: ^[A-Za-z0-9][-.A-Za-z0-9]*$
                          description: "Host name with which the pods greet the mail server (`EHLO`). Absent: The host of `endpoint.publicURL`, or else the domain of `from`."
                appearance:
                  type: object
                  description: "How the archive presents itself. A change applies immediately. A field that is set here is read-only in the browser. Absent: Administrators of the archive decide, in the browser or by command."
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 100
                      pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                      description: "The name in the header, in titles and in citations. Absent: Administrators of the archive decide."
                    germanName:
                      type: string
                      minLength: 1
                      maxLength: 100
                      pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                      description: "The name on German pages. Absent: Administrators of the archive decide."
                    introduction:
                      type: string
                      minLength: 1
                      maxLength: 2000
                      description: "Plain text for the home page. An empty line starts a paragraph. Absent: Administrators of the archive decide."
                    germanIntroduction:
                      type: string
                      minLength: 1
                      maxLength: 2000
                      description: "The introduction on German pages. Absent: Administrators of the archive decide."
                    languages:
                      type: array
                      minItems: 1
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      description: "The languages of the pages. The first is the default. Absent: Administrators of the archive decide."
                      items:
                        type: string
                        maxLength: 12
                        pattern: ^[a-z]{2,3}(-[A-Z][a-z]{3})?(-[A-Z]{2}|-[0-9]{3})?$
                        description: Such as `fr` or `pt-BR`.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z]{2,3}(-[A-Z][a-z]{3})?(-[A-Z]{2}|-[0-9]{3})?$')
                            message: must be a language such as fr or pt-BR
                            reason: FieldValueInvalid
                    logo:
                      type: string
                      minLength: 1
                      maxLength: 160000
                      pattern: ^[A-Za-z0-9+/]+={0,2}$
                      description: "A PNG, JPEG or WebP image of at most 120 kB, in base64 without line breaks. Absent: Administrators of the archive decide."
                    accentColor:
                      type: string
                      maxLength: 7
                      pattern: ^#[0-9a-fA-F]{6}$
                      description: "Such as `#8a1538`. Links and buttons use shades of it that have enough contrast. Absent: Administrators of the archive decide."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^#[0-9a-fA-F]{6}$')
                          message: "must be a colour such as #1f5f8b"
                          reason: FieldValueInvalid
                    websiteURL:
                      type: string
                      maxLength: 2048
                      minLength: 10
                      pattern: ^https?://[^\s]+$
                      description: "The website of the institution. Absent: Administrators of the archive decide."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^https?://[^\s]+$')
                          message: must be a URL that begins with https:// or http:// and has no spaces
                          reason: FieldValueInvalid
                    contactURL:
                      type: string
                      maxLength: 2048
                      pattern: ^(https?://|mailto:)[^\s]+$
                      description: "A contact page, or a `mailto:` address. Absent: Administrators of the archive decide."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^(https?://|mailto:)[^\s]+$')
                          message: "must be a URL that begins with https://, http:// or mailto:"
                          reason: FieldValueInvalid
                    imprintURL:
                      type: string
                      maxLength: 2048
                      minLength: 10
                      pattern: ^https?://[^\s]+$
                      description: "The imprint or legal notice. Absent: Administrators of the archive decide."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^https?://[^\s]+$')
                          message: must be a URL that begins with https:// or http:// and has no spaces
                          reason: FieldValueInvalid
                    privacyURL:
                      type: string
                      maxLength: 2048
                      minLength: 10
                      pattern: ^https?://[^\s]+$
                      description: "The privacy policy. Absent: Administrators of the archive decide."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^https?://[^\s]+$')
                          message: must be a URL that begins with https:// or http:// and has no spaces
                          reason: FieldValueInvalid
                    accessibilityURL:
                      type: string
                      maxLength: 2048
                      minLength: 10
                      pattern: ^https?://[^\s]+$
                      description: "The accessibility statement. Absent: Administrators of the archive decide."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^https?://[^\s]+$')
                          message: must be a URL that begins with https:// or http:// and has no spaces
                          reason: FieldValueInvalid
                    termsURL:
                      type: string
                      maxLength: 2048
                      minLength: 10
                      pattern: ^https?://[^\s]+$
                      description: "The terms of use. Absent: Administrators of the archive decide."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^https?://[^\s]+$')
                          message: must be a URL that begins with https:// or http:// and has no spaces
                          reason: FieldValueInvalid
                    searchEngines:
                      type: string
                      enum:
                        - None
                        - Descriptions
                        - All
                      maxLength: 12
                      description: "What search engines may index: nothing, the pages that describe collections and sites, or archived pages too. Absent: Administrators of the archive decide. It is `Descriptions` until then."
                    renderThumbnails:
                      type: string
                      enum:
                        - Automatic
                        - Always
                        - Never
                      maxLength: 9
                      description: "Whether browser pods render the thumbnails of pages without a screenshot. With browser pods, `Automatic` is the same as `Always`. Absent: Administrators of the archive decide. It is `Automatic` until then."
                    cacheLifetime:
                      type: string
                      maxLength: 4
                      pattern: ^([0-9]{1,3}[smh]|[1-3]?[0-9]d|[0-5]w)$
                      description: "How long browsers and shared caches may reuse public archived pages, such as `30s`, `5m` or `1h`. Withdrawals reach them that much later. `0s` turns the caching of pages off. Absent: Administrators of the archive decide. It is `1m` until then."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([0-9]{1,3}[smh]|[1-3]?[0-9]d|[0-5]w)$')
                          message: "must be a duration with one unit, such as 30s, 5m or 1d: at most 999 of s, m or h, 39d or 5w"
                          reason: FieldValueInvalid
                    rateLimit:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 1000000
                      description: "Searches, comparisons and other expensive requests that anonymous readers may send a minute from one IP address. Absent: Administrators of the archive decide. It is 3000 until then."
                translations:
                  type: array
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - language
                  description: "Further languages of the pages. A change applies immediately. Absent: Those that administrators add."
                  items:
                    type: object
                    required:
                      - language
                    description: One language.
                    properties:
                      language:
                        type: string
                        maxLength: 12
                        pattern: ^[a-z]{2,3}(-[A-Z][a-z]{3})?(-[A-Z]{2}|-[0-9]{3})?$
                        description: Such as `fr` or `pt-BR`.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z]{2,3}(-[A-Z][a-z]{3})?(-[A-Z]{2}|-[0-9]{3})?$')
                            message: must be a language such as fr or pt-BR
                            reason: FieldValueInvalid
                      catalogRef:
                        type: object
                        required:
                          - name
                        x-kubernetes-map-type: atomic
                        description: "ConfigMap with the texts under the key `LANGUAGE.arb`, such as `fr.arb`. Absent: No texts."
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
                      name:
                        type: string
                        minLength: 1
                        maxLength: 100
                        pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                        description: "The name of the archive in this language. Absent: `appearance.name`."
                      introduction:
                        type: string
                        minLength: 1
                        maxLength: 2000
                        description: "The introduction in this language. Absent: `appearance.introduction`."
                watches:
                  type: array
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "Pages and searches about whose changes the destinations of notifications are told. Absent: Only those that administrators create in the browser."
                  items:
                    type: object
                    required:
                      - name
                    description: One page or one search.
                    properties:
                      name:
                        type: string
                        maxLength: 63
                        pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                        description: Name of the watch. Notifications quote it.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits, - and _, with a letter or digit at both ends
                            reason: FieldValueInvalid
                      url:
                        type: string
                        maxLength: 2048
                        pattern: ^https?://[^\s/?#@]+([/?#]\S*)?$
                        description: "Address of a page. A notification is sent when it changes. Absent: Set `query`."
                        x-kubernetes-validations:
                          - rule: self.matches(r'^https?://[^\s/?#@]+([/?#]\S*)?$')
                            message: must be a URL that begins with https:// or http://, without a password
                            reason: FieldValueInvalid
                      query:
                        type: string
                        minLength: 1
                        maxLength: 1024
                        description: "A search of at most 1,000 characters. A notification is sent when a new page matches it. Absent: Set `url`."
                      collections:
                        type: array
                        minItems: 1
                        maxItems: 64
                        x-kubernetes-list-type: set
                        description: "Collections that are watched. Absent: All."
                        items:
                          type: string
                          maxLength: 63
                          pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                          description: Name of a collection.
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                              message: must be a name of lower-case letters, digits, - and _, with a letter or digit at both ends
                              reason: FieldValueInvalid
                      destinations:
                        type: array
                        minItems: 1
                        maxItems: 16
                        x-kubernetes-list-type: set
                        description: "Destinations that are notified. That of `spec.notifications` is called `default`. Absent: All."
                        items:
                          type: string
                          maxLength: 63
                          pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                          description: Name of a destination.
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                              message: must be a name of lower-case letters, digits, - and _, with a letter or digit at both ends
                              reason: FieldValueInvalid
                      pauseMinutes:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 44640
                        description: "Minimum time between two notifications. What is found in between is sent in one. Absent: 60."
                    x-kubernetes-validations:
                      - rule: has(self.url) != has(self.query)
                        message: "each item of watches must have one subject: set url or query, not both"
                        reason: FieldValueInvalid
                allowInBrowser:
                  type: object
                  description: "What sources and notifications that administrators create in the browser, by command or through the API may use. A change of the claims or Secrets restarts the pods, which mount them. Absent: No volumes, no credentials, and only public addresses."
                  properties:
                    claimNames:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: set
                      description: "Claims that are mounted read-only, so that sources can read their folders. Absent: None."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        description: PersistentVolumeClaim.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                            reason: FieldValueInvalid
                    credentialsRefs:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      description: "Secrets that sources may use. Absent: None."
                      items:
                        type: object
                        required:
                          - name
                        x-kubernetes-map-type: atomic
                        description: Secret with the credentials of a bucket or a WASAPI service, and `host`, the host name of that service.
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
                    hosts:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      description: "Servers that may have an internal address or an unusual port. The NetworkPolicy opens their ports. Absent: Only public addresses."
                      items:
                        type: string
                        maxLength: 260
                        pattern: ^([-a-z0-9._]+|\[[0-9a-f:]+\]):[1-9][0-9]{0,4}$
                        description: "`host:port` in lower case, such as `minio.storage.svc:9000`."
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([-a-z0-9._]+|\[[0-9a-f:]+\]):[1-9][0-9]{0,4}$')
                            message: must be a host in lower case with a port, such as files.example.org:443
                            reason: FieldValueInvalid
                allowInCollections:
                  type: object
                  required:
                    - names
                  description: "What the ArchiveCollections of this namespace may use at this archive. If one asks for more, its restrictions still apply, and only that part is left out. A change of the claims restarts the pods, which mount them. Absent: No ArchiveCollection applies."
                  properties:
                    names:
                      type: array
                      minItems: 1
                      maxItems: 256
                      x-kubernetes-list-type: set
                      description: The collections and public names that such objects may declare. This includes existing ones with these names, such as those created in the browser.
                      items:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^([a-z0-9][-_a-z0-9]*)?\*?$
                        description: A name, a prefix such as `history-*`, or `*`.
                    maxQuota:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: "Upper bound for the `quota` of each object, and the quota of one that has none. Absent: No limit."
                      x-kubernetes-validations:
                        - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                          message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                          reason: FieldValueInvalid
                        - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                          message: "allowInCollections.maxQuota is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                          reason: FieldValueInvalid
                    volumes:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      description: "Folders that sources may read. Their claims are always mounted, read-only. Absent: None."
                      items:
                        type: object
                        required:
                          - claimName
                        description: One folder, with its subfolders.
                        properties:
                          claimName:
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            description: PersistentVolumeClaim.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                reason: FieldValueInvalid
                          path:
                            type: string
                            maxLength: 1024
                            description: "Folder inside the volume. Absent: Its root."
                          collections:
                            type: array
                            minItems: 1
                            maxItems: 256
                            x-kubernetes-list-type: set
                            description: "The collections that may use it. Absent: All of `names`."
                            items:
                              type: string
                              minLength: 1
                              maxLength: 63
                              pattern: ^([a-z0-9][-_a-z0-9]*)?\*?$
                              description: A name, a prefix such as `history-*`, or `*`.
                    credentials:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      description: "Secrets that sources may use. Absent: None."
                      items:
                        type: object
                        required:
                          - secretRef
                        description: One Secret.
                        properties:
                          secretRef:
                            type: object
                            required:
                              - name
                            x-kubernetes-map-type: atomic
                            description: Secret with the credentials of a bucket or a WASAPI service, and `host`, the host name of that service.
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
                          collections:
                            type: array
                            minItems: 1
                            maxItems: 256
                            x-kubernetes-list-type: set
                            description: "The collections that may use it. Absent: All of `names`."
                            items:
                              type: string
                              minLength: 1
                              maxLength: 63
                              pattern: ^([a-z0-9][-_a-z0-9]*)?\*?$
                              description: A name, a prefix such as `history-*`, or `*`.
                    hosts:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      description: "Servers that may have an internal address or an unusual port. The NetworkPolicy opens their ports. Absent: Only public addresses."
                      items:
                        type: string
                        maxLength: 260
                        pattern: ^([-a-z0-9._]+|\[[0-9a-f:]+\]):[1-9][0-9]{0,4}$
                        description: "`host:port` in lower case, such as `minio.storage.svc:9000`."
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([-a-z0-9._]+|\[[0-9a-f:]+\]):[1-9][0-9]{0,4}$')
                            message: must be a host in lower case with a port, such as files.example.org:443
                            reason: FieldValueInvalid
                    crawls:
                      type: array
                      minItems: 1
                      maxItems: 256
                      x-kubernetes-list-type: set
                      description: "The collections whose `siteRecords` may be crawled, with `networks`, `ignoreRobots`, `maxBytes`, `minDelay` and `contact` of `allowInCrawls`. Absent: None: objects can only describe sites."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^([a-z0-9][-_a-z0-9]*)?\*?$
                        description: A name, a prefix such as `history-*`, or `*`.
                    peers:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      description: "FederationPeers that may be custodians, and so get the files of restricted collections. Absent: None."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        description: Name of a FederationPeer, or a node id.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                            reason: FieldValueInvalid
                    groups:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: set
                      description: "Groups that may keep the collections, including restricted ones. Absent: None."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                        description: The archive's name for a group.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits, - and _, with a letter or digit at both ends
                            reason: FieldValueInvalid
                allowInCrawls:
                  type: object
                  description: "What the Crawls of this namespace may use at this archive. Changes apply without a restart, also to running Crawls. Absent: No Crawl runs here."
                  properties:
                    collections:
                      type: array
                      maxItems: 256
                      x-kubernetes-list-type: set
                      description: "Collections that Crawls may write to. Absent: None."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: Name of a collection.
                    networks:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      description: "Private networks that Crawls may fetch from. The NetworkPolicy opens them. Absent: Only public addresses."
                      items:
                        type: string
                        maxLength: 64
                        pattern: ^([0-9.]+/([12]?[0-9]|3[0-2])|[0-9a-fA-F:]+/([0-9]{1,2}|1[01][0-9]|12[0-8]))$
                        description: Network, such as `192.0.2.0/24`.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([0-9.]+/([12]?[0-9]|3[0-2])|[0-9a-fA-F:]+/([0-9]{1,2}|1[01][0-9]|12[0-8]))$')
                            message: must be an address with a prefix length, such as 192.0.2.0/24 or 192.0.2.7/32
                            reason: FieldValueInvalid
                    sessions:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      description: "Saved logins that Crawls may use. Their authors can then act in the name of these accounts. Absent: None."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        description: Name of a saved login.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                            reason: FieldValueInvalid
                    peers:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      description: "FederationPeers that Crawls may invite, and whose campaigns they may join. An invited peer sees the seeds, and adds files to the collection. The ArchiveNodes of a Crawl need not be listed. Absent: None."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        description: Name of a FederationPeer.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                            reason: FieldValueInvalid
                    groups:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: set
                      description: "Groups that Crawls may invite. Each invited member then sees the seeds, and adds files to the collection. Absent: None."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                        description: The archive's name for a group.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits, - and _, with a letter or digit at both ends
                            reason: FieldValueInvalid
                    headers:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      description: "Request headers that Crawls may set, to any value. With `contact`, they cannot set `From`. Absent: None."
                      items:
                        type: string
                        maxLength: 64
                        pattern: ^[A-Za-z0-9-]+$
                        description: Name in either case, such as `Accept-Language`.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[A-Za-z0-9-]+$')
                            message: "must be the name of a header: letters, digits and -"
                            reason: FieldValueInvalid
                    userAgents:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: set
                      description: "User agents that Crawls may use. A user agent also selects the rules in robots.txt. `contact` is added to each. Absent: Only that of the archive."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 500
                        description: The whole user agent, or `*` for any.
                    ignoreRobots:
                      type: array
                      maxItems: 1000
                      x-kubernetes-list-type: set
                      description: "Hosts whose robots.txt Crawls may ignore. Absent: None."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 260
                        description: "`example.org`, `*.example.org` for all subdomains, or `*` for all hosts."
                    proxies:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      description: "Proxies that Crawls may choose by name. A proxy with a private address must also be in `networks`. Names that the archive cannot resolve are left to the proxy, so it must refuse its own internal hosts. Absent: None."
                      items:
                        type: object
                        required:
                          - name
                          - url
                        description: One proxy.
                        properties:
                          name:
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            description: Its name in `spec.proxy` of a Crawl.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                                message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                                reason: FieldValueInvalid
                          url:
                            type: string
                            maxLength: 280
                            description: Such as `http://proxy.example.org:3128`.
                            x-kubernetes-validations:
                              - rule: self.matches('^https?://[^/?#@* ]+/?$')
                                message: allowInCrawls.proxies[].url must consist of http:// or https://, a host, and optionally a port; put credentials into the Secret of credentialsRef
                                reason: FieldValueInvalid
                          credentialsRef:
                            type: object
                            required:
                              - name
                            x-kubernetes-map-type: atomic
                            description: "Secret with `username` and `password` for the proxy. New contents apply without a restart. Absent: No credentials are sent."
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
                    maxBytes:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: "Upper bound for `limits.bytes` of each Crawl. Absent: None."
                      x-kubernetes-validations:
                        - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                          message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                          reason: FieldValueInvalid
                    minDelay:
                      type: string
                      minLength: 2
                      maxLength: 32
                      pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                      description: "Lower bound for `politeness.delay` of each Crawl. Absent: None."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                          message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                          reason: FieldValueInvalid
                    contact:
                      type: string
                      pattern: ^[!-~]{1,200}$
                      maxLength: 200
                      description: "URL or e-mail address for site owners. It is added to the user agent of every Crawl. Absent: None."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[!-~]{1,200}$')
                          message: must be a URL or an e-mail address in ASCII, without spaces
                          reason: FieldValueInvalid
                search:
                  type: object
                  description: Limits and defaults of federated search.
                  properties:
                    maxPeers:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 256
                      description: "Maximum number of peers per query, among those that may have results. The holders of mirrors that the query names do not count. Absent: 16, plus further trusted peers that respond, up to 256."
                    maxConcurrent:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 4096
                      description: "Concurrent queries per pod. Absent: 64."
                    timeout:
                      type: string
                      minLength: 2
                      maxLength: 32
                      pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                      description: "Time after which partial results are returned, `50ms` to `10s`. Absent: `2s`."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                          message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                          reason: FieldValueInvalid
                    cacheTtl:
                      type: string
                      minLength: 2
                      maxLength: 32
                      pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                      description: "How long complete results are cached; more than `24h` counts as `24h`. Absent: Results are not cached."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                          message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                          reason: FieldValueInvalid
                limits:
                  type: object
                  description: Bandwidth limits for transfers to and from peers. A change applies immediately, also to running transfers.
                  properties:
                    timeZone:
                      type: string
                      minLength: 1
                      maxLength: 64
                      pattern: ^[A-Za-z0-9_+/-]+$
                      description: "IANA name, for the windows. Absent: UTC."
                      x-kubernetes-validations:
                        - rule: self != 'Local' && timestamp('2026-01-01T00:00:00Z').getHours(self) >= 0
                          message: limits.timeZone must be an IANA time zone name, such as Europe/Berlin or UTC
                          reason: FieldValueInvalid
                    replication:
                      type: object
                      description: "Files that are copied here from peers, by all policies, mirrors, campaigns and recoveries together. Each policy can have a lower limit. Absent: No limit."
                      properties:
                        bandwidth:
                          x-kubernetes-int-or-string: true
                          anyOf:
                            - type: integer
                            - type: string
                          maxLength: 32
                          pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                          description: "Bytes per second and pod outside of the windows, e.g. `10Mi`. Absent: No limit."
                          x-kubernetes-validations:
                            - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                              message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                              reason: FieldValueInvalid
                            - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                              message: "limits.replication.bandwidth is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                              reason: FieldValueInvalid
                        windows:
                          type: array
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          description: "Time windows with a different limit, in `limits.timeZone`. Absent: Never."
                          items:
                            type: object
                            required:
                              - start
                              - end
                            description: One window.
                            properties:
                              start:
                                type: string
                                maxLength: 5
                                pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                                description: Start time, such as `22:00`.
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^([01][0-9]|2[0-3]):[0-5][0-9]$')
                                    message: must be a time of day from 00:00 to 23:59
                                    reason: FieldValueInvalid
                              end:
                                type: string
                                maxLength: 5
                                pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                                description: End time; one that is earlier than the start means the next day.
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^([01][0-9]|2[0-3]):[0-5][0-9]$')
                                    message: must be a time of day from 00:00 to 23:59
                                    reason: FieldValueInvalid
                              days:
                                type: array
                                minItems: 1
                                maxItems: 7
                                x-kubernetes-list-type: set
                                description: "Days on which it begins. Absent: Every day."
                                items:
                                  type: string
                                  enum:
                                    - Mon
                                    - Tue
                                    - Wed
                                    - Thu
                                    - Fri
                                    - Sat
                                    - Sun
                                  maxLength: 3
                                  description: Day.
                              bandwidth:
                                x-kubernetes-int-or-string: true
                                anyOf:
                                  - type: integer
                                  - type: string
                                maxLength: 32
                                pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                                description: "Bytes per second and pod while the window is open; if windows overlap, the lowest applies. Absent: The limit outside of the windows."
                                x-kubernetes-validations:
                                  - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                                    message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                                    reason: FieldValueInvalid
                                  - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                                    message: "limits.replication.windows[].bandwidth is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                                    reason: FieldValueInvalid
                    repair:
                      type: object
                      description: "Downloads from peers that repair damaged files on the volume. Absent: No limit."
                      properties:
                        bandwidth:
                          x-kubernetes-int-or-string: true
                          anyOf:
                            - type: integer
                            - type: string
                          maxLength: 32
                          pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                          description: "Bytes per second and pod outside of the windows, e.g. `10Mi`. Absent: No limit."
                          x-kubernetes-validations:
                            - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                              message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                              reason: FieldValueInvalid
                            - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                              message: "limits.repair.bandwidth is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                              reason: FieldValueInvalid
                        windows:
                          type: array
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          description: "Time windows with a different limit, in `limits.timeZone`. Absent: Never."
                          items:
                            type: object
                            required:
                              - start
                              - end
                            description: One window.
                            properties:
                              start:
                                type: string
                                maxLength: 5
                                pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                                description: Start time, such as `22:00`.
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^([01][0-9]|2[0-3]):[0-5][0-9]$')
                                    message: must be a time of day from 00:00 to 23:59
                                    reason: FieldValueInvalid
                              end:
                                type: string
                                maxLength: 5
                                pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                                description: End time; one that is earlier than the start means the next day.
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^([01][0-9]|2[0-3]):[0-5][0-9]$')
                                    message: must be a time of day from 00:00 to 23:59
                                    reason: FieldValueInvalid
                              days:
                                type: array
                                minItems: 1
                                maxItems: 7
                                x-kubernetes-list-type: set
                                description: "Days on which it begins. Absent: Every day."
                                items:
                                  type: string
                                  enum:
                                    - Mon
                                    - Tue
                                    - Wed
                                    - Thu
                                    - Fri
                                    - Sat
                                    - Sun
                                  maxLength: 3
                                  description: Day.
                              bandwidth:
                                x-kubernetes-int-or-string: true
                                anyOf:
                                  - type: integer
                                  - type: string
                                maxLength: 32
                                pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                                description: "Bytes per second and pod while the window is open; if windows overlap, the lowest applies. Absent: The limit outside of the windows."
                                x-kubernetes-validations:
                                  - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                                    message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                                    reason: FieldValueInvalid
                                  - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                                    message: "limits.repair.windows[].bandwidth is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                                    reason: FieldValueInvalid
                    serve:
                      type: object
                      description: "Files that peers copy from here, all peers together. Does not apply to users of the archive. Absent: No limit."
                      properties:
                        bandwidth:
                          x-kubernetes-int-or-string: true
                          anyOf:
                            - type: integer
                            - type: string
                          maxLength: 32
                          pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                          description: "Bytes per second and pod outside of the windows, e.g. `10Mi`. Absent: No limit."
                          x-kubernetes-validations:
                            - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                              message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                              reason: FieldValueInvalid
                            - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                              message: "limits.serve.bandwidth is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                              reason: FieldValueInvalid
                        windows:
                          type: array
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          description: "Time windows with a different limit, in `limits.timeZone`. Absent: Never."
                          items:
                            type: object
                            required:
                              - start
                              - end
                            description: One window.
                            properties:
                              start:
                                type: string
                                maxLength: 5
                                pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                                description: Start time, such as `22:00`.
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^([01][0-9]|2[0-3]):[0-5][0-9]$')
                                    message: must be a time of day from 00:00 to 23:59
                                    reason: FieldValueInvalid
                              end:
                                type: string
                                maxLength: 5
                                pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                                description: End time; one that is earlier than the start means the next day.
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^([01][0-9]|2[0-3]):[0-5][0-9]$')
                                    message: must be a time of day from 00:00 to 23:59
                                    reason: FieldValueInvalid
                              days:
                                type: array
                                minItems: 1
                                maxItems: 7
                                x-kubernetes-list-type: set
                                description: "Days on which it begins. Absent: Every day."
                                items:
                                  type: string
                                  enum:
                                    - Mon
                                    - Tue
                                    - Wed
                                    - Thu
                                    - Fri
                                    - Sat
                                    - Sun
                                  maxLength: 3
                                  description: Day.
                              bandwidth:
                                x-kubernetes-int-or-string: true
                                anyOf:
                                  - type: integer
                                  - type: string
                                maxLength: 32
                                pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                                description: "Bytes per second and pod while the window is open; if windows overlap, the lowest applies. Absent: The limit outside of the windows."
                                x-kubernetes-validations:
                                  - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                                    message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                                    reason: FieldValueInvalid
                                  - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                                    message: "limits.serve.windows[].bandwidth is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                                    reason: FieldValueInvalid
                backup:
                  type: object
                  description: "Backups into a bucket or a claim, and restores from it. Without `destinationRef` or `volume`, absent fields come from the chart's `archiveDefaults.backup`. Absent: The chart's `archiveDefaults.backup`, else no backup."
                  properties:
                    schedule:
                      type: string
                      minLength: 6
                      maxLength: 128
                      pattern: ^(@[a-z]+|[-0-9A-Za-z*/,?#]+( +[-0-9A-Za-z*/,?#]+){4})$
                      description: "When to back up, in `timeZone`. Absent: A day after the previous backup."
                      x-kubernetes-validations:
                        - rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|(?i:([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L))(,([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L)))*))$')
                          message: backup.schedule must have minute (0-59), hour (0-23), day of month (1-31), month (1-12) and day of week (0-7), as in 30 2 * * *, or one of @hourly @daily @weekly @monthly @yearly
                          reason: FieldValueInvalid
                    timeZone:
                      type: string
                      minLength: 1
                      maxLength: 64
                      pattern: ^[A-Za-z0-9_+/-]+$
                      description: "IANA name, such as `Europe/Berlin`, for `schedule`. Absent: UTC."
                      x-kubernetes-validations:
                        - rule: self != 'Local' && timestamp('2026-01-01T00:00:00Z').getHours(self) >= 0
                          message: backup.timeZone must be an IANA time zone name, such as Europe/Berlin or UTC
                          reason: FieldValueInvalid
                    destinationRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: "Secret with `endpoint` (URL of the S3 service), `bucket`, `access-key-id` and `secret-access-key`, and optionally `prefix`, `region`, `addressing`, `encryption`, `kms-key` (as in `storage.objectStore`), `session-token` and `ca.crt`. The access keys can also have the names `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`. Without them, the role of `podTemplate.webIdentity` is used. For Azure Blob Storage: `provider` with the text `Azure`, `endpoint`, `bucket`, and `account-key` or `sas-token` unless `podTemplate.azureIdentity` is set."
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
                    volume:
                      type: object
                      required:
                        - claimName
                      description: A claim, such as a file share, in place of a bucket. It is used after `kubectl archive folder NAME init --for backups`.
                      properties:
                        claimName:
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          description: PersistentVolumeClaim in this namespace. All pods mount it, so several pods need `ReadWriteMany`.
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                              message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                              reason: FieldValueInvalid
                    request:
                      type: string
                      minLength: 1
                      maxLength: 63
                      pattern: ^[A-Za-z0-9][-A-Za-z0-9_.:]*$
                      description: "Any name, such as `before-upgrade`. Each new value starts one backup, and restarts no pod. `status.backup.requested` has the result. Absent: Scheduled backups only."
                    restore:
                      type: object
                      required:
                        - request
                      description: "Adds to the running archive the files that it lacks from a backup at the destination, except withdrawn ones. Its restrictions apply to the archive, too. Removes no file and restarts no pod. The condition `BackupRestored` and `status.backup.restore` report progress and result. Absent: No restore."
                      properties:
                        request:
                          type: string
                          minLength: 1
                          maxLength: 63
                          pattern: ^[A-Za-z0-9][-A-Za-z0-9_.:]*$
                          description: Any name. Each new value starts one restore.
                        backup:
                          type: string
                          maxLength: 20
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                          description: "Name of the backup, such as one in `status.backup.available` or `status.backup.uncontinued`. Absent: The default backup, usually the newest."
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$')
                              message: must be a time such as 2026-01-31T02:30:00Z
                              reason: FieldValueInvalid
                        archive:
                          type: string
                          minLength: 64
                          maxLength: 128
                          pattern: ^[0-9a-fA-F]{64}$
                          description: "Node id of the archive that made the backup. Absent: The key `archive` of the Secret, else this archive."
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[0-9a-fA-F]{64}$')
                              message: "must be a node id: 64 hexadecimal digits"
                              reason: FieldValueInvalid
                    supersede:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      description: "Backups in `status.backup.uncontinued` or `missingKey` without whose files or key the archive continues on purpose. A new backup starts, and becomes the default for restores. The named ones stay in the bucket. Absent: No backup is superseded by one that lacks its files."
                      items:
                        type: string
                        maxLength: 20
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                        description: Name of a backup.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$')
                            message: must be a time such as 2026-01-31T02:30:00Z
                            reason: FieldValueInvalid
                    drillDays:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 3650
                      description: "Days between restore drills. 0: only on request. Absent: 30."
                    includeInPlace:
                      type: boolean
                      description: "Also back up the files that stay at sources with `inPlace`. Absent: Backups list these files and their withdrawals, but do not contain them."
                    retention:
                      type: object
                      description: "Which backups are kept, besides the newest one and those that are uncontinued, superseded or of a former node id. Absent: All of them."
                      properties:
                        copies:
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 1000
                          description: Number of most recent backups to keep.
                        age:
                          type: string
                          minLength: 2
                          maxLength: 32
                          pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                          description: Backups older than this are deleted.
                          x-kubernetes-validations:
                            - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                              message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                              reason: FieldValueInvalid
                  x-kubernetes-validations:
                    - rule: "!has(self.volume) || !has(self.destinationRef)"
                      message: "backup can have only one destination: remove backup.volume or backup.destinationRef"
                      reason: FieldValueInvalid
                restoreFrom:
                  type: object
                  description: "Restores a new node from a backup or a peer. Without `ifPresent`, it can be set only at creation. Absent: The node starts empty."
                  properties:
                    backupRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: Secret as in `backup.destinationRef`. To restore an archive of another name or namespace, put its node id into the key `archive`.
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
                    volume:
                      type: object
                      required:
                        - claimName
                      description: A claim as in `backup.volume`. One that was never initialized stops the pod, also with `ifPresent`.
                      properties:
                        claimName:
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          description: PersistentVolumeClaim in this namespace. All pods mount it, so several pods need `ReadWriteMany`.
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                              message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                              reason: FieldValueInvalid
                        archive:
                          type: string
                          minLength: 64
                          maxLength: 128
                          pattern: ^[0-9a-fA-F]{64}$
                          description: "The archive to restore, if it had another name or namespace. Absent: This archive."
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[0-9a-fA-F]{64}$')
                              message: "must be a node id: 64 hexadecimal digits"
                              reason: FieldValueInvalid
                    backup:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      description: "Name of the backup at `backupRef` or `volume`. What later backups record as withdrawn stays withdrawn. Absent: The default backup, usually the newest."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$')
                          message: must be a time such as 2026-01-31T02:30:00Z
                          reason: FieldValueInvalid
                    ifPresent:
                      type: boolean
                      description: "`true` restores whenever the volume never had files, and starts empty if the bucket has no backup that belongs to this archive, as by its node id, or its name and namespace. A bucket that cannot be read stops the pod. With it, `restoreFrom` can be added later and stay in the manifest. Absent: `false`: a missing backup stops the pod."
                    peerRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: FederationPeer from which the files that it offers in this archive's collections are copied. The `Restored` condition reports progress.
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
                  x-kubernetes-validations:
                    - rule: has(self.backupRef) != has(self.peerRef) || has(self.volume)
                      message: "restoreFrom must have exactly one source: set restoreFrom.backupRef, restoreFrom.volume or restoreFrom.peerRef"
                      reason: FieldValueInvalid
                    - rule: "!has(self.volume) || !(has(self.backupRef) || has(self.peerRef))"
                      message: "restoreFrom with volume can have no other source: remove restoreFrom.backupRef and restoreFrom.peerRef"
                      reason: FieldValueInvalid
                    - rule: "!has(self.backup) || has(self.backupRef) || has(self.volume)"
                      message: "restoreFrom.backup selects a backup: set restoreFrom.backupRef or restoreFrom.volume, or remove it"
                      fieldPath: .backup
                      reason: FieldValueInvalid
                    - rule: "!has(self.ifPresent) || has(self.backupRef) || has(self.volume)"
                      message: "restoreFrom.ifPresent looks for a backup: set restoreFrom.backupRef or restoreFrom.volume, or remove it"
                      fieldPath: .ifPresent
                      reason: FieldValueInvalid
                ignoreDefaults:
                  type: array
                  maxItems: 7
                  x-kubernetes-list-type: set
                  description: "Values of the chart's `archiveDefaults` that do not apply to this archive. Absent: Each applies, unless the spec has a value of its own."
                  items:
                    type: string
                    enum:
                      - resources
                      - storage
                      - backup
                      - login
                      - notifications
                      - browser
                      - networkPolicy
                    maxLength: 13
                    description: A value of the chart's `archiveDefaults`.
                failover:
                  type: object
                  description: "When a read replica replaces a failed primary without `kubectl archive promote`. With `storage.objectStore` or `storage.filesVolume`, that needs `promotableReplica`. Absent: Automatically, after two minutes."
                  properties:
                    mode:
                      type: string
                      enum:
                        - Automatic
                        - Manual
                      maxLength: 9
                      description: "`Automatic`: when the primary does not serve and has a successor on another machine, or when its pod is gone and no machine can run its replacement. The replica must have been nearly current when the primary became unavailable. A primary with a successor pauses writes while it reaches neither that pod nor the operator. `Manual`: never. Absent: `Automatic`."
                    delay:
                      type: string
                      minLength: 2
                      maxLength: 32
                      pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                      description: "How long the primary must not have served. Without a successor: how long it must have been unschedulable. Absent: `2m`."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                          message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                          reason: FieldValueInvalid
                    promotableReplica:
                      type: boolean
                      description: "With `storage.objectStore` or `storage.filesVolume`, `true` makes the second pod of `replicas` one that can be promoted: `NAME-1`, with a volume of `storage.size`. Further pods are cache replicas. A change replaces the primary's pod. Without these fields, every replica can be promoted anyway. Absent: `false`: all replicas of such an archive are cache replicas, so it neither switches over nor fails over."
                updateStrategy:
                  type: object
                  description: "How pods are replaced: those that are not ready first, then one at a time while all others are ready, and the primary last."
                  properties:
                    type:
                      type: string
                      enum:
                        - RollingUpdate
                        - OnDelete
                      maxLength: 13
                      description: "`OnDelete` updates a pod only when you delete it. Absent: `RollingUpdate`."
                    maxUnavailable:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 32
                      description: "Deprecated, and has no effect: pods are always replaced one at a time, so that the others keep serving. Remove it."
                    minReadySeconds:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 3600
                      description: "How long the other pods must have been ready before a ready pod is replaced. Absent: 0."
                podTemplate:
                  type: object
                  description: Settings for the pods. There are none for privileges, capabilities, host paths or tokens for the Kubernetes API.
                  properties:
                    metadata:
                      type: object
                      description: Additional labels and annotations of the pods; none are copied from the ArchiveNode.
                      properties:
                        labels:
                          type: object
                          maxProperties: 64
                          description: Labels. Those that the operator sets itself cannot be changed here.
                          additionalProperties:
                            type: string
                            maxLength: 63
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                            description: Label value.
                        annotations:
                          type: object
                          maxProperties: 64
                          description: Annotations. Those that the operator sets itself cannot be changed here.
                          additionalProperties:
                            type: string
                            maxLength: 8192
                            description: Annotation value.
                    priorityClassName:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: PriorityClass.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                          reason: FieldValueInvalid
                    tolerations:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      description: Tolerations.
                      items:
                        type: object
                        description: One toleration, as in a pod.
                        properties:
                          key:
                            type: string
                            maxLength: 317
                            description: "Taint key. Absent: Every key."
                          operator:
                            type: string
                            enum:
                              - Exists
                              - Equal
                            maxLength: 6
                            description: "How the value compares. Absent: `Equal`."
                          value:
                            type: string
                            maxLength: 63
                            description: Taint value.
                          effect:
                            type: string
                            enum:
                              - NoSchedule
                              - PreferNoSchedule
                              - NoExecute
                            maxLength: 16
                            description: "Taint effect. Absent: Every effect."
                          tolerationSeconds:
                            type: integer
                            format: int32
                            minimum: 0
                            maximum: 2147483647
                            description: "How long NoExecute is tolerated. Absent: Forever."
                    nodeSelector:
                      type: object
                      maxProperties: 64
                      description: Labels that a cluster node must have to run the pods.
                      additionalProperties:
                        type: string
                        maxLength: 63
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        description: Label value.
                    user:
                      type: string
                      enum:
                        - Image
                        - Platform
                      maxLength: 8
                      description: "The user that the pods run as. `Image`: user and group 65532, as in the image. `Platform`: the pod specifies none, and the cluster assigns one that can write to the volume, as OpenShift does. Absent: As the operator was installed: `Image`, unless its chart says otherwise."
                    serviceAccountName:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: "ServiceAccount of the pods; no token is mounted, except for `webIdentity` and `azureIdentity`. Absent: The operator creates one with the name of the ArchiveNode."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                          reason: FieldValueInvalid
                    webIdentity:
                      type: object
                      required:
                        - roleARN
                      description: "Role of the pods at S3 services, for this ArchiveNode's buckets without access keys. The pods get a token of their ServiceAccount and exchange it for keys that are valid for an hour. Absent: The role that the cluster gives the pods, as EKS does for a ServiceAccount with the annotation `eks.amazonaws.com/role-arn`; otherwise none."
                      properties:
                        roleARN:
                          type: string
                          minLength: 5
                          maxLength: 2048
                          pattern: "^arn:"
                          description: The role.
                        audience:
                          type: string
                          minLength: 1
                          maxLength: 512
                          description: "Audience of the token, as the service expects it. Absent: `sts.amazonaws.com`."
                        endpoint:
                          type: string
                          maxLength: 2048
                          minLength: 10
                          pattern: ^https?://[^\s]+$
                          description: "URL of the STS service, which is often that of the S3 service too. Absent: AWS STS in the region of the bucket."
                          x-kubernetes-validations:
                            - rule: self.matches(r'^https?://[^\s]+$')
                              message: must be a URL that begins with https:// or http:// and has no spaces
                              reason: FieldValueInvalid
                    azureIdentity:
                      type: object
                      required:
                        - clientID
                      description: "Workload identity of the pods at Azure Blob Storage, for this ArchiveNode's containers without a key or SAS token. The pods get the label `azure.workload.identity/use`, and the ServiceAccount that the operator creates gets the matching annotations. The cluster needs the webhook of Microsoft Entra Workload ID, which mounts the token. Absent: None."
                      properties:
                        clientID:
                          type: string
                          minLength: 36
                          maxLength: 36
                          pattern: ^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$
                          description: Client id of the managed identity or application.
                        tenantID:
                          type: string
                          minLength: 36
                          maxLength: 36
                          pattern: ^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$
                          description: "Its tenant. Absent: The tenant of the cluster."
                    env:
                      type: array
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      description: Additional environment variables.
                      items:
                        type: object
                        required:
                          - name
                        description: One variable.
                        properties:
                          name:
                            type: string
                            minLength: 1
                            maxLength: 255
                            pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                            description: Its name.
                          value:
                            type: string
                            maxLength: 8192
                            description: "Its value. Absent: Empty, unless `valueFrom` is set."
                          valueFrom:
                            type: object
                            description: Source of the value.
                            properties:
                              secretKeyRef:
                                type: object
                                required:
                                  - name
                                  - key
                                x-kubernetes-map-type: atomic
                                description: A key of a Secret.
                                properties:
                                  name:
                                    type: string
                                    minLength: 1
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    description: Secret, in this namespace.
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                        message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                        reason: FieldValueInvalid
                                  key:
                                    type: string
                                    minLength: 1
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                                    description: Key inside it.
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^[-._a-zA-Z0-9]+$')
                                        message: must be a key of letters, digits, -, _ and .
                                        reason: FieldValueInvalid
                              configMapKeyRef:
                                type: object
                                required:
                                  - name
                                  - key
                                x-kubernetes-map-type: atomic
                                description: A key of a ConfigMap.
                                properties:
                                  name:
                                    type: string
                                    minLength: 1
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    description: ConfigMap, in this namespace.
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                        message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                        reason: FieldValueInvalid
                                  key:
                                    type: string
                                    minLength: 1
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                                    description: Key inside it.
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^[-._a-zA-Z0-9]+$')
                                        message: must be a key of letters, digits, -, _ and .
                                        reason: FieldValueInvalid
                            x-kubernetes-validations:
                              - rule: has(self.secretKeyRef) != has(self.configMapKeyRef)
                                message: "podTemplate.env[].valueFrom must have exactly one source: set secretKeyRef or configMapKeyRef"
                                reason: FieldValueInvalid
                        x-kubernetes-validations:
                          - rule: "!(has(self.value) && has(self.valueFrom))"
                            message: "podTemplate.env[] must not have two values: remove value or valueFrom"
                            reason: FieldValueInvalid
                    affinity:
                      type: object
                      description: Affinity, as in a pod.
                      properties:
                        nodeAffinity:
                          type: object
                          description: Cluster nodes on which the pods run. Also applies to the browser pod.
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              type: object
                              required:
                                - nodeSelectorTerms
                              x-kubernetes-map-type: atomic
                              description: Required terms.
                              properties:
                                nodeSelectorTerms:
                                  type: array
                                  maxItems: 16
                                  x-kubernetes-list-type: atomic
                                  description: One must hold.
                                  items:
                                    type: object
                                    description: Requirements that must all hold.
                                    properties:
                                      matchExpressions:
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        description: Requirements of labels.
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
                                              description: Label or field.
                                            operator:
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                              maxLength: 12
                                              description: How key and values relate.
                                            values:
                                              type: array
                                              maxItems: 64
                                              x-kubernetes-list-type: atomic
                                              description: Values.
                                              items:
                                                type: string
                                                maxLength: 253
                                                description: Value.
                                      matchFields:
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        description: Requirements of fields.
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
                                              description: Label or field.
                                            operator:
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                              maxLength: 12
                                              description: How key and values relate.
                                            values:
                                              type: array
                                              maxItems: 64
                                              x-kubernetes-list-type: atomic
                                              description: Values.
                                              items:
                                                type: string
                                                maxLength: 253
                                                description: Value.
                            preferredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              description: Preferred terms.
                              items:
                                type: object
                                required:
                                  - weight
                                  - preference
                                description: One term.
                                properties:
                                  weight:
                                    type: integer
                                    format: int32
                                    minimum: 1
                                    maximum: 100
                                    description: Weight of the term.
                                  preference:
                                    type: object
                                    description: Requirements that must all hold.
                                    properties:
                                      matchExpressions:
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        description: Requirements of labels.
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
                                              description: Label or field.
                                            operator:
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                              maxLength: 12
                                              description: How key and values relate.
                                            values:
                                              type: array
                                              maxItems: 64
                                              x-kubernetes-list-type: atomic
                                              description: Values.
                                              items:
                                                type: string
                                                maxLength: 253
                                                description: Value.
                                      matchFields:
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        description: Requirements of fields.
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
                                              description: Label or field.
                                            operator:
                                              type: string
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                              maxLength: 12
                                              description: How key and values relate.
                                            values:
                                              type: array
                                              maxItems: 64
                                              x-kubernetes-list-type: atomic
                                              description: Values.
                                              items:
                                                type: string
                                                maxLength: 253
                                                description: Value.
                        podAffinity:
                          type: object
                          description: Pods to run near.
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              description: Required terms.
                              items:
                                type: object
                                required:
                                  - topologyKey
                                description: A group of pods.
                                properties:
                                  topologyKey:
                                    type: string
                                    minLength: 1
                                    maxLength: 317
                                    description: Label of cluster nodes that defines a location.
                                  labelSelector:
                                    type: object
                                    x-kubernetes-map-type: atomic
                                    description: "The pods. Absent: None."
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
                                  namespaces:
                                    type: array
                                    maxItems: 16
                                    x-kubernetes-list-type: atomic
                                    description: "Their namespaces. Absent: This one, unless `namespaceSelector` is set."
                                    items:
                                      type: string
                                      minLength: 1
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                      description: Namespace.
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                          message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                          reason: FieldValueInvalid
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-map-type: atomic
                                    description: "Further namespaces. Absent: None."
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
                            preferredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              description: Preferred terms.
                              items:
                                type: object
                                required:
                                  - weight
                                  - podAffinityTerm
                                description: One term.
                                properties:
                                  weight:
                                    type: integer
                                    format: int32
                                    minimum: 1
                                    maximum: 100
                                    description: Weight of the term.
                                  podAffinityTerm:
                                    type: object
                                    required:
                                      - topologyKey
                                    description: A group of pods.
                                    properties:
                                      topologyKey:
                                        type: string
                                        minLength: 1
                                        maxLength: 317
                                        description: Label of cluster nodes that defines a location.
                                      labelSelector:
                                        type: object
                                        x-kubernetes-map-type: atomic
                                        description: "The pods. Absent: None."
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
                                      namespaces:
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        description: "Their namespaces. Absent: This one, unless `namespaceSelector` is set."
                                        items:
                                          type: string
                                          minLength: 1
                                          maxLength: 253
                                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                          description: Namespace.
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                              message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                              reason: FieldValueInvalid
                                      namespaceSelector:
                                        type: object
                                        x-kubernetes-map-type: atomic
                                        description: "Further namespaces. Absent: None."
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
                        podAntiAffinity:
                          type: object
                          description: Pods to keep away from.
                          properties:
                            requiredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              description: Required terms.
                              items:
                                type: object
                                required:
                                  - topologyKey
                                description: A group of pods.
                                properties:
                                  topologyKey:
                                    type: string
                                    minLength: 1
                                    maxLength: 317
                                    description: Label of cluster nodes that defines a location.
                                  labelSelector:
                                    type: object
                                    x-kubernetes-map-type: atomic
                                    description: "The pods. Absent: None."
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
                                  namespaces:
                                    type: array
                                    maxItems: 16
                                    x-kubernetes-list-type: atomic
                                    description: "Their namespaces. Absent: This one, unless `namespaceSelector` is set."
                                    items:
                                      type: string
                                      minLength: 1
                                      maxLength: 253
                                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                      description: Namespace.
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                          message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                          reason: FieldValueInvalid
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-map-type: atomic
                                    description: "Further namespaces. Absent: None."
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
                            preferredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              description: Preferred terms.
                              items:
                                type: object
                                required:
                                  - weight
                                  - podAffinityTerm
                                description: One term.
                                properties:
                                  weight:
                                    type: integer
                                    format: int32
                                    minimum: 1
                                    maximum: 100
                                    description: Weight of the term.
                                  podAffinityTerm:
                                    type: object
                                    required:
                                      - topologyKey
                                    description: A group of pods.
                                    properties:
                                      topologyKey:
                                        type: string
                                        minLength: 1
                                        maxLength: 317
                                        description: Label of cluster nodes that defines a location.
                                      labelSelector:
                                        type: object
                                        x-kubernetes-map-type: atomic
                                        description: "The pods. Absent: None."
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
                                      namespaces:
                                        type: array
                                        maxItems: 16
                                        x-kubernetes-list-type: atomic
                                        description: "Their namespaces. Absent: This one, unless `namespaceSelector` is set."
                                        items:
                                          type: string
                                          minLength: 1
                                          maxLength: 253
                                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                          description: Namespace.
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                              message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                              reason: FieldValueInvalid
                                      namespaceSelector:
                                        type: object
                                        x-kubernetes-map-type: atomic
                                        description: "Further namespaces. Absent: None."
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
                    runtimeClassName:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: RuntimeClass of the pods, including the browser pod.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                          reason: FieldValueInvalid
                    supplementalGroups:
                      type: array
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      description: Additional groups of all containers, for example to read a shared volume.
                      items:
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 2147483647
                        description: Group id.
                    dnsConfig:
                      type: object
                      description: Additions to the cluster's DNS settings, as in a pod.
                      properties:
                        nameservers:
                          type: array
                          maxItems: 3
                          x-kubernetes-list-type: atomic
                          description: IP addresses of name servers.
                          items:
                            type: string
                            minLength: 1
                            maxLength: 253
                            description: One of them.
                        searches:
                          type: array
                          maxItems: 32
                          x-kubernetes-list-type: atomic
                          description: Search domains.
                          items:
                            type: string
                            minLength: 1
                            maxLength: 253
                            description: One of them.
                        options:
                          type: array
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          description: Options of the resolver.
                          items:
                            type: object
                            required:
                              - name
                            description: One option.
                            properties:
                              name:
                                type: string
                                minLength: 1
                                maxLength: 63
                                description: Such as `ndots`.
                              value:
                                type: string
                                maxLength: 63
                                description: Its value.
                    sidecars:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      description: Containers that start before the archive and stop after it.
                      items:
                        type: object
                        required:
                          - name
                          - image
                        description: One container.
                        properties:
                          name:
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            description: Its name.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                                message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                                reason: FieldValueInvalid
                          image:
                            type: string
                            minLength: 1
                            maxLength: 512
                            description: Its image.
                          imagePullPolicy:
                            type: string
                            enum:
                              - Always
                              - IfNotPresent
                              - Never
                            maxLength: 12
                            description: "Image pull policy. Absent: As in a pod."
                          command:
                            type: array
                            maxItems: 64
                            x-kubernetes-list-type: atomic
                            description: "Program and arguments. Absent: As in the image."
                            items:
                              type: string
                              maxLength: 8192
                              description: One word.
                          args:
                            type: array
                            maxItems: 64
                            x-kubernetes-list-type: atomic
                            description: "Arguments. Absent: As in the image."
                            items:
                              type: string
                              maxLength: 8192
                              description: One word.
                          env:
                            type: array
                            maxItems: 32
                            x-kubernetes-list-type: map
                            x-kubernetes-list-map-keys:
                              - name
                            description: Additional environment variables.
                            items:
                              type: object
                              required:
                                - name
                              description: One variable.
                              properties:
                                name:
                                  type: string
                                  minLength: 1
                                  maxLength: 255
                                  pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                                  description: Its name.
                                value:
                                  type: string
                                  maxLength: 8192
                                  description: "Its value. Absent: Empty, unless `valueFrom` is set."
                                valueFrom:
                                  type: object
                                  description: Source of the value.
                                  properties:
                                    secretKeyRef:
                                      type: object
                                      required:
                                        - name
                                        - key
                                      x-kubernetes-map-type: atomic
                                      description: A key of a Secret.
                                      properties:
                                        name:
                                          type: string
                                          minLength: 1
                                          maxLength: 253
                                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                          description: Secret, in this namespace.
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                              message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                              reason: FieldValueInvalid
                                        key:
                                          type: string
                                          minLength: 1
                                          maxLength: 253
                                          pattern: ^[-._a-zA-Z0-9]+$
                                          description: Key inside it.
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^[-._a-zA-Z0-9]+$')
                                              message: must be a key of letters, digits, -, _ and .
                                              reason: FieldValueInvalid
                                    configMapKeyRef:
                                      type: object
                                      required:
                                        - name
                                        - key
                                      x-kubernetes-map-type: atomic
                                      description: A key of a ConfigMap.
                                      properties:
                                        name:
                                          type: string
                                          minLength: 1
                                          maxLength: 253
                                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                          description: ConfigMap, in this namespace.
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                              message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                              reason: FieldValueInvalid
                                        key:
                                          type: string
                                          minLength: 1
                                          maxLength: 253
                                          pattern: ^[-._a-zA-Z0-9]+$
                                          description: Key inside it.
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^[-._a-zA-Z0-9]+$')
                                              message: must be a key of letters, digits, -, _ and .
                                              reason: FieldValueInvalid
                                  x-kubernetes-validations:
                                    - rule: has(self.secretKeyRef) != has(self.configMapKeyRef)
                                      message: "podTemplate.sidecars[].env[].valueFrom must have exactly one source: set secretKeyRef or configMapKeyRef"
                                      reason: FieldValueInvalid
                              x-kubernetes-validations:
                                - rule: "!(has(self.value) && has(self.valueFrom))"
                                  message: "podTemplate.sidecars[].env[] must not have two values: remove value or valueFrom"
                                  reason: FieldValueInvalid
                          ports:
                            type: array
                            maxItems: 8
                            x-kubernetes-list-type: atomic
                            description: TCP ports, for monitors. The NetworkPolicy does not open them.
                            items:
                              type: object
                              required:
                                - containerPort
                              description: One port.
                              properties:
                                containerPort:
                                  type: integer
                                  format: int32
                                  minimum: 1024
                                  maximum: 65535
                                  description: Its number.
                                name:
                                  type: string
                                  minLength: 1
                                  maxLength: 63
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  description: Its name.
                                  x-kubernetes-validations:
                                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                                      message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                                      reason: FieldValueInvalid
                          resources:
                            type: object
                            description: Its resources.
                            properties:
                              requests:
                                type: object
                                maxProperties: 16
                                description: Resource requests.
                                additionalProperties:
                                  x-kubernetes-int-or-string: true
                                  anyOf:
                                    - type: integer
                                    - type: string
                                  maxLength: 32
                                  pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                                  description: Amount.
                                  x-kubernetes-validations:
                                    - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                                      message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                                      reason: FieldValueInvalid
                              limits:
                                type: object
                                maxProperties: 16
                                description: Resource limits.
                                additionalProperties:
                                  x-kubernetes-int-or-string: true
                                  anyOf:
                                    - type: integer
                                    - type: string
                                  maxLength: 32
                                  pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                                  description: Amount.
                                  x-kubernetes-validations:
                                    - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                                      message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                                      reason: FieldValueInvalid
                          securityContext:
                            type: object
                            description: It always runs without root, capabilities and privilege escalation.
                            properties:
                              runAsUser:
                                type: integer
                                format: int32
                                minimum: 1
                                maximum: 2147483647
                                description: "User id. Absent: That of the archive."
                              runAsGroup:
                                type: integer
                                format: int32
                                minimum: 1
                                maximum: 2147483647
                                description: "Group id. Absent: That of the archive."
                              readOnlyRootFilesystem:
                                type: boolean
                                description: "Whether the image is read-only. Absent: `true`."
                          volumeMounts:
                            type: array
                            maxItems: 16
                            x-kubernetes-list-type: map
                            x-kubernetes-list-map-keys:
                              - mountPath
                            description: Mounts of `podTemplate.volumes`, and of `data`, the archive's volume, which is always read-only.
                            items:
                              type: object
                              required:
                                - name
                                - mountPath
                              description: One mount.
                              properties:
                                name:
                                  type: string
                                  minLength: 1
                                  maxLength: 57
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  description: Name of the volume.
                                mountPath:
                                  type: string
                                  maxLength: 256
                                  pattern: ^(/[.]?[^/.:][^/:]*)+/?$
                                  description: Absolute path in the container.
                                subPath:
                                  type: string
                                  minLength: 1
                                  maxLength: 512
                                  description: Part of the volume to mount.
                                readOnly:
                                  type: boolean
                                  description: "Whether it is read-only. Absent: `false`."
                        x-kubernetes-validations:
                          - rule: self.name != 'archive-node'
                            message: "podTemplate.sidecars[].name must not be that of the archive's container: choose another name"
                            fieldPath: .name
                            reason: FieldValueInvalid
                          - rule: "!has(self.env) || self.env.all(e, !has(e.valueFrom) || !has(e.valueFrom.secretKeyRef) || e.valueFrom.secretKeyRef.key != 'token')"
                            message: "podTemplate.sidecars[].env must not read the key token, which holds the API token in the Secret of a ServiceAccount: use another key"
                            fieldPath: .env
                            reason: FieldValueForbidden
                    volumes:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      description: Additional volumes, for `volumeMounts` and sidecars.
                      items:
                        type: object
                        required:
                          - name
                        description: One volume, with exactly one source.
                        properties:
                          name:
                            type: string
                            minLength: 1
                            maxLength: 57
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            description: Its name.
                          emptyDir:
                            type: object
                            description: An empty folder that lasts as long as the pod.
                            properties:
                              medium:
                                type: string
                                enum:
                                  - Memory
                                maxLength: 6
                                description: "Where it is stored. Absent: On disk."
                              sizeLimit:
                                x-kubernetes-int-or-string: true
                                anyOf:
                                  - type: integer
                                  - type: string
                                maxLength: 32
                                pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                                description: Maximum size.
                                x-kubernetes-validations:
                                  - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                                    message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                                    reason: FieldValueInvalid
                          configMap:
                            type: object
                            required:
                              - name
                            description: Keys of a ConfigMap as files.
                            properties:
                              name:
                                type: string
                                minLength: 1
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                description: ConfigMap, in this namespace.
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                    message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                    reason: FieldValueInvalid
                              items:
                                type: array
                                minItems: 1
                                maxItems: 32
                                x-kubernetes-list-type: atomic
                                description: "Keys to mount. Absent: All."
                                items:
                                  type: object
                                  required:
                                    - key
                                    - path
                                  description: One key.
                                  properties:
                                    key:
                                      type: string
                                      minLength: 1
                                      maxLength: 253
                                      pattern: ^[-._a-zA-Z0-9]+$
                                      description: Key.
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^[-._a-zA-Z0-9]+$')
                                          message: must be a key of letters, digits, -, _ and .
                                          reason: FieldValueInvalid
                                    path:
                                      type: string
                                      minLength: 1
                                      maxLength: 512
                                      description: Name of its file.
                          secret:
                            type: object
                            required:
                              - secretName
                              - items
                            description: Keys of a Secret as files.
                            properties:
                              secretName:
                                type: string
                                minLength: 1
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                description: Secret, in this namespace.
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                    message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                    reason: FieldValueInvalid
                              items:
                                type: array
                                minItems: 1
                                maxItems: 32
                                x-kubernetes-list-type: atomic
                                description: Keys to mount.
                                items:
                                  type: object
                                  required:
                                    - key
                                    - path
                                  description: One key.
                                  properties:
                                    key:
                                      type: string
                                      minLength: 1
                                      maxLength: 253
                                      pattern: ^[-._a-zA-Z0-9]+$
                                      description: Key.
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^[-._a-zA-Z0-9]+$')
                                          message: must be a key of letters, digits, -, _ and .
                                          reason: FieldValueInvalid
                                    path:
                                      type: string
                                      minLength: 1
                                      maxLength: 512
                                      description: Name of its file.
                          persistentVolumeClaim:
                            type: object
                            required:
                              - claimName
                            description: An existing claim, which all pods mount.
                            properties:
                              claimName:
                                type: string
                                minLength: 1
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                description: Claim, in this namespace.
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                    message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                    reason: FieldValueInvalid
                              readOnly:
                                type: boolean
                                description: "Whether it is read-only. Absent: `false`."
                          csi:
                            type: object
                            required:
                              - driver
                            description: A read-only inline volume of a CSI driver, such as that of a secret store.
                            properties:
                              driver:
                                type: string
                                minLength: 1
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                description: Name of the driver.
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                    message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                    reason: FieldValueInvalid
                              volumeAttributes:
                                type: object
                                maxProperties: 16
                                description: Parameters of the driver.
                                additionalProperties:
                                  type: string
                                  minLength: 1
                                  maxLength: 512
                                  description: Value.
                        x-kubernetes-validations:
                          - rule: "[has(self.emptyDir), has(self.configMap), has(self.secret), has(self.persistentVolumeClaim), has(self.csi)].exists_one(isSet, isSet)"
                            message: "podTemplate.volumes[] must have exactly one source: set emptyDir, configMap, secret, persistentVolumeClaim or csi. Host paths and projected tokens are not allowed"
                            reason: FieldValueInvalid
                          - rule: self.name != 'data'
                            message: "podTemplate.volumes[].name must not be data, which is the archive's own volume: choose another name"
                            fieldPath: .name
                            reason: FieldValueInvalid
                          - rule: "!has(self.secret) || self.secret.items.all(item, item.key != 'token')"
                            message: "podTemplate.volumes[].secret.items must not have the key token, which holds the API token in the Secret of a ServiceAccount: use another key"
                            reason: FieldValueForbidden
                    volumeMounts:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - mountPath
                      description: Where the archive's container mounts `volumes`.
                      items:
                        type: object
                        required:
                          - name
                          - mountPath
                        description: One mount.
                        properties:
                          name:
                            type: string
                            minLength: 1
                            maxLength: 57
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            description: Name of the volume.
                          mountPath:
                            type: string
                            maxLength: 256
                            pattern: ^(/[.]?[^/.:][^/:]*)+/?$
                            description: Absolute path in the container.
                          subPath:
                            type: string
                            minLength: 1
                            maxLength: 512
                            description: Part of the volume to mount.
                          readOnly:
                            type: boolean
                            description: "Whether it is read-only. Absent: `false`."
                        x-kubernetes-validations:
                          - rule: "!self.mountPath.matches('^/((app|tmp|etc/archive-node|var/lib/archive-node)(/|$)|(etc|var|var/lib)/?$)')"
                            message: "podTemplate.volumeMounts[].mountPath must not cover the archive's own folders: use a path such as /mnt/NAME"
                            fieldPath: .mountPath
                            reason: FieldValueInvalid
                  x-kubernetes-validations:
                    - rule: "!has(self.volumeMounts) || self.volumeMounts.all(m, has(self.volumes) && self.volumes.exists(v, v.name == m.name))"
                      message: "podTemplate.volumeMounts[] must name one of podTemplate.volumes: add the volume, or correct the name"
                      fieldPath: .volumeMounts
                      reason: FieldValueInvalid
                    - rule: "!has(self.sidecars) || self.sidecars.all(s, !has(s.volumeMounts) || s.volumeMounts.all(m, m.name == 'data' || (has(self.volumes) && self.volumes.exists(v, v.name == m.name))))"
                      message: "podTemplate.sidecars[].volumeMounts[] must name data or one of podTemplate.volumes: add the volume, or correct the name"
                      fieldPath: .sidecars
                      reason: FieldValueInvalid
                logLevel:
                  type: string
                  enum:
                    - debug
                    - info
                    - warn
                    - error
                  maxLength: 5
                  description: "Minimum log level. Absent: `info`."
                networkPolicy:
                  type: object
                  description: The pods' NetworkPolicy. `Managed` allows ingress to ports 8443, 8080, 8081 and 9090 from anywhere or as `from` says, also to 8445 if `endpoint.mtls` opens it, and to 8444 from the operator. It allows egress to DNS, the configured services and proxies, ports 80, 443, 8443 and 8445, and the ports of configured peers. If the spec names a server as `SERVICE.NAMESPACE.svc`, egress to all pods of that namespace is allowed, unless its port is 8443 or 8445. Some ports of Istio are open within the cluster.
                  properties:
                    mode:
                      type: string
                      enum:
                        - Managed
                        - Disabled
                      maxLength: 8
                      description: "Whether the operator creates one. Absent: `Managed`."
                    from:
                      type: object
                      description: Who may connect. The archive's own pods always may.
                      properties:
                        readers:
                          type: array
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          description: "Sources for the ports 8080 and 8081, such as a Gateway's pods. They may also use 8443. An empty list admits nobody. Absent: Everybody."
                          items:
                            type: object
                            description: As in a NetworkPolicy.
                            properties:
                              podSelector:
                                type: object
                                x-kubernetes-map-type: atomic
                                description: Pods.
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
                              namespaceSelector:
                                type: object
                                x-kubernetes-map-type: atomic
                                description: Namespaces.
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
                              ipBlock:
                                type: object
                                required:
                                  - cidr
                                description: Addresses.
                                properties:
                                  cidr:
                                    type: string
                                    minLength: 1
                                    maxLength: 64
                                    description: Range.
                                  except:
                                    type: array
                                    maxItems: 16
                                    x-kubernetes-list-type: set
                                    description: Excluded ranges.
                                    items:
                                      type: string
                                      maxLength: 64
                                      description: Range.
                        peers:
                          type: array
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          description: "Sources for the ports 8443 and 8445. Port 8443 also serves pages and the API. An empty list admits nobody. Absent: Everybody."
                          items:
                            type: object
                            description: As in a NetworkPolicy.
                            properties:
                              podSelector:
                                type: object
                                x-kubernetes-map-type: atomic
                                description: Pods.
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
                              namespaceSelector:
                                type: object
                                x-kubernetes-map-type: atomic
                                description: Namespaces.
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
                              ipBlock:
                                type: object
                                required:
                                  - cidr
                                description: Addresses.
                                properties:
                                  cidr:
                                    type: string
                                    minLength: 1
                                    maxLength: 64
                                    description: Range.
                                  except:
                                    type: array
                                    maxItems: 16
                                    x-kubernetes-list-type: set
                                    description: Excluded ranges.
                                    items:
                                      type: string
                                      maxLength: 64
                                      description: Range.
                        metrics:
                          type: array
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          description: "Sources for the port 9090. An empty list admits nobody. Absent: Everybody."
                          items:
                            type: object
                            description: As in a NetworkPolicy.
                            properties:
                              podSelector:
                                type: object
                                x-kubernetes-map-type: atomic
                                description: Pods.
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
                              namespaceSelector:
                                type: object
                                x-kubernetes-map-type: atomic
                                description: Namespaces.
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
                              ipBlock:
                                type: object
                                required:
                                  - cidr
                                description: Addresses.
                                properties:
                                  cidr:
                                    type: string
                                    minLength: 1
                                    maxLength: 64
                                    description: Range.
                                  except:
                                    type: array
                                    maxItems: 16
                                    x-kubernetes-list-type: set
                                    description: Excluded ranges.
                                    items:
                                      type: string
                                      maxLength: 64
                                      description: Range.
                    extraIngress:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: atomic
                      description: Additional rules.
                      items:
                        type: object
                        description: One rule.
                        properties:
                          from:
                            type: array
                            maxItems: 16
                            x-kubernetes-list-type: atomic
                            description: "Sources. With an empty list, the rule is left out. Absent: All."
                            items:
                              type: object
                              description: As in a NetworkPolicy.
                              properties:
                                podSelector:
                                  type: object
                                  x-kubernetes-map-type: atomic
                                  description: Pods.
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
                                namespaceSelector:
                                  type: object
                                  x-kubernetes-map-type: atomic
                                  description: Namespaces.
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
                                ipBlock:
                                  type: object
                                  required:
                                    - cidr
                                  description: Addresses.
                                  properties:
                                    cidr:
                                      type: string
                                      minLength: 1
                                      maxLength: 64
                                      description: Range.
                                    except:
                                      type: array
                                      maxItems: 16
                                      x-kubernetes-list-type: set
                                      description: Excluded ranges.
                                      items:
                                        type: string
                                        maxLength: 64
                                        description: Range.
                          ports:
                            type: array
                            maxItems: 16
                            x-kubernetes-list-type: atomic
                            description: "Ports. With an empty list, the rule is left out. Absent: All."
                            items:
                              type: object
                              description: As in a NetworkPolicy.
                              properties:
                                protocol:
                                  type: string
                                  enum:
                                    - TCP
                                    - UDP
                                    - SCTP
                                  maxLength: 4
                                  description: "Protocol. Absent: `TCP`."
                                port:
                                  type: integer
                                  format: int32
                                  minimum: 1
                                  maximum: 65535
                                  description: "Port. Absent: All ports."
                                endPort:
                                  type: integer
                                  format: int32
                                  minimum: 1
                                  maximum: 65535
                                  description: Last port of a range.
                    extraEgress:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: atomic
                      description: Additional rules.
                      items:
                        type: object
                        description: One rule.
                        properties:
                          to:
                            type: array
                            maxItems: 16
                            x-kubernetes-list-type: atomic
                            description: "Destinations. With an empty list, the rule is left out. Absent: All."
                            items:
                              type: object
                              description: As in a NetworkPolicy.
                              properties:
                                podSelector:
                                  type: object
                                  x-kubernetes-map-type: atomic
                                  description: Pods.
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
                                namespaceSelector:
                                  type: object
                                  x-kubernetes-map-type: atomic
                                  description: Namespaces.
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
                                ipBlock:
                                  type: object
                                  required:
                                    - cidr
                                  description: Addresses.
                                  properties:
                                    cidr:
                                      type: string
                                      minLength: 1
                                      maxLength: 64
                                      description: Range.
                                    except:
                                      type: array
                                      maxItems: 16
                                      x-kubernetes-list-type: set
                                      description: Excluded ranges.
                                      items:
                                        type: string
                                        maxLength: 64
                                        description: Range.
                          ports:
                            type: array
                            maxItems: 16
                            x-kubernetes-list-type: atomic
                            description: "Ports. With an empty list, the rule is left out. Absent: All."
                            items:
                              type: object
                              description: As in a NetworkPolicy.
                              properties:
                                protocol:
                                  type: string
                                  enum:
                                    - TCP
                                    - UDP
                                    - SCTP
                                  maxLength: 4
                                  description: "Protocol. Absent: `TCP`."
                                port:
                                  type: integer
                                  format: int32
                                  minimum: 1
                                  maximum: 65535
                                  description: "Port. Absent: All ports."
                                endPort:
                                  type: integer
                                  format: int32
                                  minimum: 1
                                  maximum: 65535
                                  description: Last port of a range.
                monitoring:
                  type: object
                  description: Scraping by the Prometheus operator.
                  properties:
                    mode:
                      type: string
                      enum:
                        - Auto
                        - Disabled
                      maxLength: 8
                      description: "`Auto` creates a ServiceMonitor when that kind is installed. Absent: `Auto`."
                    interval:
                      type: string
                      minLength: 2
                      maxLength: 32
                      pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                      description: "How often to scrape. Absent: Prometheus decides."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                          message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                          reason: FieldValueInvalid
                    labels:
                      type: object
                      maxProperties: 64
                      description: "Labels of the ServiceMonitor, in addition to those that the operator sets. Prometheus may select ServiceMonitors by label, as it does in kube-prometheus-stack. Absent: Only those of the operator."
                      additionalProperties:
                        type: string
                        maxLength: 63
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        description: Label value.
                      x-kubernetes-validations:
                        - rule: "!('archivestream.io/node' in self) && !('app.kubernetes.io/name' in self) && !('app.kubernetes.io/managed-by' in self) && !('app.kubernetes.io/part-of' in self)"
                          message: "monitoring.labels must not include keys that the operator sets: archivestream.io/node app.kubernetes.io/name app.kubernetes.io/managed-by app.kubernetes.io/part-of"
                          reason: FieldValueForbidden
                suspend:
                  type: boolean
                  description: "Stops reconciling child objects, and switches fencing and failover off. Keys and certificates are not renewed, so some may expire after 30 days. The status is still updated, and deletion still works. Absent: false."
                deletion:
                  type: object
                  description: "What happens before the node is deleted. Absent: It is deleted at once; no finalizer is set."
                  properties:
                    announce:
                      type: string
                      minLength: 2
                      maxLength: 32
                      pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                      description: "How long deletion may wait for all peers to be notified of the departure; at most `10m`. The node gets a finalizer, which the operator removes. Absent: Only some peers are notified, as at any shutdown."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                          message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                          reason: FieldValueInvalid
                        - rule: "self.matches(r'^([0-9]{1,5}(h|m|s|ms)){1,4}$') ? duration(self) <= duration('10m') : !self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$') || (int('0' + self.find('[0-9]+y').replace('y', '')) * 366 + int('0' + self.find('[0-9]+w').replace('w', '')) * 7 + int('0' + self.find('[0-9]+d').replace('d', '')) * 1) * 86400 + duration('0' + self.find('([0-9]+[hms]+)+$')).getSeconds() <= duration('10m').getSeconds()"
                          message: deletion.announce must be at most 10m
                          reason: FieldValueInvalid
              x-kubernetes-validations:
                - rule: "!(has(oldSelf.storage) && has(oldSelf.storage.objectStore)) || ((has(self.storage) && has(self.storage.objectStore)) && self.storage.objectStore.bucket == oldSelf.storage.objectStore.bucket && (has(self.storage.objectStore.prefix) ? self.storage.objectStore.prefix : '') == (has(oldSelf.storage.objectStore.prefix) ? oldSelf.storage.objectStore.prefix : ''))"
                  message: "the bucket may hold the only copy of some files: restore storage.objectStore with its bucket and prefix, or create a new ArchiveNode and sync the files to it"
                  reason: FieldValueForbidden
                - rule: "!(has(oldSelf.storage) && has(oldSelf.storage.filesVolume)) || ((has(self.storage) && has(self.storage.filesVolume)) && self.storage.filesVolume.claimName == oldSelf.storage.filesVolume.claimName)"
                  message: "the claim may hold the only copy of some files: restore storage.filesVolume, or create a new ArchiveNode and sync the files to it"
                  reason: FieldValueForbidden
                - rule: "!(has(self.storage) && has(self.storage.filesVolume)) || !has(self.storage.objectStore)"
                  message: "files are kept in a bucket or on a claim: remove storage.filesVolume or storage.objectStore"
                  reason: FieldValueInvalid
                - rule: "!(has(self.endpoint) && has(self.endpoint.termination)) || self.endpoint.termination != 'Proxy' || (has(self.tls) && has(self.tls.secretRef)) || (has(self.tls) && has(self.tls.certManager))"
                  message: "endpoint.termination Proxy needs a certificate that the proxy also presents: set tls.secretRef or tls.certManager"
                  fieldPath: .endpoint.termination
                  reason: FieldValueInvalid
                - rule: "!(has(oldSelf.storage) && has(oldSelf.storage.className)) || ((has(self.storage) && has(self.storage.className)) && self.storage.className == oldSelf.storage.className)"
                  message: "storage.className is immutable once set: restore the old value, or create a new ArchiveNode"
                  reason: FieldValueForbidden
                - rule: "!(has(oldSelf.storage) && has(oldSelf.storage.accessMode)) || ((has(self.storage) && has(self.storage.accessMode)) && self.storage.accessMode == oldSelf.storage.accessMode)"
                  message: "storage.accessMode is immutable once set: restore the old value, or create a new ArchiveNode"
                  reason: FieldValueForbidden
                - rule: (has(self.identity) && has(self.identity.secretRef)) == (has(oldSelf.identity) && has(oldSelf.identity.secretRef))
                  message: "identity.secretRef cannot be added or removed after creation: restore its old state, or create a new ArchiveNode"
                  reason: FieldValueForbidden
                - rule: "!has(self.restoreFrom) || (has(oldSelf.restoreFrom) && self.restoreFrom == oldSelf.restoreFrom) || (has(self.restoreFrom.ifPresent) && self.restoreFrom.ifPresent)"
                  message: "restoreFrom works only at creation: set restoreFrom.ifPresent, remove it or restore its old value, or create a new ArchiveNode"
                  fieldPath: .restoreFrom
                  reason: FieldValueForbidden
            status:
              type: object
              description: What the operator observed.
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  minimum: -1
                  maximum: 9007199254740991
                  description: The generation this status is about.
                effective:
                  type: object
                  description: Effective values, including defaults.
                  properties:
                    version:
                      type: string
                      maxLength: 64
                      description: Release of the node program.
                    image:
                      type: string
                      maxLength: 1024
                      description: Image as the pods run it.
                    replicas:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Desired number of pods.
                    updateStrategy:
                      type: string
                      enum:
                        - RollingUpdate
                        - OnDelete
                      maxLength: 13
                      description: How pods are replaced.
                    primary:
                      type: string
                      maxLength: 253
                      description: The pod that accepts writes. Absent while no pod should run.
                    resources:
                      type: object
                      description: Resources of the node's container. While indexing, it uses about 500 MB of memory.
                      properties:
                        requests:
                          type: object
                          maxProperties: 16
                          description: Resource requests.
                          additionalProperties:
                            x-kubernetes-int-or-string: true
                            anyOf:
                              - type: integer
                              - type: string
                            maxLength: 32
                            pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                            description: Amount.
                        limits:
                          type: object
                          maxProperties: 16
                          description: Resource limits.
                          additionalProperties:
                            x-kubernetes-int-or-string: true
                            anyOf:
                              - type: integer
                              - type: string
                            maxLength: 32
                            pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                            description: Amount.
                    storage:
                      type: object
                      description: Size and class of the volumes.
                      properties:
                        size:
                          x-kubernetes-int-or-string: true
                          anyOf:
                            - type: integer
                            - type: string
                          maxLength: 32
                          pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                          description: Size of each pod's volume, unless `readers.cacheSize` applies. It may grow, never shrink.
                        className:
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          description: StorageClass of the volumes. Immutable once set; existing volumes keep their class.
                    backup:
                      type: object
                      description: Destination, schedule and retention of backups.
                      properties:
                        schedule:
                          type: string
                          minLength: 6
                          maxLength: 128
                          pattern: ^(@[a-z]+|[-0-9A-Za-z*/,?#]+( +[-0-9A-Za-z*/,?#]+){4})$
                          description: When to back up, in `timeZone`.
                        timeZone:
                          type: string
                          minLength: 1
                          maxLength: 64
                          pattern: ^[A-Za-z0-9_+/-]+$
                          description: IANA name, such as `Europe/Berlin`, for `schedule`.
                        destinationRef:
                          type: object
                          required:
                            - name
                          x-kubernetes-map-type: atomic
                          description: "Secret with `endpoint` (URL of the S3 service), `bucket`, `access-key-id` and `secret-access-key`, and optionally `prefix`, `region`, `addressing`, `encryption`, `kms-key` (as in `storage.objectStore`), `session-token` and `ca.crt`. The access keys can also have the names `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`. Without them, the role of `podTemplate.webIdentity` is used. For Azure Blob Storage: `provider` with the text `Azure`, `endpoint`, `bucket`, and `account-key` or `sas-token` unless `podTemplate.azureIdentity` is set."
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              description: Name of the object, in this namespace.
                        volume:
                          type: object
                          required:
                            - claimName
                          description: A claim, such as a file share, in place of a bucket. It is used after `kubectl archive folder NAME init --for backups`.
                          properties:
                            claimName:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              description: PersistentVolumeClaim in this namespace. All pods mount it, so several pods need `ReadWriteMany`.
                        drillDays:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 3650
                          description: "Days between restore drills. 0: only on request."
                        includeInPlace:
                          type: boolean
                          description: Also back up the files that stay at sources with `inPlace`.
                        retention:
                          type: object
                          description: Which backups are kept, besides the newest one and those that are uncontinued, superseded or of a former node id.
                          properties:
                            copies:
                              type: integer
                              format: int32
                              minimum: 1
                              maximum: 1000
                              description: Number of most recent backups to keep.
                            age:
                              type: string
                              minLength: 2
                              maxLength: 32
                              pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                              description: Backups older than this are deleted.
                    login:
                      type: object
                      required:
                        - issuer
                        - clientID
                      description: Logins with accounts of an OpenID Connect provider.
                      properties:
                        issuer:
                          type: string
                          minLength: 10
                          maxLength: 2048
                          pattern: ^https://[^\s]+$
                          description: Issuer URL of the provider.
                        clientID:
                          type: string
                          minLength: 1
                          maxLength: 256
                          description: Client id of this archive at the provider.
                        roles:
                          type: array
                          maxItems: 256
                          x-kubernetes-list-type: atomic
                          description: Role assignments. Users without a role cannot log in.
                          items:
                            type: object
                            required:
                              - role
                            description: A role, and who gets it.
                            properties:
                              role:
                                type: string
                                enum:
                                  - reader
                                  - contributor
                                  - administrator
                                maxLength: 13
                                description: The role to grant.
                              group:
                                type: string
                                minLength: 1
                                maxLength: 256
                                description: "Name, path or id of a group at the provider. `*`: all its users."
                              collection:
                                type: string
                                minLength: 1
                                maxLength: 63
                                pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                                description: Only in this collection.
                        secretRef:
                          type: object
                          required:
                            - name
                          x-kubernetes-map-type: atomic
                          description: Secret with `client-secret`, and optionally `ca.crt` if the provider's certificate is from a private CA. The secret is read at each login.
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              description: Name of the object, in this namespace.
                        label:
                          type: string
                          minLength: 1
                          maxLength: 64
                          description: Name of the provider on the login page.
                        scope:
                          type: string
                          maxLength: 512
                          pattern: ^openid( .*)?$
                          description: Scopes to request.
                        groupsClaim:
                          type: string
                          minLength: 1
                          maxLength: 128
                          description: Claim that lists a user's groups or roles. Dots select a nested claim.
                    notifications:
                      type: object
                      description: Notifications about crawls, backups, peers, copies, consent, watches and problems.
                      properties:
                        webhook:
                          type: object
                          required:
                            - secretRef
                          description: Sends each notification as JSON, by POST.
                          properties:
                            secretRef:
                              type: object
                              required:
                                - name
                              x-kubernetes-map-type: atomic
                              description: Secret whose key `url` holds the URL of the webhook. Read for each notification. A port other than 80, 443, 8443 and 8445 needs a rule in `networkPolicy.extraEgress`.
                              properties:
                                name:
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                  description: Name of the object, in this namespace.
                            format:
                              type: string
                              enum:
                                - JSON
                                - Teams
                                - Discord
                                - Slack
                              maxLength: 7
                              description: Format of the requests.
                        email:
                          type: object
                          required:
                            - secretRef
                            - from
                            - to
                          description: Sends each notification by e-mail.
                          properties:
                            secretRef:
                              type: object
                              required:
                                - name
                              x-kubernetes-map-type: atomic
                              description: "Secret whose key `url` holds the URL of the mail server: `smtps://USER:PASSWORD@HOST`, or `smtp://` for STARTTLS. Read for each notification. A port other than 465 and 587 needs a rule in `networkPolicy.extraEgress`."
                              properties:
                                name:
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                                  pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                  description: Name of the object, in this namespace.
                            from:
                              type: string
                              minLength: 3
                              maxLength: 320
                              pattern: ^[^\r\n]+@[^\r\n]+$
                              description: Address of the sender.
                            to:
                              type: array
                              minItems: 1
                              maxItems: 16
                              x-kubernetes-list-type: atomic
                              description: Addresses of the recipients.
                              items:
                                type: string
                                minLength: 3
                                maxLength: 320
                                pattern: ^[^\r\n]+@[^\r\n]+$
                                description: Address.
                            heloName:
                              type: string
                              maxLength: 253
                              pattern: ^[A-Za-z0-9][-.A-Za-z0-9]*$
                              description: Host name with which the pods greet the mail server (`EHLO`).
                    browser:
                      type: object
                      description: When browser pods run.
                      properties:
                        mode:
                          type: string
                          enum:
                            - Auto
                            - Always
                            - Never
                          maxLength: 6
                          description: "`Auto`: pods run only while a crawl, check or thumbnail needs a browser. `Always`: one pod keeps running, so that users do not wait for it. `Never`: the archive has no browser."
                    fromDefaults:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: set
                      description: Which of these come from the chart's `archiveDefaults`, wholly or in part.
                      items:
                        type: string
                        enum:
                          - resources
                          - storage
                          - backup
                          - login
                          - notifications
                          - browser
                          - networkPolicy
                        maxLength: 13
                        description: A value of the chart's `archiveDefaults`.
                replicas:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 2147483647
                  description: Pods that exist.
                readyReplicas:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 2147483647
                  description: Pods that are ready.
                sharedMachine:
                  type: string
                  maxLength: 253
                  description: "The machine on which all scheduled pods run, if there are several. With `spec.failover.promotableReplica`, cache replicas do not count. Affects no condition. Absent: The archive has at most one scheduled pod, or runs on several machines."
                selector:
                  type: string
                  maxLength: 1024
                  description: Label selector of the pods, for the scale subresource.
                version:
                  type: object
                  description: Progress of a rollout.
                  properties:
                    current:
                      type: string
                      maxLength: 64
                      description: Release, tag or short digest that every pod ran last.
                    target:
                      type: string
                      maxLength: 64
                      description: Release, tag or short digest that is being rolled out.
                    updatedReplicas:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Pods that have the latest revision of their StatefulSet.
                rollout:
                  type: object
                  required:
                    - state
                  description: The archive's part in the rollout of the operator's images and defaults.
                  properties:
                    state:
                      type: string
                      enum:
                        - Current
                        - Waiting
                        - Deferred
                        - Updating
                        - Observing
                        - Failed
                      maxLength: 9
                      description: "`Current`: nothing is left to do. `Waiting`: it keeps its old values, for `reason`. `Deferred`: the same while it is hibernated or suspended. `Updating`: it is getting the new values. `Observing`: it serves with them, and the waiting time runs. `Failed`: it does not serve with them, which stops the rollout."
                    wave:
                      type: string
                      maxLength: 63
                      description: "Its wave; `others` if its label names none. Absent: The operator has no waves."
                    reason:
                      type: string
                      maxLength: 64
                      description: "Why it waits: a reason of the Reconciling condition."
                    message:
                      type: string
                      maxLength: 1024
                      description: What it waits for, or why it failed.
                    values:
                      type: string
                      maxLength: 262144
                      description: The operator's images and defaults that apply to the archive now, as JSON.
                    verification:
                      type: object
                      required:
                        - state
                        - since
                      description: "Whether the archive serves with the `values` that it got in its turn. Absent: It got them without a turn."
                      properties:
                        state:
                          type: string
                          enum:
                            - Updating
                            - Observing
                            - Passed
                            - Failed
                          maxLength: 9
                          description: "`Passed`: it served for the waiting time."
                        since:
                          type: string
                          maxLength: 20
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                          format: date-time
                          description: When it entered that state.
                    previous:
                      type: object
                      required:
                        - digest
                        - image
                      description: What the archive had before. A return to it is not paused, and has no waiting time.
                      properties:
                        digest:
                          type: string
                          maxLength: 64
                          description: Digest of the values.
                        image:
                          type: string
                          maxLength: 1024
                          description: The default image.
                nodeID:
                  type: string
                  minLength: 64
                  maxLength: 128
                  pattern: ^[0-9a-fA-F]{64}$
                  description: "The identity that peers know: SHA-256 of the identity key."
                formerNodeIDs:
                  type: array
                  maxItems: 16
                  x-kubernetes-list-type: set
                  description: "Its ids before the last changes of its key. Allow lists that have one of them still apply. Absent: None."
                  items:
                    type: string
                    minLength: 64
                    maxLength: 128
                    pattern: ^[0-9a-fA-F]{64}$
                    description: Node id.
                endpoints:
                  type: array
                  maxItems: 6
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: The node's endpoints.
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
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        description: "Name of the endpoint: `federation`, `web`, `replay`, `mtls` when `spec.endpoint.mtls` opens it; `advertised` and `public` for clients outside the cluster."
                      url:
                        type: string
                        maxLength: 2048
                        minLength: 1
                        description: URL.
                replay:
                  type: object
                  required:
                    - mode
                    - message
                  description: "How readers see archived pages, as the pods report it. Absent: No pod has reported it."
                  properties:
                    mode:
                      type: string
                      enum:
                        - SiteHosts
                        - ReplayHost
                        - Rewriting
                      maxLength: 10
                      description: The mode for public collections.
                    message:
                      type: string
                      maxLength: 512
                      description: What it means, and what the next better mode needs.
                certificate:
                  type: object
                  description: The federation port's certificate as served now.
                  properties:
                    notAfter:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      format: date-time
                      description: When it expires.
                    renewAfter:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      format: date-time
                      description: When its renewal is due.
                    serial:
                      type: string
                      maxLength: 64
                      description: Serial number, hexadecimal.
                trust:
                  type: object
                  description: "The trust document: which peers are trusted."
                  properties:
                    sequence:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: Sequence of the current document.
                    observedSequence:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: Lowest sequence that any pod enforces.
                    entries:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Peers in it.
                    lastPropagatedTime:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      format: date-time
                      description: When every pod had loaded the current document.
                federation:
                  type: object
                  description: "The federation document: peers and policies."
                  properties:
                    configSequence:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: Sequence of the current document.
                    observedConfigSequence:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: Lowest sequence that any pod uses.
                    peers:
                      type: object
                      description: Peers of this node.
                      properties:
                        total:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                          description: Approved FederationPeers, and known archives of its allow lists.
                        ready:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                          description: Trusted and reachable.
                        blocked:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                          description: Blocked by a user.
                        discovered:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                          description: Discovered by gossip.
                policies:
                  type: array
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: SyncPolicies that select this node; the first 16.
                  items:
                    type: object
                    required:
                      - name
                    description: One policy.
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        description: Name of the SyncPolicy.
                      uid:
                        type: string
                        maxLength: 64
                        description: Its UID.
                policiesTotal:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 2147483647
                  description: All SyncPolicies that select this node.
                collections:
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: The copy map of each collection, the worst `state` first; at most 32. Absent if the archive has no peers and wants no copies. `kubectl archive copies` shows the holders and the files at risk.
                  items:
                    type: object
                    required:
                      - name
                      - state
                    description: One collection.
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: Its name in this archive.
                      state:
                        type: string
                        enum:
                          - Unattainable
                          - TooFew
                          - Unverified
                          - Unknown
                          - Enough
                          - NoMinimum
                        maxLength: 12
                        description: "`TooFew`: some files have fewer verified copies than `minCopies`. `Unattainable`: there are fewer known holders than that. `Unverified`, only from pods of 0.2: enough only with the copies of holders that are too old. `Unknown`: there is no reliable count."
                      mirror:
                        type: boolean
                        description: It is a mirror of another archive's collection.
                      safety:
                        type: string
                        enum:
                          - damaged
                          - orphaned
                          - at-risk
                          - unknown
                          - copying
                          - single-copy
                          - safe
                        maxLength: 11
                        description: The state of the collection. The first three are problems.
                      minCopies:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: Minimum number of copies.
                      targetCopies:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: Desired number of copies.
                      holders:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: Trusted peers and group members that keep it, even if unreachable, and this archive unless it has only the index.
                      fewestCopies:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: The number of verified copies that every file has.
                      filesAtRisk:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: Files with fewer verified copies than `minCopies`, or with none.
                      bytesAtRisk:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 9007199254740991
                        description: Their size.
                      sharedMachine:
                        type: string
                        maxLength: 253
                        description: "The machine on which most holders have all their pods. Affects no condition and no count of copies. Absent: No two holders are known to share a machine."
                      holdersOnSharedMachine:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: The number of holders on `sharedMachine`, at least 2.
                      files:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: Its files.
                      bytes:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 9007199254740991
                        description: Their size.
                collectionsOmitted:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 2147483647
                  description: Collections that are not in `collections`.
                transfer:
                  type: object
                  required:
                    - summary
                    - files
                    - totalFiles
                    - bytes
                    - totalBytes
                    - bytesPerSecond
                  description: The transfers of all its policies and mirrors. Absent while none runs.
                  properties:
                    summary:
                      type: string
                      maxLength: 128
                      description: The other fields as text.
                    files:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Files that have been copied.
                    totalFiles:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: These and the files that are still to be copied.
                    bytes:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: Bytes that have been copied.
                    totalBytes:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: These and the bytes that are still to be copied.
                    bytesPerSecond:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: Current rate.
                    remainingSeconds:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Estimated time until the last one ends.
                crawls:
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: The current or last run of each entry of `spec.crawl`. While one runs, its figures are updated about every ten seconds.
                  items:
                    type: object
                    required:
                      - name
                      - phase
                      - pages
                      - bytes
                      - failures
                    description: One crawl.
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: Its name in `spec.crawl`.
                      phase:
                        type: string
                        enum:
                          - Waiting
                          - Scheduled
                          - Running
                          - Paused
                          - Complete
                          - Failed
                          - Unknown
                        maxLength: 9
                        description: "`Waiting`: see `message`. `Scheduled`: its first run is not due yet. `Unknown`: it was running, and the primary is not ready."
                      pages:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 9007199254740991
                        description: Pages fetched.
                      bytes:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 9007199254740991
                        description: Bytes received.
                      failures:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 9007199254740991
                        description: URLs that could not be fetched.
                      result:
                        type: string
                        maxLength: 32
                        description: "How the run ended: `Finished`, `LimitReached`, `NothingCaptured` or `Stopped`."
                      message:
                        type: string
                        maxLength: 512
                        description: What it waits for, or why it failed.
                      startTime:
                        type: string
                        maxLength: 20
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                        format: date-time
                        description: When the run started.
                      completionTime:
                        type: string
                        maxLength: 20
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                        format: date-time
                        description: When the run ended.
                      nextRun:
                        type: string
                        maxLength: 20
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                        format: date-time
                        description: When the schedule starts the next run.
                sources:
                  type: array
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: The sources with `inPlace`; at most 64. Progress is updated at most twice a minute.
                  items:
                    type: object
                    required:
                      - name
                    description: One source.
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: Its name.
                      files:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: "Files that are served from the source. With `copy`: that remain to be copied."
                      bytes:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 9007199254740991
                        description: Their size.
                      pendingFiles:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: Files that were found and are not indexed yet.
                      pendingBytes:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 9007199254740991
                        description: Their size.
                      remainingSeconds:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: Estimated time until they are indexed.
                      growingFiles:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: Files that are still being written. They are indexed afterwards.
                      changedFiles:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: Indexed files whose content was replaced. They are not served.
                      missingFiles:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: Indexed files that the source no longer has.
                storage:
                  type: object
                  description: Volumes of the pods.
                  properties:
                    requested:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: Requested size.
                    capacity:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: Smallest capacity of the volumes in use, except those of cache replicas.
                    resizing:
                      type: boolean
                      description: Whether a volume is growing.
                    files:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: Size of the files of all collections and the trash, rounded to two digits.
                    hadFiles:
                      type: boolean
                      description: Whether the archive ever had files, so that an empty volume is a loss.
                backup:
                  type: object
                  description: Backups and restores.
                  properties:
                    lastSuccessTime:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      format: date-time
                      description: When the last backup that succeeded began.
                    lastResult:
                      type: string
                      enum:
                        - Succeeded
                        - Failed
                      maxLength: 9
                      description: Result of the last backup.
                    available:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      description: "Backups of the present node id when the bucket was last read: the newest 64, newest first."
                      items:
                        type: string
                        maxLength: 20
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                        description: "Name of a backup: the time at which it began."
                    backups:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      description: The backups of `available`, with their numbers of files.
                      items:
                        type: object
                        required:
                          - backup
                          - archive
                          - files
                        description: One backup.
                        properties:
                          backup:
                            type: string
                            maxLength: 20
                            pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                            description: Its name.
                          archive:
                            type: string
                            minLength: 64
                            maxLength: 128
                            pattern: ^[0-9a-fA-F]{64}$
                            description: Node id of the archive that made it.
                          files:
                            type: integer
                            format: int32
                            minimum: 0
                            maximum: 2147483647
                            description: Number of files in it.
                          leftAtSources:
                            type: integer
                            format: int32
                            minimum: 0
                            maximum: 2147483647
                            description: Further files that it does not contain, because they stay in place at a source.
                    uncontinued:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      description: Backups of this archive with files, withdrawals or blocks that its volume never had. They are not superseded and do not expire.
                      items:
                        type: object
                        required:
                          - backup
                          - archive
                          - files
                        description: One backup.
                        properties:
                          backup:
                            type: string
                            maxLength: 20
                            pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                            description: Its name.
                          archive:
                            type: string
                            minLength: 64
                            maxLength: 128
                            pattern: ^[0-9a-fA-F]{64}$
                            description: Node id of the archive that made it.
                          files:
                            type: integer
                            format: int32
                            minimum: 0
                            maximum: 2147483647
                            description: Number of files in it.
                          leftAtSources:
                            type: integer
                            format: int32
                            minimum: 0
                            maximum: 2147483647
                            description: Further files that it does not contain, because they stay in place at a source.
                    missingKey:
                      type: object
                      required:
                        - archive
                        - backup
                      description: The identity that made the backups with this name, while the archive lacks its key.
                      properties:
                        archive:
                          type: string
                          maxLength: 64
                          description: Its node id.
                        backup:
                          type: string
                          maxLength: 20
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                          description: Its last backup.
                    lastDrill:
                      type: object
                      required:
                        - time
                        - backup
                        - files
                        - sampledFiles
                        - replayedCaptures
                      description: The last restore drill that succeeded. The condition `BackupHealthy` reports one that failed.
                      properties:
                        time:
                          type: string
                          maxLength: 20
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                          format: date-time
                          description: When it began.
                        backup:
                          type: string
                          maxLength: 20
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                          description: The backup that it tested.
                        files:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                          description: Files that were present with their size.
                        sampledFiles:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                          description: Files that were read and matched their hash.
                        replayedCaptures:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                          description: Captures of these files that were replayed.
                    requested:
                      type: object
                      required:
                        - request
                        - state
                      description: The backup of `spec.backup.request`.
                      properties:
                        request:
                          type: string
                          minLength: 1
                          maxLength: 63
                          pattern: ^[A-Za-z0-9][-A-Za-z0-9_.:]*$
                          description: The request.
                        state:
                          type: string
                          enum:
                            - Pending
                            - Running
                            - Succeeded
                            - Failed
                          maxLength: 9
                          description: A backup that failed is retried, unless it was cancelled; `BackupHealthy` has the cause.
                        backup:
                          type: string
                          maxLength: 20
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                          description: The backup that was made.
                    restore:
                      type: object
                      required:
                        - request
                        - state
                      description: The restore of `spec.backup.restore`.
                      properties:
                        request:
                          type: string
                          minLength: 1
                          maxLength: 63
                          pattern: ^[A-Za-z0-9][-A-Za-z0-9_.:]*$
                          description: The request.
                        state:
                          type: string
                          enum:
                            - Pending
                            - Running
                            - Succeeded
                            - Incomplete
                            - Failed
                          maxLength: 10
                          description: See the condition `BackupRestored`.
                        backup:
                          type: string
                          maxLength: 20
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                          description: The backup that is restored.
                        archive:
                          type: string
                          minLength: 64
                          maxLength: 128
                          pattern: ^[0-9a-fA-F]{64}$
                          description: Node id of the archive that made it.
                        missing:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                          description: Files that were to be added.
                        added:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                          description: Files that were added; in steps of a tenth while the restore runs.
                        withdrawn:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                          description: Files that were left out because they were withdrawn.
                        leftOut:
                          type: array
                          maxItems: 64
                          x-kubernetes-list-type: atomic
                          description: Files of the backup that were withdrawn or deleted after it. `collection recover` gets them back.
                          items:
                            type: object
                            required:
                              - collection
                              - files
                              - isDeleted
                            description: Those of one collection.
                            properties:
                              collection:
                                type: string
                                maxLength: 253
                                description: Its name.
                              files:
                                type: integer
                                format: int32
                                minimum: 0
                                maximum: 2147483647
                                description: Number of files.
                              isDeleted:
                                type: boolean
                                description: The whole collection is deleted.
                        failed:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                          description: Files that could not be added.
                restoredFrom:
                  type: object
                  required:
                    - backup
                    - archive
                    - files
                    - time
                  description: The backup that `spec.restoreFrom` restored last.
                  properties:
                    backup:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      description: Its name.
                    archive:
                      type: string
                      minLength: 64
                      maxLength: 128
                      pattern: ^[0-9a-fA-F]{64}$
                      description: Node id of the archive that made it.
                    files:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Number of files in it.
                    time:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      format: date-time
                      description: When it was restored.
                    leftOut:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      description: Files of the backup that were withdrawn or deleted after it. `collection recover` gets them back.
                      items:
                        type: object
                        required:
                          - collection
                          - files
                          - isDeleted
                        description: Those of one collection.
                        properties:
                          collection:
                            type: string
                            maxLength: 253
                            description: Its name.
                          files:
                            type: integer
                            format: int32
                            minimum: 0
                            maximum: 2147483647
                            description: Number of files.
                          isDeleted:
                            type: boolean
                            description: The whole collection is deleted.
                    isKeyMissing:
                      type: boolean
                      description: Another identity with this archive's name made the backup, and the archive lacks that key. Absent if the archive makes backups.
                    name:
                      type: string
                      maxLength: 320
                      description: Namespace and name of that archive, as far as the backup records them.
                primary:
                  type: object
                  required:
                    - pod
                    - term
                  description: "The primary: the pod that accepts writes. Present with read replicas, and after a promotion."
                  properties:
                    pod:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: Its name.
                    term:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: Number of promotions so far.
                    successor:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: The replica that confirms the primary, and replaces it if it stops serving. Changes when the primary has acknowledged the change.
                    silentSince:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      format: date-time
                      description: "While a primary with a successor does not answer the operator: since when."
                    unmerged:
                      type: array
                      maxItems: 32
                      x-kubernetes-list-type: set
                      description: Former primaries that have not handed over their last changes. Their takedowns may be missing, and they may still serve pages.
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        description: A pod.
                    unreadySince:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      format: date-time
                      description: "While the primary is not ready: when the operator first saw that."
                    candidates:
                      type: array
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - pod
                      description: "While the primary is silent or not ready: the replicas that could be promoted, the most complete first."
                      items:
                        type: object
                        required:
                          - pod
                          - risk
                        description: One read replica.
                        properties:
                          pod:
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            description: Its name.
                          risk:
                            type: string
                            maxLength: 512
                            description: What could be lost by promoting it.
                          completeUntil:
                            type: string
                            maxLength: 20
                            pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                            format: date-time
                            description: It has everything that was acknowledged before this time.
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
                        description: One of Accepted, Ready, Reconciling, Stalled, Available, ReplicasSynced, Promoted, CertificateValid, TrustSynced, ConfigSynced, StorageReady, PeersReachable, ObjectStoreHealthy, RedisHealthy, OpenSearchHealthy, IndexMigrated, BackupHealthy, BackupRestored, FilesDamaged, SourcesAvailable, SourcesLoaded, CopiesSufficient, CopyingStopped, ConsentPending, IdentityNotExported, CrawlsFailed, ProblemFree, Restored, DiscoveryLimited, Suspended.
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
          x-kubernetes-validations:
            - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: metadata.name must consist of lower-case letters, digits and -, begin with a letter and end with a letter or digit
              reason: FieldValueInvalid
            - rule: self.metadata.name.size() <= 40
              message: metadata.name must have at most 40 characters, so that names of Services and pods stay valid
              reason: FieldValueInvalid
