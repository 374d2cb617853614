# Made by `npm run generate` from crds/src. Do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: archivecollections.archivestream.io
spec:
  group: archivestream.io
  scope: Namespaced
  names:
    kind: ArchiveCollection
    listKind: ArchiveCollectionList
    plural: archivecollections
    singular: archivecollection
    shortNames:
      - acol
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
        - name: Archive
          type: string
          jsonPath: .spec.nodeRef.name
        - name: Access
          type: string
          jsonPath: .spec.access
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Files
          type: integer
          jsonPath: .status.files
        - name: Size
          type: string
          jsonPath: .status.size
          description: Of the quota, if it has one.
        - name: Copies
          type: string
          jsonPath: .status.conditions[?(@.type=="CopiesSufficient")].reason
          description: Whether it has enough verified copies.
        - name: Problems
          type: integer
          jsonPath: .status.problemCount
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Collection
          type: string
          jsonPath: .status.collectionName
          priority: 1
        - name: Group
          type: string
          jsonPath: .spec.group
          priority: 1
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          priority: 1
      schema:
        openAPIV3Schema:
          type: object
          description: "One collection of an ArchiveNode: its description, access, rules, sources, copies and quota."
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
              description: "`ArchiveCollection`."
            metadata:
              type: object
            spec:
              type: object
              required:
                - nodeRef
                - access
              description: The collection, its rules and its sources.
              properties:
                nodeRef:
                  type: object
                  required:
                    - name
                  x-kubernetes-map-type: atomic
                  description: The ArchiveNode that has the collection. Its `spec.allowInCollections` must allow it. Immutable.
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
                access:
                  type: string
                  enum:
                    - Public
                    - Federation
                    - Private
                  maxLength: 10
                  description: "Who may read: `Public` anyone, `Federation` trusted peers and users with a role in it, `Private` only those users. Readers in `networks` need no role, and the access token has all roles."
                collectionName:
                  type: string
                  minLength: 1
                  maxLength: 63
                  description: "Name of the collection in the archive, also the first part of its URLs unless it has a public name. Immutable. Absent: `metadata.name`."
                  x-kubernetes-validations:
                    - rule: self.matches('^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                      message: collectionName must consist of lower-case letters, digits, - and _, and begin and end with a letter or digit
                      reason: FieldValueInvalid
                    - rule: "!(self in ['api', 'cdx', 'wasapi', 'timegate', 'timemap', 'memento', 'healthz', 'readyz', 'metrics', 'console'])"
                      message: "collectionName must not be one of api cdx wasapi timegate timemap memento healthz readyz metrics console: the node serves those paths itself"
                      reason: FieldValueInvalid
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
                      - rule: self.matches(r'^([0-9.]+/([12]?[0-9]|3[0-2])|[0-9a-fA-F:]+/([0-9]{1,2}|1[01][0-9]|12[0-8]))$')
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
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                reason: FieldValueInvalid
                      nodeID:
                        type: string
                        minLength: 64
                        maxLength: 128
                        pattern: ^[0-9a-fA-F]{64}$
                        description: Its node id.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[0-9a-fA-F]{64}$')
                            message: "must be a node id: 64 hexadecimal digits"
                            reason: FieldValueInvalid
                    x-kubernetes-validations:
                      - rule: has(self.peerRef) != has(self.nodeID)
                        message: each item of custodians must have exactly one of peerRef and nodeID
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
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                reason: FieldValueInvalid
                      nodeID:
                        type: string
                        minLength: 64
                        maxLength: 128
                        pattern: ^[0-9a-fA-F]{64}$
                        description: Its node id.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[0-9a-fA-F]{64}$')
                            message: "must be a node id: 64 hexadecimal digits"
                            reason: FieldValueInvalid
                    x-kubernetes-validations:
                      - rule: has(self.peerRef) != has(self.nodeID)
                        message: each item of holders must have exactly one of peerRef and nodeID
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
                      message: "copies.minCopies, targetCopies and maxCopies must not decrease in this order: change one of them"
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
                  description: "Space that its files may take. At this size the collection accepts no more, except repairs, restores and what crawls have already captured. Absent: `allowInCollections.maxQuota` of the ArchiveNode."
                  x-kubernetes-validations:
                    - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                      message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                      reason: FieldValueInvalid
                    - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                      message: "quota is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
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
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([-_.a-z0-9]+|\[[.:0-9a-f]+\])(:[0-9]{1,5})?$')
                            message: must be a host in lower case, such as example.org, without https:// or a path
                            reason: FieldValueInvalid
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
                siteRecords:
                  type: array
                  maxItems: 1000
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - address
                  description: "Hosts and URL prefixes with their descriptions, and how often they are crawled. Others are added in the browser. Absent: None."
                  items:
                    type: object
                    required:
                      - address
                    description: One site. With only public fields, its private note and its crawls are set in the browser.
                    properties:
                      address:
                        type: string
                        minLength: 1
                        maxLength: 2048
                        description: A host or a URL prefix, such as `example.org/club/`.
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
                      creator:
                        type: string
                        maxLength: 200
                        description: "Who publishes the site. Absent: None."
                      subjects:
                        type: array
                        maxItems: 30
                        x-kubernetes-list-type: set
                        description: "Topics of the site. Absent: None."
                        items:
                          type: string
                          minLength: 1
                          maxLength: 200
                          description: One topic.
                      language:
                        type: string
                        maxLength: 100
                        description: "Language of the site, preferably a code such as `de`. Absent: None."
                      rights:
                        type: string
                        maxLength: 1000
                        description: "A statement of rights, or a licence. Absent: None."
                      privateNote:
                        type: string
                        maxLength: 2000
                        description: "A note for the staff. Readers of the archive and mirrors never get it. Absent: None."
                      frequency:
                        type: string
                        enum:
                          - Never
                          - Once
                          - Daily
                          - Weekly
                          - Monthly
                          - Quarterly
                          - Yearly
                        maxLength: 9
                        description: "How often the site is crawled. `allowInCollections.crawls` of the ArchiveNode must list the collection. Absent: `Never`."
                      url:
                        type: string
                        minLength: 1
                        maxLength: 2048
                        description: "The page of the site at which crawls start. Absent: `address`."
                      browser:
                        type: boolean
                        description: "Open pages in Chromium. Absent: Scripts are not run."
                      depth:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 1000
                        description: "Maximum number of links followed from a seed. Absent: No limit."
                      linkedPages:
                        type: boolean
                        description: "Also capture the pages and documents one link outside the scope, regardless of `depth`. Absent: false."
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
                      ignoreRobots:
                        type: boolean
                        description: "Ignore the robots.txt of its host, which `allowInCrawls.ignoreRobots` of the ArchiveNode must list. Absent: `false`."
                      privateNetworks:
                        type: boolean
                        description: "The site may be in `allowInCrawls.networks` of the ArchiveNode. Absent: Only public addresses."
                sources:
                  type: array
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "Sources that the archive polls for WARC and ARC files. Their names must be unique in the archive. They reach only public addresses, and what `allowInCollections` lists; they never use the cloud identity of the pods. Each Secret needs the key `host`. Absent: None."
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
                      schedule:
                        type: string
                        minLength: 6
                        maxLength: 128
                        pattern: ^(@[a-z]+|[-0-9A-Za-z*/,?#]+( +[-0-9A-Za-z*/,?#]+){4})$
                        description: "When to poll for new files, in `timeZone`. Absent: Every five minutes, or less often for a large source with `inPlace`."
                        x-kubernetes-validations:
                          - rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|(?i:([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L))(,([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L)))*))$')
                            message: sources[].schedule must have minute (0-59), hour (0-23), day of month (1-31), month (1-12) and day of week (0-7), as in 30 2 * * *, or one of @hourly @daily @weekly @monthly @yearly
                            reason: FieldValueInvalid
                      timeZone:
                        type: string
                        minLength: 1
                        maxLength: 64
                        pattern: ^[A-Za-z0-9_+/-]+$
                        description: "IANA name, such as `Europe/Berlin`, for `schedule`. Absent: UTC."
                        x-kubernetes-validations:
                          - rule: self != 'Local' && timestamp('2026-01-01T00:00:00Z').getHours(self) >= 0
                            message: sources[].timeZone must be an IANA time zone name, such as Europe/Berlin or UTC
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
                        message: "each item of sources must have one source: set exactly one of s3, azure, volume, wasapi, http"
                        reason: FieldValueInvalid
                      - rule: "!has(self.azure) || !(has(self.s3) || has(self.volume) || has(self.wasapi) || has(self.http))"
                        message: "an item of sources with azure can have no other source: move s3, volume, wasapi or http to another item"
                        reason: FieldValueInvalid
                      - rule: "!has(self.inPlace) || !self.inPlace || !has(self.wasapi)"
                        message: "an item of sources with wasapi cannot have inPlace: remove inPlace, so that the files are copied"
                        reason: FieldValueInvalid
                      - rule: "!has(self.copy) || !self.copy || (has(self.inPlace) && self.inPlace)"
                        message: "an item of sources without inPlace copies its files anyway: remove copy, or set inPlace"
                        reason: FieldValueInvalid
              x-kubernetes-validations:
                - rule: "self.nodeRef == oldSelf.nodeRef && (has(self.collectionName) ? self.collectionName : '') == (has(oldSelf.collectionName) ? oldSelf.collectionName : '')"
                  message: "nodeRef and collectionName are immutable: restore them, or create a new ArchiveCollection"
                  reason: FieldValueForbidden
            status:
              type: object
              description: What the operator observed. The size can lag by a minute or more.
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  minimum: -1
                  maximum: 9007199254740991
                  description: The generation this status is about.
                collectionName:
                  type: string
                  maxLength: 63
                  description: Name of the collection in the archive.
                files:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 2147483647
                  description: Its files, when the archive last reported them.
                bytes:
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 9007199254740991
                  description: Their size.
                quotaBytes:
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 9007199254740991
                  description: "The quota that applies. Absent: no limit."
                size:
                  type: string
                  maxLength: 32
                  description: Size and quota, such as `1.2 GB/10 GB`.
                copies:
                  type: object
                  required:
                    - state
                  description: Its copy map. `kubectl archive copies` shows the holders and the files at risk.
                  properties:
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
                problemCount:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 2147483647
                  description: The number of `problems`.
                problems:
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: atomic
                  description: What needs attention in this collection, errors first. No message quotes a rule.
                  items:
                    type: object
                    required:
                      - code
                      - severity
                      - message
                    description: The problems with one code.
                    properties:
                      code:
                        type: string
                        maxLength: 64
                        description: Its code in the list of problems.
                      severity:
                        type: string
                        maxLength: 16
                        description: "`error` or `warning`."
                      message:
                        type: string
                        maxLength: 1024
                        description: What is wrong, and what to do.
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
                        description: One of Accepted, Ready, Restricted, CopiesSufficient, Reconciling, Stalled.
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
            - rule: has(self.spec.collectionName) || (self.metadata.name.size() <= 63 && !self.metadata.name.contains('.') && !(self.metadata.name in ['api', 'cdx', 'wasapi', 'timegate', 'timemap', 'memento', 'healthz', 'readyz', 'metrics', 'console']))
              message: "metadata.name names the collection, so it must have at most 63 characters and no dot, and must not be a path of the node such as api: change it, or set collectionName"
              reason: FieldValueInvalid
