# Made by `npm run generate` from crds/src. Do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: crawls.archivestream.io
spec:
  group: archivestream.io
  scope: Namespaced
  names:
    kind: Crawl
    listKind: CrawlList
    plural: crawls
    singular: crawl
    shortNames: []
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
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Pages
          type: integer
          jsonPath: .status.pages
        - name: Bytes
          type: integer
          jsonPath: .status.bytes
        - name: Failures
          type: integer
          jsonPath: .status.failures
        - name: NextRun
          type: string
          jsonPath: .status.nextRun
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Sites
          type: string
          jsonPath: .status.sites.summary
          priority: 1
        - name: Owner
          type: string
          jsonPath: .status.owner.name
          priority: 1
        - name: Schedule
          type: string
          jsonPath: .spec.schedule
          priority: 1
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          priority: 1
      schema:
        openAPIV3Schema:
          type: object
          description: A crawl at one archive, or a campaign of several.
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
              description: "`Crawl`."
            metadata:
              type: object
            spec:
              type: object
              required:
                - collection
              description: What to crawl, when and where.
              properties:
                collection:
                  type: string
                  minLength: 1
                  maxLength: 63
                  description: Collection that receives the files. `spec.allowInCrawls.collections` of each ArchiveNode must list it. At the other participants of a campaign, it is a mirror of the owner's collection.
                  x-kubernetes-validations:
                    - rule: self.matches('^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                      message: collection must consist of lower-case letters, digits, - and _, and begin and end with a letter or digit
                      reason: FieldValueInvalid
                    - rule: "!(self in ['api', 'cdx', 'wasapi', 'timegate', 'timemap', 'memento', 'healthz', 'readyz', 'metrics', 'console'])"
                      message: "collection must not be one of api cdx wasapi timegate timemap memento healthz readyz metrics console: the node serves those paths itself"
                      reason: FieldValueInvalid
                title:
                  type: string
                  minLength: 1
                  maxLength: 200
                  description: "What the archive's pages and notifications call the crawl. Not for campaigns. Absent: Its name."
                nodes:
                  type: array
                  minItems: 1
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "The ArchiveNodes that run it. Several make it a campaign, which the first one owns. Absent: `nodeSelector` must be set."
                  items:
                    type: object
                    required:
                      - name
                    description: One ArchiveNode.
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        description: Its name, in this namespace.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                            reason: FieldValueInvalid
                      capacity:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 256
                        description: "Its capacity in a campaign. Absent: `spec.capacity`."
                      collection:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: The collection at this archive, in place of `spec.collection`.
                        x-kubernetes-validations:
                          - rule: self.matches('^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                            message: nodes[].collection must consist of lower-case letters, digits, - and _, and begin and end with a letter or digit
                            reason: FieldValueInvalid
                          - rule: "!(self in ['api', 'cdx', 'wasapi', 'timegate', 'timemap', 'memento', 'healthz', 'readyz', 'metrics', 'console'])"
                            message: "nodes[].collection must not be one of api cdx wasapi timegate timemap memento healthz readyz metrics console: the node serves those paths itself"
                            reason: FieldValueInvalid
                nodeSelector:
                  type: object
                  x-kubernetes-map-type: atomic
                  description: "The ArchiveNodes that run it; `{}` matches all. Several make it a campaign. A new Crawl is owned by the first by name that allows it. At most 32 take part. Absent: `nodes` must be set."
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
                seeds:
                  type: array
                  minItems: 1
                  maxItems: 1000
                  x-kubernetes-list-type: set
                  description: "Seed URLs. Absent: `seedsRefs` or `join` must be set."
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
                seedsRefs:
                  type: array
                  minItems: 1
                  maxItems: 16
                  x-kubernetes-list-type: atomic
                  description: "ConfigMaps whose key `seeds` has more URLs, one per line. A ConfigMap holds 1 MiB: about 30,000 URLs, or 150,000 compressed with gzip. Absent: Only `seeds`."
                  items:
                    type: object
                    required:
                      - name
                    x-kubernetes-map-type: atomic
                    description: ConfigMap.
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
                  description: "A run ends at any of these limits. In a campaign, they apply to each participant, and the run stays open while sites remain. Absent: 10,000 pages, 10 GiB, 24 hours. A campaign has none. With `join`, those of the campaign."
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
                  description: "Limits for each host. After `pages` is reached, only resources of pages are fetched from it. Absent: None. A campaign has 10,000 pages and 10 GiB."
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
                  description: "Rate limits per host. With `join`, those of the campaign apply, unless `delay` is longer. Absent: A delay of 1s, one request at a time."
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
                schedule:
                  type: string
                  minLength: 6
                  maxLength: 128
                  pattern: ^(@[a-z]+|[-0-9A-Za-z*/,?#]+( +[-0-9A-Za-z*/,?#]+){4})$
                  description: "When to crawl, in `timeZone`. Absent: Once. A crawl at one archive starts again when its seeds, scope, depth, collection, `linkedPages`, `browser` or `session` change."
                  x-kubernetes-validations:
                    - rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|(?i:([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L))(,([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L)))*))$')
                      message: schedule must have minute (0-59), hour (0-23), day of month (1-31), month (1-12) and day of week (0-7), as in 30 2 * * *, or one of @hourly @daily @weekly @monthly @yearly
                      reason: FieldValueInvalid
                timeZone:
                  type: string
                  minLength: 1
                  maxLength: 64
                  pattern: ^[A-Za-z0-9_+/-]+$
                  description: "IANA name, such as `Europe/Berlin`, for `schedule`. Absent: UTC."
                  x-kubernetes-validations:
                    - rule: self != 'Local' && timestamp('2026-01-01T00:00:00Z').getHours(self) >= 0
                      message: timeZone must be an IANA time zone name, such as Europe/Berlin or UTC
                      reason: FieldValueInvalid
                suspend:
                  type: boolean
                  description: "Pauses the crawl and its schedule. Absent: false."
                browser:
                  type: boolean
                  description: "Open pages in Chromium, in the browser pods of the ArchiveNodes. Absent: Scripts are not run. With `join`, the campaign decides."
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
                              message: "each item of steps[].do must have one action: set click, or type with into, or wait"
                              reason: FieldValueInvalid
                session:
                  type: string
                  minLength: 1
                  maxLength: 63
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                  description: "Saved login. Each ArchiveNode needs it, and must list it in `spec.allowInCrawls.sessions`. Absent: The crawl is not logged in."
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                      message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                      reason: FieldValueInvalid
                publish:
                  type: boolean
                  description: "Stores what a login, a password or a secret header shows in a collection that is not Private. Absent: In such a collection, the captures wait on trial, and a campaign does not run."
                headers:
                  type: object
                  maxProperties: 16
                  description: "Additional request headers, such as `Accept-Language`, for the registered domains of the seeds. Use `session` for logins. Each ArchiveNode must list the names in `spec.allowInCrawls.headers`. Absent: None."
                  additionalProperties:
                    type: string
                    pattern: ^[ -~]*$
                    maxLength: 4000
                    description: Value.
                userAgent:
                  type: string
                  pattern: ^[ -~]{1,500}$
                  maxLength: 500
                  description: "User agent of the crawler. The name after `(compatible;`, or else its first word, selects the rules in robots.txt; `Mozilla` counts as `archive-node`. Each ArchiveNode must list the value in `spec.allowInCrawls.userAgents`. Absent: `archive-node/1.0 (web archive)`; in a browser, appended to Chrome's."
                ignoreRobots:
                  type: array
                  maxItems: 1000
                  x-kubernetes-list-type: set
                  description: "Hosts whose robots.txt is not obeyed, such as those under legal deposit. Each ArchiveNode must list the hosts in `spec.allowInCrawls.ignoreRobots`. Absent: None."
                  items:
                    type: string
                    minLength: 1
                    maxLength: 260
                    description: "`example.org`, `*.example.org` for all subdomains, or `*` for all hosts."
                proxy:
                  type: string
                  minLength: 1
                  maxLength: 63
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                  description: "Name of a proxy in `spec.allowInCrawls.proxies`. Each ArchiveNode uses its own of that name. Absent: That of the archive, if it has one."
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                      message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                      reason: FieldValueInvalid
                capacity:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 256
                  description: "Sites that each ArchiveNode of a campaign crawls at a time. Work is divided in this proportion. Absent: 8."
                invite:
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: atomic
                  description: "Archives that are invited to the campaign. `spec.allowInCrawls.peers` of its owner must list them. Absent: None."
                  items:
                    type: object
                    required:
                      - name
                    x-kubernetes-map-type: atomic
                    description: FederationPeer.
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
                group:
                  type: string
                  minLength: 1
                  maxLength: 63
                  pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                  description: "A group of the owner. Up to 64 members are invited while the owner has approved them, also those that join later. `spec.allowInCrawls.groups` of the owner must list the group. Absent: None."
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                      message: must be a name of lower-case letters, digits, - and _, with a letter or digit at both ends
                      reason: FieldValueInvalid
                assign:
                  type: array
                  maxItems: 256
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - site
                  description: "Gives sites to certain participants, such as those in `status.refusedSites`. Absent: None."
                  items:
                    type: object
                    required:
                      - site
                    description: One site.
                    properties:
                      site:
                        type: string
                        maxLength: 255
                        pattern: ^([-a-z0-9._]+|\[[0-9a-f:]+\])$
                        description: Its registered domain or address, such as `example.org`.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^([-a-z0-9._]+|\[[0-9a-f:]+\])$')
                            message: must be a domain or an address in lower case, such as example.org, without https://
                            reason: FieldValueInvalid
                      node:
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        description: One of the ArchiveNodes.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                            reason: FieldValueInvalid
                      peer:
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        description: One of the invited FederationPeers.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                            message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                            reason: FieldValueInvalid
                    x-kubernetes-validations:
                      - rule: has(self.node) != has(self.peer)
                        message: each item of assign must have exactly one of node and peer
                        reason: FieldValueInvalid
                lease:
                  type: string
                  minLength: 2
                  maxLength: 32
                  pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                  description: "How long a silent participant keeps its sites. Absent: `10m`."
                  x-kubernetes-validations:
                    - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                      message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                      reason: FieldValueInvalid
                    - rule: "self.matches(r'^([0-9]{1,5}(h|m|s|ms)){1,4}$') ? duration(self) >= duration('5s') && duration(self) <= duration('24h') : !self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$') || (int('0' + self.find('[0-9]+y').replace('y', '')) * 366 + int('0' + self.find('[0-9]+w').replace('w', '')) * 7 + int('0' + self.find('[0-9]+d').replace('d', '')) * 1) * 86400 + duration('0' + self.find('([0-9]+[hms]+)+$')).getSeconds() >= duration('5s').getSeconds() && (int('0' + self.find('[0-9]+y').replace('y', '')) * 366 + int('0' + self.find('[0-9]+w').replace('w', '')) * 7 + int('0' + self.find('[0-9]+d').replace('d', '')) * 1) * 86400 + duration('0' + self.find('([0-9]+[hms]+)+$')).getSeconds() <= duration('24h').getSeconds()"
                      message: lease must be at least 5s and at most 24h
                      reason: FieldValueInvalid
                join:
                  type: object
                  required:
                    - peerRef
                    - campaign
                  description: "Accepts the campaign of another archive, which must have invited the ArchiveNodes. `spec.allowInCrawls.peers` of each must list the peer. The campaign's `interact` applies. Absent: The Crawl has its own seeds."
                  properties:
                    peerRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: FederationPeer of the owner.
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
                    campaign:
                      type: string
                      minLength: 1
                      maxLength: 63
                      pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                      description: Name of the campaign at its owner.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and _, with a letter or digit at both ends
                          reason: FieldValueInvalid
                    acceptChanges:
                      type: boolean
                      description: "Approves new seeds, runs started by hand and wider terms, such as higher limits, in advance, but no `steps`. Absent: They need the approval of an administrator of the archive."
                    privateNetworks:
                      type: boolean
                      description: "Also fetches sites in `spec.allowInCrawls.networks` of the ArchiveNodes. The owner chooses the seeds and gets the files, so it can then read those networks. Absent: Only public addresses."
              x-kubernetes-validations:
                - rule: has(self.nodes) != has(self.nodeSelector)
                  message: exactly one of nodes and nodeSelector must be set
                  reason: FieldValueInvalid
                - rule: has(self.seeds) || has(self.seedsRefs) || has(self.join)
                  message: "a Crawl needs something to fetch: set seeds, seedsRefs or join"
                  fieldPath: .seeds
                  reason: FieldValueRequired
                - rule: "!has(self.join) || !(has(self.seeds) || has(self.seedsRefs) || has(self.scope) || has(self.depth) || has(self.exclude) || has(self.hostLimits) || has(self.schedule) || has(self.steps) || has(self.invite) || has(self.assign) || has(self.lease))"
                  message: "with join, the owner of the campaign decides these fields; remove them: seeds, seedsRefs, scope, depth, exclude, hostLimits, schedule, steps, invite, assign, lease"
                  fieldPath: .join
                  reason: FieldValueForbidden
                - rule: "!has(self.group) || !has(self.join)"
                  message: with join, the owner of the campaign decides who is invited; remove group
                  fieldPath: .group
                  reason: FieldValueForbidden
                - rule: "!has(self.timeZone) || !has(self.join)"
                  message: with join, the owner of the campaign decides the schedule; remove timeZone
                  fieldPath: .timeZone
                  reason: FieldValueForbidden
                - rule: "!has(self.linkedPages) || !has(self.join)"
                  message: with join, the owner of the campaign decides the scope; remove linkedPages
                  fieldPath: .linkedPages
                  reason: FieldValueForbidden
                - rule: "!has(self.readOnlyPosts) || !has(self.join)"
                  message: with join, no POST addresses can be allowed; remove readOnlyPosts
                  fieldPath: .readOnlyPosts
                  reason: FieldValueForbidden
                - rule: has(self.join) == has(oldSelf.join)
                  message: "join cannot be added or removed after creation: create a new Crawl"
                  fieldPath: .join
                  reason: FieldValueForbidden
            status:
              type: object
              description: What the operator observed. While a crawl runs, its figures are written every ten seconds at most.
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  minimum: -1
                  maximum: 9007199254740991
                  description: The generation this status is about.
                phase:
                  type: string
                  enum:
                    - Pending
                    - Running
                    - Scheduled
                    - Suspended
                    - Complete
                    - Failed
                  maxLength: 9
                  description: "Summary of the conditions. `Scheduled`: it waits for its next run."
                owner:
                  type: object
                  required:
                    - name
                    - nodeID
                  description: The ArchiveNode that runs the crawl, or owns the campaign. That of a campaign never changes. With `spec.join`, the one whose figures are shown.
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: Name of the ArchiveNode.
                    nodeID:
                      type: string
                      minLength: 64
                      maxLength: 128
                      pattern: ^[0-9a-fA-F]{64}$
                      description: Its node id.
                    uid:
                      type: string
                      maxLength: 64
                      description: Its UID.
                applied:
                  type: object
                  required:
                    - generation
                    - version
                  description: What the owner has applied. Complete and Failed hold only for that.
                  properties:
                    generation:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: Generation of the Crawl.
                    version:
                      type: string
                      maxLength: 71
                      description: Digest of the settings and seed lists.
                    definition:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: Version of the campaign's signed definition.
                campaign:
                  type: string
                  maxLength: 63
                  description: Name of the campaign, by which invited archives accept it. Absent for other crawls.
                nameInArchive:
                  type: string
                  maxLength: 63
                  description: Name of the crawl on the archive's pages and in its API.
                pages:
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 9007199254740991
                  description: Pages fetched, by all participants.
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
                sites:
                  type: object
                  required:
                    - total
                    - done
                    - refused
                    - summary
                  description: The sites of a campaign.
                  properties:
                    total:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: All sites.
                    done:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Sites whose files the owner or a second participant has.
                    refused:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Sites that were unreachable or forbidden for their crawler.
                    summary:
                      type: string
                      maxLength: 32
                      description: Such as `120/200`.
                refusedSites:
                  type: array
                  maxItems: 20
                  x-kubernetes-list-type: atomic
                  description: The first 20 refused sites.
                  items:
                    type: object
                    required:
                      - site
                      - by
                    description: One site.
                    properties:
                      site:
                        type: string
                        maxLength: 300
                        description: The site, as `spec.assign` needs it.
                      by:
                        type: string
                        maxLength: 253
                        description: The participant that it refused.
                participants:
                  type: array
                  maxItems: 128
                  x-kubernetes-list-type: atomic
                  description: The archives of a campaign.
                  items:
                    type: object
                    required:
                      - kind
                      - name
                      - state
                    description: One archive.
                    properties:
                      kind:
                        type: string
                        enum:
                          - ArchiveNode
                          - FederationPeer
                        maxLength: 14
                        description: Kind of its object.
                      name:
                        type: string
                        minLength: 1
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        description: Name of its object.
                      state:
                        type: string
                        enum:
                          - Invited
                          - Active
                          - Away
                          - Unable
                        maxLength: 7
                        description: "`Invited`: it has not joined yet. `Away`: it has left, or is silent. `Unable`: see `message`."
                      nodeID:
                        type: string
                        minLength: 64
                        maxLength: 128
                        pattern: ^[0-9a-fA-F]{64}$
                        description: Its node id.
                      message:
                        type: string
                        maxLength: 1024
                        description: Why it cannot take part.
                      sites:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 2147483647
                        description: Sites that it has finished in this run.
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
                        description: One of Accepted, Ready, ParticipantsReady, Complete, Failed, Reconciling, Stalled, Suspended.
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
            - rule: self.metadata.name.size() <= 50 && !self.metadata.name.contains('.')
              message: metadata.name must have at most 50 characters and no dot, because it is part of the name in the archive
              reason: FieldValueInvalid
