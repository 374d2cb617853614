# Made by `npm run generate` from crds/src. Do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: syncpolicies.archivestream.io
spec:
  group: archivestream.io
  scope: Namespaced
  names:
    kind: SyncPolicy
    listKind: SyncPolicyList
    plural: syncpolicies
    singular: syncpolicy
    shortNames:
      - spol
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
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Nodes
          type: integer
          jsonPath: .status.matched.nodes
        - name: Peers
          type: integer
          jsonPath: .status.matched.peers
        - name: Direction
          type: string
          jsonPath: .spec.direction
        - name: Schedule
          type: string
          jsonPath: .spec.schedule
        - name: Interval
          type: string
          jsonPath: .spec.interval
        - name: LastRun
          type: string
          jsonPath: .status.lastRun.result
        - name: Suspended
          type: boolean
          jsonPath: .spec.suspend
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Mirror
          type: string
          jsonPath: .status.mirror.state
        - name: Transfer
          type: string
          jsonPath: .status.transfer.summary
          description: Files, bytes, rate and estimated remaining time of running transfers.
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          priority: 1
      schema:
        openAPIV3Schema:
          type: object
          description: Which nodes exchange which collections with which peers.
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
              description: "`SyncPolicy`."
            metadata:
              type: object
            spec:
              type: object
              description: What to exchange. Where two policies cover the same node, peer, collection and direction, the higher `priority` wins, then the older, then the lexically smaller name.
              properties:
                nodeName:
                  type: string
                  minLength: 1
                  maxLength: 253
                  pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                  description: "The one ArchiveNode of this namespace that runs the policy. Absent: `nodeSelector` must be set."
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                      message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                      reason: FieldValueInvalid
                nodeSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  description: "Instead of `nodeName`: the ArchiveNodes of this namespace that run it; `{}` matches all. Absent: `nodeName` must be set."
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
                peerIDs:
                  type: array
                  minItems: 1
                  maxItems: 256
                  x-kubernetes-list-type: set
                  description: "The node ids of FederationPeers of this namespace. An id stays valid when the peer changes its key. Naming a peer does not approve it. Absent: `peerSelector` or `mirror` must be set."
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
                peerSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  description: "FederationPeers of this namespace; `{}` matches all. Discovered ones carry `archivestream.io/origin: discovered`. Absent: `peerIDs` or `mirror` must be set."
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
                      message: peerSelector.matchExpressions[] must have a valid label key; values are required with In and NotIn, and not allowed with Exists and DoesNotExist
                      reason: FieldValueInvalid
                mirror:
                  type: object
                  required:
                    - name
                    - peerRef
                    - collection
                  description: "Makes the policy a mirror: a read-only collection that follows one collection of a peer, with its description, rules and withdrawals. Of the other fields, it can have `nodeName`, `nodeSelector`, `limits.bandwidth`, `priority` and `suspend`. A suspended mirror copies no files, but still follows rules and withdrawals. Absent: Files are merged into the collections of the same names."
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 63
                      description: Name of the local collection, and the first part of its URLs.
                      x-kubernetes-validations:
                        - rule: self.matches('^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                          message: mirror.name must consist of lower-case letters, digits, - and _, and begin and end with a letter or digit
                          reason: FieldValueInvalid
                        - rule: "!(self in ['api', 'cdx', 'wasapi', 'timegate', 'timemap', 'memento', 'healthz', 'readyz', 'metrics', 'console'])"
                          message: "mirror.name must not be one of api cdx wasapi timegate timemap memento healthz readyz metrics console: the node serves those paths itself"
                          reason: FieldValueInvalid
                    peerRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: The FederationPeer that owns the collection.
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
                    collection:
                      type: string
                      minLength: 1
                      maxLength: 63
                      pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                      description: Name of the collection at the owner.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and _, with a letter or digit at both ends
                          reason: FieldValueInvalid
                    sites:
                      type: array
                      minItems: 1
                      maxItems: 100
                      x-kubernetes-list-type: set
                      description: "Copies only files with captures of these hosts or their subdomains, and the files to which their revisits refer. Absent: All sites."
                      items:
                        type: string
                        maxLength: 253
                        pattern: ^[^\s/*?#@]+$
                        description: Host, such as `example.org`.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[^\s/*?#@]+$')
                            message: must be a host such as example.org, without https:// or *
                            reason: FieldValueInvalid
                    from:
                      type: string
                      maxLength: 10
                      pattern: ^[0-9]{4}(-[0-9]{2}){0,2}$
                      description: 'Like `sites`, for captures from this year, month or day on, such as `"2014"` or `"2014-05"`. Absent: No limit.'
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[0-9]{4}(-[0-9]{2}){0,2}$')
                          message: must be a year, month or day, such as 2014, 2014-06 or 2014-06-30
                          reason: FieldValueInvalid
                    to:
                      type: string
                      maxLength: 10
                      pattern: ^[0-9]{4}(-[0-9]{2}){0,2}$
                      description: "Like `sites`, for captures up to this year, month or day, inclusive. Absent: No limit."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[0-9]{4}(-[0-9]{2}){0,2}$')
                          message: must be a year, month or day, such as 2014, 2014-06 or 2014-06-30
                          reason: FieldValueInvalid
                    divided:
                      type: boolean
                      description: "Divides the files among the holders by the owner's numbers of copies, instead of copying all. Absent: false."
                    indexOnly:
                      type: boolean
                      description: "Keeps only the index of captures and their texts, answers searches, and replays from the holders. It does not count as a copy. Absent: false."
                    fullText:
                      type: boolean
                      description: "`false`: the text of its pages is not indexed here, and searches ask the owner or other holders. Not for a divided or index-only mirror. Absent: true."
                    quota:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: "Space that its files may take. At this size it stops copying, and tells the owner. Absent: No limit."
                      x-kubernetes-validations:
                        - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                          message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                          reason: FieldValueInvalid
                        - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                          message: "mirror.quota is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                          reason: FieldValueInvalid
                    rules:
                      type: object
                      description: "Restrictions that apply here in addition to those of the owner. Absent: Only the owner's rules apply."
                      properties:
                        access:
                          type: string
                          enum:
                            - Public
                            - Federation
                            - Private
                          maxLength: 10
                          description: "Anything but `Public` hides the mirror from all readers. Absent: As at the owner."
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
                    consent:
                      type: object
                      description: "Which changes made by the owner are accepted in advance. Others wait, and the ConsentPending condition names them. Stricter rules always apply at once. Absent: Each of these changes needs consent."
                      properties:
                        deletions:
                          type: boolean
                          description: "Deletes the files that the owner withdraws. Otherwise they are hidden and kept. Absent: false."
                        fewerCopies:
                          type: boolean
                          description: "Accepts lower numbers of copies. Absent: false."
                        opening:
                          type: boolean
                          description: "Accepts rules that show more, and the end of withdrawals, except for adoptions and moved files. Absent: false."
                        custodians:
                          type: boolean
                          description: "Accepts new custodians, who may then copy restricted files from this archive. Absent: false."
                    takeOver:
                      type: boolean
                      description: "Turns the existing collection `name` into the mirror, without copying its files again. Files that the owner lacks move to a new collection. Absent: false."
                  x-kubernetes-validations:
                    - rule: self.name == oldSelf.name && self.collection == oldSelf.collection
                      message: "mirror.name and mirror.collection cannot change: create another SyncPolicy"
                      reason: FieldValueForbidden
                    - rule: (has(self.indexOnly) && self.indexOnly) == (has(oldSelf.indexOnly) && oldSelf.indexOnly)
                      message: "mirror.indexOnly cannot change: remove the mirror with its files, and create another SyncPolicy"
                      reason: FieldValueForbidden
                    - rule: "!has(self.indexOnly) || !self.indexOnly || !(has(self.sites) || has(self.from) || has(self.to) || has(self.divided) || has(self.takeOver))"
                      message: "an index-only mirror covers the whole collection: remove sites, from, to, divided, takeOver"
                      reason: FieldValueForbidden
                    - rule: "!has(self.fullText) || self.fullText || !((has(self.divided) && self.divided) || (has(self.indexOnly) && self.indexOnly))"
                      message: "a divided or index-only mirror needs its full text: remove fullText"
                      reason: FieldValueForbidden
                direction:
                  type: string
                  enum:
                    - Pull
                    - Announce
                    - Both
                  maxLength: 8
                  description: "`Pull` fetches what is missing. `Announce` notifies the peer of new files within seconds; the peer fetches them immediately if one of its own policies with an `interval` covers them. `Both` does both. Absent: `Pull`."
                collections:
                  type: object
                  description: "Which collections. Absent: Every collection that both sides may exchange."
                  properties:
                    include:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      description: "Only these. With an empty list, the policy is not accepted. Absent: All."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: Name of a collection.
                    exclude:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      description: "Never these; wins over `include`. Absent: None."
                      items:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: Name of a collection.
                includeCopies:
                  type: boolean
                  description: "Also takes the peers' public copies of other archives' files, except those of a blocked archive. Absent: false: only what the peers collected themselves."
                schedule:
                  type: string
                  minLength: 6
                  maxLength: 128
                  pattern: ^(@[a-z]+|[-0-9A-Za-z*/,?#]+( +[-0-9A-Za-z*/,?#]+){4})$
                  description: "When runs start, in `timeZone`. Absent: `interval` or `mirror` must be set."
                  x-kubernetes-validations:
                    - rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|(?i:([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L))(,([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L)))*))$')
                      message: schedule must have minute (0-59), hour (0-23), day of month (1-31), month (1-12) and day of week (0-7), as in 30 2 * * *, or one of @hourly @daily @weekly @monthly @yearly
                      reason: FieldValueInvalid
                interval:
                  type: string
                  minLength: 2
                  maxLength: 32
                  pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                  description: "Time between the starts of runs, `10s` to `1y`, which is 365 days here. Values outside this range are clamped. Absent: `schedule` or `mirror` must be set."
                  x-kubernetes-validations:
                    - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                      message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                      reason: FieldValueInvalid
                timeZone:
                  type: string
                  minLength: 1
                  maxLength: 64
                  pattern: ^[A-Za-z0-9_+/-]+$
                  description: "IANA name, for `schedule` and `windows`. Absent: UTC."
                  x-kubernetes-validations:
                    - rule: self != 'Local' && timestamp('2026-01-01T00:00:00Z').getHours(self) >= 0
                      message: timeZone must be an IANA time zone name, such as Europe/Berlin or UTC
                      reason: FieldValueInvalid
                jitter:
                  type: string
                  minLength: 2
                  maxLength: 32
                  pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                  description: "Maximum random delay of each run, except the first of an `interval`, so that nodes do not all start at the same time. Absent: A tenth of the interval, at most `5m`; none for a `schedule`."
                  x-kubernetes-validations:
                    - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                      message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                      reason: FieldValueInvalid
                windows:
                  type: array
                  maxItems: 16
                  x-kubernetes-list-type: atomic
                  description: "When transfers may begin, in `timeZone`. A transfer that is still running when the window closes continues at `limits.bandwidth` or, if that is not set, at the lowest `bandwidth` of the windows. With an empty list, the policy is not accepted. Absent: Always."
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
                        description: "Bytes per second and node while it is open, e.g. `10Mi`; if windows overlap, the lowest applies. Absent: `limits.bandwidth`."
                        x-kubernetes-validations:
                          - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                            message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                            reason: FieldValueInvalid
                          - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                            message: "windows[].bandwidth is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                            reason: FieldValueInvalid
                limits:
                  type: object
                  description: Limits for this policy on each node.
                  properties:
                    bandwidth:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: "Bytes per second and node, e.g. `10Mi`. Absent: No limit."
                      x-kubernetes-validations:
                        - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                          message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                          reason: FieldValueInvalid
                    dailyQuota:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: "Bytes per UTC day and node. Transfers in progress are completed when it is reached. Absent: No limit."
                      x-kubernetes-validations:
                        - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                          message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                          reason: FieldValueInvalid
                        - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                          message: "limits.dailyQuota is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                          reason: FieldValueInvalid
                    concurrency:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 64
                      description: "Concurrent transfers per node. Absent: 6."
                    maxItemSize:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: "Larger files are skipped. Absent: `64Gi`, which is also the maximum."
                      x-kubernetes-validations:
                        - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                          message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                          reason: FieldValueInvalid
                verification:
                  type: object
                  description: How received files are checked.
                  properties:
                    mode:
                      type: string
                      enum:
                        - Digest
                        - Full
                      maxLength: 6
                      description: "`Digest` checks the file's hash; `Full` also refuses files with damaged records or wrong record digests. Absent: `Digest`."
                conflict:
                  type: object
                  description: Two different files under one file name.
                  properties:
                    strategy:
                      type: string
                      enum:
                        - KeepBoth
                        - KeepLocal
                        - KeepRemote
                      maxLength: 10
                      description: "Which one keeps the name; no file is lost, each is stored under its hash. Absent: `KeepBoth`."
                failure:
                  type: object
                  description: What happens when a peer fails.
                  properties:
                    backoff:
                      type: object
                      description: Exponential backoff between attempts.
                      properties:
                        min:
                          type: string
                          minLength: 2
                          maxLength: 32
                          pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                          description: "Initial delay. Absent: `2s` for a peer, `5s` for a file."
                          x-kubernetes-validations:
                            - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                              message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                              reason: FieldValueInvalid
                        max:
                          type: string
                          minLength: 2
                          maxLength: 32
                          pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                          description: "Maximum delay. Absent: `5m` for a peer, `1h` for a file."
                          x-kubernetes-validations:
                            - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                              message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                              reason: FieldValueInvalid
                      x-kubernetes-validations:
                        - rule: "(!has(self.min) || self.min.matches(r'^([0-9]{1,5}(h|m|s|ms)){1,4}$')) && (!has(self.max) || self.max.matches(r'^([0-9]{1,5}(h|m|s|ms)){1,4}$')) ? !has(self.min) || !has(self.max) || duration(self.min) <= duration(self.max) : !has(self.min) || !has(self.max) || !((!has(self.min) || self.min.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')) && (!has(self.max) || self.max.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$'))) || (int('0' + self.min.find('[0-9]+y').replace('y', '')) * 366 + int('0' + self.min.find('[0-9]+w').replace('w', '')) * 7 + int('0' + self.min.find('[0-9]+d').replace('d', '')) * 1) * 86400 + duration('0' + self.min.find('([0-9]+[hms]+)+$')).getSeconds() <= (int('0' + self.max.find('[0-9]+y').replace('y', '')) * 366 + int('0' + self.max.find('[0-9]+w').replace('w', '')) * 7 + int('0' + self.max.find('[0-9]+d').replace('d', '')) * 1) * 86400 + duration('0' + self.max.find('([0-9]+[hms]+)+$')).getSeconds()"
                          message: "failure.backoff.min must not be longer than failure.backoff.max: change one of them"
                          fieldPath: .min
                          reason: FieldValueInvalid
                    deadline:
                      type: string
                      minLength: 2
                      maxLength: 32
                      pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                      description: "A run that takes longer is stopped and counted as failed; the next one resumes from there. Absent: No deadline."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                          message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                          reason: FieldValueInvalid
                replication:
                  type: object
                  description: "How many nodes should hold each file. Defaults adapt so that `minCopies` ≤ `targetCopies` ≤ `maxCopies`. Each node decides independently, and those with more free space copy more files. Copies are spread over regions, domains and networks. Absent: Every matched node copies every file."
                  properties:
                    minCopies:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 100
                      description: "A file with fewer verified copies is at risk. Holders that divide a collection replace an unreachable copy at once if fewer than this remain, otherwise after 6 hours. A group replaces an unreachable holder after its grace period. Absent: 2."
                    targetCopies:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 100
                      description: "Desired number of copies. Absent: 3."
                    maxCopies:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 100
                      description: "A divided mirror or a policy with `replication` deletes a surplus copy that it made once this many other archives have promised to keep the file. Absent: 5."
                  x-kubernetes-validations:
                    - rule: (!has(self.minCopies) || !has(self.targetCopies) || self.minCopies <= self.targetCopies) && (!has(self.targetCopies) || !has(self.maxCopies) || self.targetCopies <= self.maxCopies) && (!has(self.minCopies) || !has(self.maxCopies) || self.minCopies <= self.maxCopies)
                      message: "replication.minCopies, targetCopies and maxCopies must not decrease in this order: change one of them"
                      reason: FieldValueInvalid
                priority:
                  type: integer
                  format: int32
                  minimum: -1000
                  maximum: 1000
                  description: "Higher wins. Absent: 0."
                mode:
                  type: string
                  enum:
                    - Enforce
                    - DryRun
                  maxLength: 7
                  description: "`DryRun` copies nothing, and counts in `status.dryRun` what would be copied. Absent: `Enforce`."
                suspend:
                  type: boolean
                  description: "Starts no runs, and stops running transfers. Absent: false."
              x-kubernetes-validations:
                - rule: has(self.nodeSelector) || has(self.nodeName)
                  message: "nodeName or nodeSelector is required: name one ArchiveNode, or select several; {} matches all"
                  fieldPath: .nodeSelector
                  reason: FieldValueRequired
                - rule: "!has(self.nodeName) || !has(self.nodeSelector)"
                  message: "nodeName and nodeSelector exclude each other: remove one of them"
                  fieldPath: .nodeName
                  reason: FieldValueForbidden
                - rule: has(self.peerSelector) || has(self.mirror) || has(self.peerIDs)
                  message: "peerIDs or peerSelector is required: name peers by node id, or select them; {} matches every FederationPeer"
                  fieldPath: .peerSelector
                  reason: FieldValueRequired
                - rule: "!has(self.peerIDs) || !(has(self.peerSelector) || has(self.mirror))"
                  message: "peerIDs, peerSelector and mirror exclude each other: keep one of them"
                  fieldPath: .peerIDs
                  reason: FieldValueForbidden
                - rule: has(self.schedule) != has(self.interval) || has(self.mirror)
                  message: exactly one of schedule and interval must be set
                  reason: FieldValueInvalid
                - rule: "!has(self.mirror) || !(has(self.peerSelector) || has(self.direction) || has(self.collections) || has(self.schedule) || has(self.interval) || has(self.timeZone) || has(self.jitter) || has(self.windows) || has(self.verification) || has(self.conflict) || has(self.failure) || has(self.replication) || has(self.mode))"
                  message: "a mirror follows one collection of one peer at all times: remove peerSelector, direction, collections, schedule, interval, timeZone, jitter, windows, verification, conflict, failure, replication, mode"
                  fieldPath: .mirror
                  reason: FieldValueForbidden
                - rule: "!has(self.mirror) || !has(self.limits) || !(has(self.limits.dailyQuota) || has(self.limits.concurrency) || has(self.limits.maxItemSize))"
                  message: "of the limits, a mirror has only bandwidth: remove dailyQuota, concurrency, maxItemSize"
                  fieldPath: .limits
                  reason: FieldValueForbidden
                - rule: "!has(self.includeCopies) || !has(self.mirror)"
                  message: "a mirror follows the collection as its owner offers it: remove includeCopies"
                  fieldPath: .includeCopies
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
                matched:
                  type: object
                  description: What the selectors match.
                  properties:
                    nodes:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: ArchiveNodes.
                    peers:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: FederationPeers.
                    pairs:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Pairs of node and peer.
                programmed:
                  type: object
                  description: Nodes that have loaded the policy.
                  properties:
                    nodes:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: How many.
                conflicts:
                  type: object
                  description: Where another policy wins.
                  properties:
                    pairs:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Pairs.
                targets:
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - node
                  description: Matched nodes, those with a problem first; at most 32.
                  items:
                    type: object
                    required:
                      - node
                    description: One node.
                    properties:
                      node:
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        description: ArchiveNode.
                      sequence:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 9007199254740991
                        description: Sequence of the federation document that introduced the policy.
                      observed:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 9007199254740991
                        description: Lowest sequence that any of its pods uses, at most `sequence`.
                      state:
                        type: string
                        enum:
                          - Failed
                          - Incomplete
                          - Syncing
                          - Pending
                          - Synced
                        maxLength: 10
                        description: The most severe state of its peers and collections.
                      reason:
                        type: string
                        maxLength: 64
                        description: Why files are missing, as one word; the most severe reason.
                      mirror:
                        type: object
                        required:
                          - state
                          - files
                          - bytes
                        description: The mirror at this node.
                        properties:
                          state:
                            type: string
                            enum:
                              - Conflict
                              - Refused
                              - Closed
                              - OwnerUnreachable
                              - Waiting
                              - Following
                            maxLength: 16
                            description: Whether it follows its owner.
                          files:
                            type: integer
                            format: int32
                            minimum: 0
                            maximum: 2147483647
                            description: Files that this node stores.
                          bytes:
                            type: integer
                            format: int64
                            minimum: 0
                            maximum: 9007199254740991
                            description: Their size.
                          dark:
                            type: boolean
                            description: It keeps content that the public may not see.
                targetsOmitted:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 2147483647
                  description: Matched nodes that are not in `targets`.
                peers:
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - nodeID
                  description: Peers from which files are copied, those with a problem first; at most 32.
                  items:
                    type: object
                    required:
                      - nodeID
                    description: One peer, at the matched node where it fares worst.
                    properties:
                      nodeID:
                        type: string
                        minLength: 64
                        maxLength: 128
                        pattern: ^[0-9a-fA-F]{64}$
                        description: Its node id.
                      name:
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        description: Its FederationPeer.
                      lastSuccessTime:
                        type: string
                        maxLength: 20
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                        format: date-time
                        description: When a run last left no file to copy. While runs succeed, it is written at most once an hour.
                      problem:
                        type: string
                        enum:
                          - Failing
                          - Stale
                        maxLength: 7
                        description: As the reasons of the PeersFailing condition.
                      reason:
                        type: string
                        maxLength: 64
                        description: Why runs fail, as one word.
                peersOmitted:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 2147483647
                  description: At least so many peers are not in `peers`.
                peersUpdateTime:
                  type: string
                  maxLength: 20
                  pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                  format: date-time
                  description: When `peers` was last updated. Newer times alone wait for an hour after it.
                lastRun:
                  type: object
                  description: Written when the result changes.
                  properties:
                    result:
                      type: string
                      enum:
                        - Succeeded
                        - Partial
                        - Failed
                      maxLength: 9
                      description: Result of the runs.
                    since:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      format: date-time
                      description: Since when runs have had this result.
                requestedRun:
                  type: object
                  required:
                    - request
                    - result
                    - message
                  description: The run that the annotation `archivestream.io/sync-request` has started.
                  properties:
                    request:
                      type: string
                      maxLength: 128
                      description: The value of the annotation, up to 128 characters.
                    result:
                      type: string
                      enum:
                        - Running
                        - Succeeded
                        - Deferred
                        - Failed
                        - Refused
                      maxLength: 9
                      description: "`Deferred`: files wait for a window or the daily quota. `Refused`: the policy, or the part that the message names, cannot make such a run."
                    message:
                      type: string
                      maxLength: 1024
                      description: What the run waits for, or how it ended.
                dryRun:
                  type: object
                  required:
                    - files
                    - bytes
                  description: What would be copied if `spec.mode` were `Enforce`; counted again every hour.
                  properties:
                    files:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Files that the matched nodes lack.
                    bytes:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: Their size.
                    incomplete:
                      type: boolean
                      description: Some node has not counted yet, or cannot read a peer's list.
                mirror:
                  type: object
                  description: Present for a mirror.
                  properties:
                    state:
                      type: string
                      enum:
                        - Conflict
                        - Refused
                        - Closed
                        - OwnerUnreachable
                        - Waiting
                        - Following
                      maxLength: 16
                      description: The most severe state at any node; see the reasons of the Ready condition.
                    owner:
                      type: object
                      required:
                        - peer
                        - nodeID
                      description: The owner. The mirror keeps it if its FederationPeer is deleted or loses its node id.
                      properties:
                        peer:
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          description: Name of the FederationPeer.
                        nodeID:
                          type: string
                          minLength: 64
                          maxLength: 128
                          pattern: ^[0-9a-fA-F]{64}$
                          description: Its node id.
                transfer:
                  type: object
                  required:
                    - summary
                    - files
                    - totalFiles
                    - bytes
                    - totalBytes
                    - bytesPerSecond
                  description: The transfers of the policy at all nodes. Absent while none runs.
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
                        description: One of Accepted, ResolvedRefs, Programmed, Conflicted, Ready, CopiesSufficient, PeersFailing, CopyingStopped, ConsentPending, Reconciling, Stalled, Suspended.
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
