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
          jsonPath: .status.effective.version
        - name: Peers
          type: integer
          jsonPath: .status.federation.peers.ready
          description: Peers that are ready.
        - name: Trust
          type: integer
          jsonPath: .status.trust.observedSequence
          description: Sequence of the trust document that every pod enforces.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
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
      schema:
        openAPIV3Schema:
          type: object
          description: "One web archive: one federation identity, run as one StatefulSet."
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
                version:
                  type: string
                  maxLength: 32
                  pattern: ^(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)(-[0-9A-Za-z.-]+)?$
                  description: "Release of the node program; `image` overrides. Absent: The operator's own release."
                image:
                  type: object
                  description: "Image of the node program. Absent: The image this operator was released with."
                  properties:
                    repository:
                      type: string
                      minLength: 1
                      maxLength: 255
                      pattern: ^[a-zA-Z0-9][-a-zA-Z0-9._:/]*[a-zA-Z0-9]$
                      description: "Registry and path, without tag. Absent: The operator's default."
                    digest:
                      type: string
                      maxLength: 71
                      pattern: ^sha256:[0-9a-f]{64}$
                      description: Image digest. Preferred over a tag, because it is immutable.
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
                      description: "Image pull policy. Absent: `IfNotPresent`."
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
                    - rule: "!(has(self.digest) && has(self.tag))"
                      message: "image must not have both a tag and a digest: remove image.tag (or image.digest)"
                      reason: FieldValueInvalid
                replicas:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 32
                  default: 1
                  description: "Number of pods, each with its own volume. One is the primary and accepts writes: the first, unless another was promoted. The others are read replicas, which copy its files and keep serving while it is unavailable. With `storage.objectStore` they read the files from the bucket instead: see `readers`. 0 hibernates the node and keeps the volumes. This is the only field with a stored default, because `kubectl scale` cannot read an absent field. Absent: 1, set by the API server."
                readers:
                  type: object
                  description: "With `storage.objectStore`, all pods but the primary run in the StatefulSet `NAME-reader`, and their volumes are caches. Without it, this has no effect. Absent: Cache volumes of `storage.size`."
                  properties:
                    cacheSize:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: "Size of each reader's volume, of the class `storage.className`; less than `512Mi` counts as `512Mi`. Four fifths of it hold the indexes and recently read files. A larger size expands existing volumes, a smaller one applies to new volumes. Absent: `storage.size`."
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
                  description: "Named sets of WARC files: the unit of sync and of access. The first one receives uploads that specify no collection. Absent: One collection `default` with `Public` access."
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
                        description: Name, also the first part of the collection's URLs.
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
                        description: "Who may read: `Public` anyone, `Federation` trusted peers and holders of the access token, `Private` holders of the access token only."
                      embargo:
                        type: string
                        minLength: 2
                        maxLength: 32
                        pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                        description: "Captures younger than this are not shown. Whole files then need the access token. Absent: None."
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
                      exclude:
                        type: array
                        maxItems: 1000
                        x-kubernetes-list-type: atomic
                        description: "Captures to hide from all read paths: URLs or URL prefixes (`https://example.org/private`), hosts (`example.org`, `*.example.org` for all subdomains), SURT prefixes (`org,example)/private`). Query parameters are compared in alphabetical order. The Accepted condition reports invalid entries. Whole files then need the access token."
                        items:
                          type: string
                          minLength: 1
                          maxLength: 2048
                          description: URL, host or SURT prefix.
                ingest:
                  type: array
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: "Sources that the node polls for WARC and ARC files. Absent: Uploads only."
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
                      collection:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: "Collection that receives the files. Absent: The first collection."
                      schedule:
                        type: string
                        minLength: 6
                        maxLength: 128
                        pattern: ^(@[a-z]+|[-0-9A-Za-z*/,?#]+( +[-0-9A-Za-z*/,?#]+){4})$
                        description: "When to poll for new files, in UTC. Absent: Every five minutes."
                        x-kubernetes-validations:
                          - rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|(?i:([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L))(,([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L)))*))$')
                            message: ingest[].schedule must have minute (0-59), hour (0-23), day of month (1-31), month (1-12) and day of week (0-7), as in 30 2 * * *, or one of @hourly @daily @weekly @monthly @yearly
                            reason: FieldValueInvalid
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
                          bucket:
                            type: string
                            minLength: 3
                            maxLength: 63
                            pattern: ^[a-z0-9][-.a-z0-9]*[a-z0-9]$
                            description: Name of the bucket.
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
                            description: "Secret with `access-key-id` and `secret-access-key`, optionally `session-token`, and `ca.crt` if the service's certificate is from a private CA. A change needs no restart. Without the two keys, the role of `podTemplate.webIdentity` is used. Absent: The role of `podTemplate.webIdentity`; without a role, requests are not signed."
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
                        description: A volume mounted read-only.
                        properties:
                          claimName:
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            description: PersistentVolumeClaim.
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
                      - rule: "[has(self.s3), has(self.volume), has(self.wasapi), has(self.http)].exists_one(one, one)"
                        message: "each item of ingest must have one source: set exactly one of s3, volume, wasapi, http"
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
                      collection:
                        type: string
                        minLength: 1
                        maxLength: 63
                        description: "Collection that receives the files. Absent: The first collection."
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
                          duration:
                            type: string
                            minLength: 2
                            maxLength: 32
                            pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                            description: Time since the start.
                      hostLimits:
                        type: object
                        description: "Nothing more is fetched from a host that reached one of these. Absent: None."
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
                      politeness:
                        type: object
                        description: "Rate limits per host. Absent: A delay of 1s, one request at a time."
                        properties:
                          delay:
                            type: string
                            minLength: 2
                            maxLength: 32
                            pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                            description: Pause between two requests to a host.
                          perHost:
                            type: integer
                            format: int32
                            minimum: 1
                            maximum: 16
                            description: Concurrent requests to a host.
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
                        description: "Hosts whose robots.txt is not obeyed, such as those under legal deposit. Absent: None: it is obeyed everywhere."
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
                        description: "User agent of the crawler. Its first word selects the rules in robots.txt. Absent: `archive-node/1.0 (web archive)`."
                      contact:
                        type: string
                        pattern: ^[!-~]{1,200}$
                        maxLength: 200
                        description: "URL or e-mail address for site owners. It is added to the user agent. Absent: None."
                      schedule:
                        type: string
                        minLength: 6
                        maxLength: 128
                        pattern: ^(@[a-z]+|[-0-9A-Za-z*/,?#]+( +[-0-9A-Za-z*/,?#]+){4})$
                        description: "When to crawl, in UTC. Absent: Once, and again when the seeds, the scope, the depth, the collection, `browser`, `session` or `share` change."
                        x-kubernetes-validations:
                          - rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|(?i:([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L))(,([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L)))*))$')
                            message: crawl[].schedule must have minute (0-59), hour (0-23), day of month (1-31), month (1-12) and day of week (0-7), as in 30 2 * * *, or one of @hourly @daily @weekly @monthly @yearly
                            reason: FieldValueInvalid
                      browser:
                        type: boolean
                        description: "Open pages in Chromium, for sites that are rendered by JavaScript. Chromium runs in a separate pod: see `browser`. Absent: Scripts are not run."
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
                                    description: Text to type.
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
                      session:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        description: "Login that was saved by `archive-node session` or on the archive's page `/crawls/sessions`. The crawl waits for it. Absent: The crawl is not logged in."
                      share:
                        type: string
                        enum:
                          - Local
                          - Federation
                        maxLength: 10
                        description: "`Federation`: the sites are divided among the trusted peers that have the same crawl, that is, the same collection, seeds, scope, depth and schedule. Absent: `Local`: the node crawls all sites."
                browser:
                  type: object
                  description: The pod in which Chromium opens pages for the archive. It has no secrets, and no network access except the connection from the archive.
                  properties:
                    mode:
                      type: string
                      enum:
                        - Auto
                        - Always
                      maxLength: 6
                      description: "`Auto`: the pod runs while an entry of `crawl` sets `browser`. `Always`: users can also archive single pages with a browser. Absent: `Auto`."
                    resources:
                      type: object
                      description: "Resources of its container. Each crawl uses about 500 MB of memory while its browser runs. Absent: 100m CPU and 256Mi of memory requested, at most 2Gi of memory."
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
                  description: "Where WARC files are kept. Absent: A volume of 10Gi of the default StorageClass."
                  properties:
                    size:
                      x-kubernetes-int-or-string: true
                      anyOf:
                        - type: integer
                        - type: string
                      maxLength: 32
                      pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                      description: "Size of each pod's volume. It may grow, never shrink. Absent: `10Gi`."
                    autoGrow:
                      type: object
                      required:
                        - limit
                      description: "Grows all volumes by half when less than 15 % of one is left. The StorageClass must allow expansion. `size` is not changed; `status.storage.capacity` has the current size. Absent: Volumes grow only when `size` is raised."
                      properties:
                        limit:
                          x-kubernetes-int-or-string: true
                          anyOf:
                            - type: integer
                            - type: string
                          maxLength: 32
                          pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                          description: Largest size to grow to.
                    className:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: "StorageClass of the volumes. Immutable once set; existing volumes keep their class. Absent: The cluster's default class."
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
                      description: "What happens to volumes and identity when the ArchiveNode is deleted; the last value applies. The operator performs the deletion, so they are kept if no operator is running at that time. Absent: `Retain`: an ArchiveNode of the same name reuses both."
                    objectStore:
                      type: object
                      required:
                        - endpoint
                        - bucket
                      description: "Bucket of an S3 service that holds the WARC files. The volume then keeps the indexes, new files, and recently read files; other files are evicted when less than a fifth is free. It can be set later, but not removed, and `bucket` and `prefix` cannot change. The access key needs permission to list, read, write and delete. Absent: WARC files on the pod's volume."
                      properties:
                        endpoint:
                          type: string
                          maxLength: 2048
                          minLength: 10
                          pattern: ^https?://[^\s]+$
                          description: URL of the S3 service that holds the WARC files.
                        bucket:
                          type: string
                          minLength: 3
                          maxLength: 63
                          pattern: ^[a-z0-9][-.a-z0-9]*[a-z0-9]$
                          description: Name of the bucket.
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
                          description: "Secret with `access-key-id` and `secret-access-key`, optionally `session-token`, and `ca.crt` if the service's certificate is from a private CA. A change needs no restart. Without the two keys, the role of `podTemplate.webIdentity` is used. Absent: The role of `podTemplate.webIdentity`; without a role, requests are not signed."
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              description: Name of the object, in this namespace.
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
                        caRef:
                          type: object
                          required:
                            - name
                          x-kubernetes-map-type: atomic
                          description: "CA that signed the server's certificate. Absent: The public CAs of the image."
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              description: Secret, in this namespace.
                            key:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[-._a-zA-Z0-9]+$
                              description: "Key inside it. Absent: `ca.crt`."
                        enabled:
                          type: boolean
                          description: "`true` copies the full text to OpenSearch while the archive keeps serving, and then switches searches to it. `false` returns to the embedded index. Absent: `false`: objects that named a cluster before this field existed do not migrate by themselves."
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
                          description: Secret with the URL, `rediss://USER:PASSWORD@HOST:PORT`, or one that begins with `rediss+sentinel://` or `rediss+cluster://`. A change reaches the pods without a restart.
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              description: Secret, in this namespace.
                            key:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[-._a-zA-Z0-9]+$
                              description: "Key inside it. Absent: `url`."
                        caRef:
                          type: object
                          required:
                            - name
                          x-kubernetes-map-type: atomic
                          description: "CA that signed the server's certificate. Absent: The public CAs of the image."
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              description: Secret, in this namespace.
                            key:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[-._a-zA-Z0-9]+$
                              description: "Key inside it. Absent: `ca.crt`."
                resources:
                  type: object
                  description: "Resources of the node's container. While indexing, it uses about 500 MB of memory. Absent: 100m CPU and 512Mi of memory requested, no limit."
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
                    rotation:
                      type: string
                      maxLength: 64
                      description: "Any text. A change rotates the identity key. The old key signs the new one, so peers that trust the old node id also trust the new one. Has no effect on a key from `secretRef`. Absent: The key is not rotated."
                tls:
                  type: object
                  description: "Certificate of the federation port. It may change at any time, because the identity does not depend on it. Absent: Self-signed, ECDSA P-256, renewed by the operator."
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
                  description: "Which peers are trusted. Absent: `Private` with `KeyOrCA`: no peer is trusted until a FederationPeer is approved."
                  properties:
                    mode:
                      type: string
                      enum:
                        - Public
                        - Private
                      maxLength: 7
                      description: "`Public`: any node that proves its key, with the lowest quotas. `Private`: only configured peers. Absent: `Private`."
                    require:
                      type: string
                      enum:
                        - Key
                        - CA
                        - KeyOrCA
                        - KeyAndCA
                      maxLength: 8
                      description: "What a peer must present in Private mode. Absent: `KeyOrCA`."
                    allowListRefs:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      description: "Secrets of type `archivestream.io/allow-list`, key `node-ids`: one node id per line, `#` starts a comment."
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
                      pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                      description: "How long a pin that was replaced in a FederationPeer stays valid alongside the new one, so that the peer can change its key in that time; `0s` ends it at once. Absent: `24h`."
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
                      description: "`Observe` counts them (metric `archivestream_discovered_peers` of the node), `Propose` creates Pending FederationPeers, `AutoAdmit` also approves those that `admitSelector` matches and that present a certificate from a CA in `trust.caBundleRefs`. Absent: `Disabled`."
                    seeds:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: set
                      description: "Addresses to contact first. Absent: The approved peers."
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
                            message: "discovery.seeds[] must consist of https://, a host, and a port if it is not 443: no user, query, fragment or space"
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
                      pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                      description: "A discovered peer that no node reports any more is removed after this time; at least `1h`. Absent: `72h`."
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1h')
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
                        pattern: ^[0-9a-f]{64}$
                        description: Node id.
                  x-kubernetes-validations:
                    - rule: "!has(self.mode) || self.mode != 'AutoAdmit' || has(self.admitSelector)"
                      message: "discovery.mode AutoAdmit needs a limit: set discovery.admitSelector, or use mode Propose"
                      fieldPath: .admitSelector
                      reason: FieldValueRequired
                endpoint:
                  type: object
                  description: "How the node is reached. Absent: Inside the cluster, by a ClusterIP Service."
                  properties:
                    advertised:
                      type: string
                      maxLength: 2048
                      minLength: 1
                      description: "The https URL that is advertised to peers. Absent: The address of its load balancer, if it has one, else the Service's name in the cluster."
                      x-kubernetes-validations:
                        - rule: self.startsWith('https://')
                          message: "endpoint.advertised must start with https://: nodes support TLS 1.3 only"
                          reason: FieldValueInvalid
                        - rule: "!self.startsWith('https://') || self.matches('^https://([^\\\\[\\\\]/?#@:\\\\s]+|\\\\[[0-9A-Fa-f:.]+\\\\])(:([0-9]{1,4}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]))?(/[^?#\\\\s]*)?$')"
                          message: "endpoint.advertised must consist of https://, a host, and a port if it is not 443: no user, query, fragment or space"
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
                              message: "endpoint.mtls.advertised must consist of https://, a host, and a port if it is not 443: no user, query, fragment or space"
                              reason: FieldValueInvalid
                      x-kubernetes-validations:
                        - rule: "!has(self.advertised) || (has(self.mode) && self.mode == 'Enabled')"
                          message: "endpoint.mtls.advertised points to a closed port: set endpoint.mtls.mode to Enabled, or remove it"
                          fieldPath: .advertised
                          reason: FieldValueInvalid
                    termination:
                      type: string
                      enum:
                        - Node
                        - Proxy
                      maxLength: 5
                      description: "Where TLS connections of peers are terminated. `Proxy`: at an Ingress or load balancer that presents the certificate of `spec.tls`, re-encrypts to port 8443, preserves `Host` and adds `X-Forwarded-For`. That header is trusted only with a Service of type ClusterIP, because other types let clients bypass the proxy. A change restarts the pods. Absent: `Node`: proxies use TLS passthrough."
                    service:
                      type: object
                      description: The client Service.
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
                    archivedSites:
                      type: object
                      required:
                        - url
                        - archive
                      description: "Host names for archived sites, so that browsers see each site on a separate host. A change restarts the pods. Absent: Readers see pages with rewritten addresses, except through `kubectl port-forward`."
                      properties:
                        url:
                          type: string
                          maxLength: 260
                          pattern: ^https://\*\.[a-z0-9-]+(\.[a-z0-9-]+)*(:[0-9]{1,5})?$
                          description: "`https://*.DOMAIN`. An Ingress or Gateway with a wildcard certificate must route these names to port 8080 and preserve `Host`."
                        archive:
                          type: string
                          maxLength: 260
                          pattern: ^https://[^/?#@\s]+$
                          description: "URL of the archive's own pages: `https://HOST`. It must have a different registered domain, or archived scripts could set cookies for the archive."
                    gateway:
                      type: object
                      required:
                        - parentRefs
                      description: "Routes of the Gateway API, for the host of `endpoint.advertised`: a TLSRoute to the `federation` port, whose TLS listener must be of mode Passthrough, and an HTTPRoute to `web`, also for the names in `endpoint.archivedSites`. They are created if the cluster has these kinds (Gateway API 1.5) and `endpoint.advertised` names a host."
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
                              namespace:
                                type: string
                                minLength: 1
                                maxLength: 63
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                description: "Namespace of the Gateway. Its listeners must allow routes from this namespace. Absent: This namespace."
                              sectionName:
                                type: string
                                minLength: 1
                                maxLength: 63
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                description: "Listener of the Gateway. A listener matches only one of the two routes. Absent: All listeners."
                              port:
                                type: integer
                                format: int32
                                minimum: 1
                                maximum: 65535
                                description: "Port of the Gateway. Absent: All ports."
                  x-kubernetes-validations:
                    - rule: "!has(self.advertised) || !has(self.mtls) || !has(self.mtls.advertised) || self.mtls.advertised != self.advertised"
                      message: "endpoint.mtls.advertised must point to port 8445 of the node, and endpoint.advertised to 8443: use two different addresses"
                      fieldPath: .mtls.advertised
                      reason: FieldValueInvalid
                login:
                  type: object
                  required:
                    - issuer
                    - clientID
                    - roles
                  description: "Logins with accounts of an OpenID Connect provider. Absent: Users log in with access tokens."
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
                      minItems: 1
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
                            description: "Name of a group at the provider. Absent: All users of the provider."
                          collection:
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                            description: "Only in this collection. Absent: In the whole archive."
                    secretRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: "Secret with `client-secret`, and optionally `ca.crt` if the provider's certificate is from a private CA. Read at the first login. Absent: The archive is a public client."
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
                      description: "Claim that lists a user's groups. Absent: `groups`."
                notifications:
                  type: object
                  description: "Notifications when a crawl ends, fails or is blocked, a backup fails, or a peer is unreachable for five minutes. Absent: None are sent."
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
                          description: Secret whose key `url` holds the URL of the webhook. Read for each notification. A port other than 443 and 80 needs a rule in `networkPolicy.extraEgress`.
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              description: Name of the object, in this namespace.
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
                search:
                  type: object
                  description: Limits and defaults of federated search.
                  properties:
                    maxPeers:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 64
                      description: "Maximum number of peers per query, among those that may have results. Absent: 16, plus further trusted peers that respond, up to 64."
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
                      pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                      description: "Time after which partial results are returned, `50ms` to `10s`. Absent: `2s`."
                    cacheTtl:
                      type: string
                      minLength: 2
                      maxLength: 32
                      pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                      description: "How long complete results are cached. Absent: Results are not cached."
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
                      description: "Files that are copied here from peers, by all SyncPolicies and `restoreFrom.peerRef` together. Each policy can have a lower limit. Absent: No limit."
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
                            - rule: "!string(self).matches('[num]$')"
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
                              end:
                                type: string
                                maxLength: 5
                                pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                                description: End time; one that is earlier than the start means the next day.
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
                                  - rule: "!string(self).matches('[num]$')"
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
                            - rule: "!string(self).matches('[num]$')"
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
                              end:
                                type: string
                                maxLength: 5
                                pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                                description: End time; one that is earlier than the start means the next day.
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
                                  - rule: "!string(self).matches('[num]$')"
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
                            - rule: "!string(self).matches('[num]$')"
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
                              end:
                                type: string
                                maxLength: 5
                                pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                                description: End time; one that is earlier than the start means the next day.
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
                                  - rule: "!string(self).matches('[num]$')"
                                    message: "limits.serve.windows[].bandwidth is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                                    reason: FieldValueInvalid
                backup:
                  type: object
                  description: "Backups into a bucket, and restores from it. Absent: No backup."
                  properties:
                    schedule:
                      type: string
                      minLength: 6
                      maxLength: 128
                      pattern: ^(@[a-z]+|[-0-9A-Za-z*/,?#]+( +[-0-9A-Za-z*/,?#]+){4})$
                      description: "When to back up, in UTC. Absent: A day after the previous backup."
                      x-kubernetes-validations:
                        - rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|(?i:([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|[0-5]?[0-9](-[0-5]?[0-9])?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?(/[1-9][0-9]?)?|LW?|(0?[1-9]|[12][0-9]|3[01])W))* +([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?)(,([*?](/[1-9][0-9]?)?|(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(-(0?[1-9]|1[0-2]|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))?(/[1-9][0-9]?)?))* +([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L))(,([*?](/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(-(0?[0-7]|sun|mon|tue|wed|thu|fri|sat))?(/[1-9][0-9]?)?|(0?[0-7]|sun|mon|tue|wed|thu|fri|sat)(#[1-5L]|L)))*))$')
                          message: backup.schedule must have minute (0-59), hour (0-23), day of month (1-31), month (1-12) and day of week (0-7), as in 30 2 * * *, or one of @hourly @daily @weekly @monthly @yearly
                          reason: FieldValueInvalid
                    destinationRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: Secret with `endpoint` (URL of the S3 service), `bucket`, `access-key-id` and `secret-access-key`, and optionally `prefix`, `region`, `addressing` (as in `storage.objectStore`), `session-token` and `ca.crt`. Without the two access keys, the role of `podTemplate.webIdentity` is used.
                      properties:
                        name:
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          description: Name of the object, in this namespace.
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
                      description: "Adds to the running archive what a backup at `destinationRef` has and the archive lacks, except what was withdrawn. Removes nothing and restarts no pod. The condition `BackupRestored` and `status.backup.restore` report progress and result. Absent: No restore."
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
                          description: "One of `status.backup.available`. Absent: The newest backup."
                        archive:
                          type: string
                          minLength: 64
                          maxLength: 128
                          pattern: ^[0-9a-f]{64}$
                          description: "Node id of the archive that made the backup. Absent: The key `archive` of the Secret, else this archive, else the only one in the bucket."
                    retention:
                      type: object
                      description: "Which backups are kept, besides the newest. Absent: All of them."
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
                          pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                          description: Backups older than this are deleted.
                  x-kubernetes-validations:
                    - rule: "!has(self.schedule) || has(self.destinationRef)"
                      message: "backup.schedule needs a destination: set backup.destinationRef too"
                      fieldPath: .destinationRef
                      reason: FieldValueRequired
                    - rule: (!has(self.request) && !has(self.restore)) || has(self.destinationRef)
                      message: "backup.request and backup.restore need a bucket: set backup.destinationRef too"
                      fieldPath: .destinationRef
                      reason: FieldValueRequired
                restoreFrom:
                  type: object
                  description: "Restores a new node from a backup or a peer. Can be set only at creation. Absent: The node starts empty."
                  properties:
                    backupRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: Secret as in `backup.destinationRef`. If the bucket has backups of several archives, its key `archive` selects one by node id.
                      properties:
                        name:
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          description: Name of the object, in this namespace.
                    backup:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      description: "Name of the backup at `backupRef`. What later backups record as withdrawn stays withdrawn. Absent: The newest backup."
                    peerRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: FederationPeer from which all files in this archive's collections are copied. The `Restored` condition reports progress.
                      properties:
                        name:
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          description: Name of the object, in this namespace.
                  x-kubernetes-validations:
                    - rule: has(self.backupRef) != has(self.peerRef)
                      message: "restoreFrom must have exactly one source: set restoreFrom.backupRef or restoreFrom.peerRef, not both"
                      reason: FieldValueInvalid
                    - rule: "!has(self.backup) || has(self.backupRef)"
                      message: "restoreFrom.backup selects a backup in a bucket: set restoreFrom.backupRef, or remove it"
                      fieldPath: .backup
                      reason: FieldValueInvalid
                failover:
                  type: object
                  description: "When a read replica becomes the primary without `kubectl archive promote`. Has no effect with `storage.objectStore`: readers cannot be promoted. Absent: Automatically, after two minutes."
                  properties:
                    mode:
                      type: string
                      enum:
                        - Automatic
                        - Manual
                      maxLength: 9
                      description: "`Automatic`: when the primary's pod is gone and no machine can run its replacement, for example because its volume is on a machine that was deleted. The replica must have been nearly current when the primary became unavailable. `Manual`: never. Absent: `Automatic`."
                    delay:
                      type: string
                      minLength: 2
                      maxLength: 32
                      pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                      description: "How long the replacement must have been unschedulable. Absent: `2m`."
                updateStrategy:
                  type: object
                  description: "How pods are replaced: one at a time, the primary last. A rollout stops when a new pod does not become ready."
                  properties:
                    type:
                      type: string
                      enum:
                        - RollingUpdate
                        - OnDelete
                      maxLength: 13
                      description: "`OnDelete` replaces a pod only when you delete it. Absent: `RollingUpdate`."
                    maxUnavailable:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 32
                      description: "Has no effect: pods are always replaced one at a time."
                    minReadySeconds:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 3600
                      description: "How long a new pod must stay ready to count as available. Absent: 0."
                podTemplate:
                  type: object
                  description: Settings for the pods; deliberately not a whole pod template.
                  properties:
                    metadata:
                      type: object
                      description: The only labels and annotations that reach the pods; none are copied from the ArchiveNode.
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
                      description: "ServiceAccount of the pods; no token is mounted, except for `webIdentity`. Absent: The operator creates one with the name of the ArchiveNode."
                    webIdentity:
                      type: object
                      required:
                        - roleARN
                      description: "Role of the pods at S3 services, for buckets without access keys. The pods get a token of their ServiceAccount and exchange it for keys that are valid for an hour. Absent: The role that the cluster gives the pods, as EKS does for a ServiceAccount with the annotation `eks.amazonaws.com/role-arn`; otherwise none."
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
                                  key:
                                    type: string
                                    minLength: 1
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                                    description: Key inside it.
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
                                  key:
                                    type: string
                                    minLength: 1
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                                    description: Key inside it.
                            x-kubernetes-validations:
                              - rule: has(self.secretKeyRef) != has(self.configMapKeyRef)
                                message: "podTemplate.env[].valueFrom must have exactly one source: set secretKeyRef or configMapKeyRef"
                                reason: FieldValueInvalid
                        x-kubernetes-validations:
                          - rule: "!(has(self.value) && has(self.valueFrom))"
                            message: "podTemplate.env[] must not have two values: remove value or valueFrom"
                            reason: FieldValueInvalid
                logLevel:
                  type: string
                  enum:
                    - debug
                    - info
                    - warn
                    - error
                  maxLength: 5
                  description: "Minimum log level. A change restarts the pods. Absent: `info`."
                networkPolicy:
                  type: object
                  description: The pods' NetworkPolicy. `Managed` allows ingress to ports 8443, 8080, 8081 and 9090 from anywhere, also to 8445 if `endpoint.mtls` opens it, and to 8444 from the operator. It allows egress to DNS, the configured services, ports 80, 443, 8443 and 8445, and the ports of configured peers. If the spec names a server as `SERVICE.NAMESPACE.svc`, egress to all pods of that namespace is allowed.
                  properties:
                    mode:
                      type: string
                      enum:
                        - Managed
                        - Disabled
                      maxLength: 8
                      description: "Whether the operator creates one. Absent: `Managed`."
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
                            description: Sources; none means all.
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
                            description: Ports; none means all.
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
                            description: Destinations; none means all.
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
                            description: Ports; none means all.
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
                      pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                      description: "How often to scrape. Absent: Prometheus decides."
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
                  description: "Stops reconciling child objects. Keys and certificates are not renewed, so some may expire after 30 days. The status is still updated, and deletion still works. Absent: false."
                deletion:
                  type: object
                  description: "What happens before the node is deleted. Absent: It is deleted at once; no finalizer is set."
                  properties:
                    announce:
                      type: string
                      minLength: 2
                      maxLength: 32
                      pattern: ^([0-9]{1,5}(h|m|s|ms)){1,4}$
                      description: "How long deletion may wait for all peers to be notified of the departure; at most `10m`. The node gets a finalizer, which the operator removes. Absent: Peers are not notified."
                      x-kubernetes-validations:
                        - rule: duration(self) <= duration('10m')
                          message: deletion.announce must be at most 10m
                          reason: FieldValueInvalid
              x-kubernetes-validations:
                - rule: "!(has(oldSelf.storage) && has(oldSelf.storage.objectStore)) || ((has(self.storage) && has(self.storage.objectStore)) && self.storage.objectStore.bucket == oldSelf.storage.objectStore.bucket && (has(self.storage.objectStore.prefix) ? self.storage.objectStore.prefix : '') == (has(oldSelf.storage.objectStore.prefix) ? oldSelf.storage.objectStore.prefix : ''))"
                  message: "the bucket may hold the only copy of some files: restore storage.objectStore with its bucket and prefix, or create a new ArchiveNode and sync the files to it"
                  reason: FieldValueForbidden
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
                - rule: "!has(self.restoreFrom) || (has(oldSelf.restoreFrom) && self.restoreFrom == oldSelf.restoreFrom)"
                  message: "restoreFrom works only at creation: remove it or restore its old value, or create a new ArchiveNode"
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
                      description: Pods that run the target.
                nodeID:
                  type: string
                  minLength: 64
                  maxLength: 128
                  pattern: ^[0-9a-f]{64}$
                  description: "The identity that peers know: SHA-256 of the identity key."
                endpoints:
                  type: array
                  maxItems: 5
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
                        description: "Name of the endpoint: `federation`, `web`, `replay`, `mtls` when `spec.endpoint.mtls` opens it; `advertised` for clients outside the cluster."
                      url:
                        type: string
                        maxLength: 2048
                        minLength: 1
                        description: URL.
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
                      description: When the operator renews it.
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
                          description: All of them.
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
                      description: Smallest capacity of any volume.
                    resizing:
                      type: boolean
                      description: Whether a volume is growing.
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
                      description: "The archive's backups after the last one that succeeded: the newest 64, newest first."
                      items:
                        type: string
                        maxLength: 20
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                        description: "Name of a backup: the time at which it began."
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
                          description: A backup that failed is retried; `BackupHealthy` has the cause.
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
                        failed:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                          description: Files that could not be added.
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
                    unreadySince:
                      type: string
                      maxLength: 20
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      format: date-time
                      description: "While that pod is not ready: when the operator first saw that."
                    candidates:
                      type: array
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - pod
                      description: "While that pod is not ready: the replicas that could be promoted, the most complete first."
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
                        description: One of Accepted, Ready, Reconciling, Stalled, Available, ReplicasSynced, Promoted, CertificateValid, TrustSynced, ConfigSynced, StorageReady, PeersReachable, ObjectStoreHealthy, RedisHealthy, OpenSearchHealthy, IndexMigrated, BackupHealthy, BackupRestored, FilesDamaged, Restored, DiscoveryLimited, Suspended.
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
