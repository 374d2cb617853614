# Made by `npm run generate` from crds/src. Do not edit.
nameReference:
  - kind: Secret
    version: v1
    fieldSpecs:
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/image/pullSecrets/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/ingest/s3/credentialsRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/ingest/azure/credentialsRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/ingest/wasapi/credentialsRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/crawl/proxy/credentialsRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/storage/objectStore/credentialsRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/index/openSearch/credentialsRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/index/openSearch/caRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/coordination/redis/urlRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/coordination/redis/caRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/identity/secretRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/tls/secretRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/trust/allowListRefs/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/trust/caBundleRefs/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/outgoingProxy/credentialsRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/additionalCAs/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/login/secretRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/notifications/webhook/secretRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/notifications/email/secretRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/allowInBrowser/credentialsRefs/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/allowInCollections/credentials/secretRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/allowInCrawls/proxies/credentialsRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/backup/destinationRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/restoreFrom/backupRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/podTemplate/env/valueFrom/secretKeyRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/podTemplate/sidecars/env/valueFrom/secretKeyRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/podTemplate/volumes/secret/secretName
      - group: archivestream.io
        kind: FederationPeer
        path: spec/invitationRef/name
      - group: archivestream.io
        kind: FederationPeer
        path: spec/trust/caRef/name
      - group: archivestream.io
        kind: FederationGroup
        path: spec/invitationRef/name
      - group: archivestream.io
        kind: ArchiveCollection
        path: spec/sources/s3/credentialsRef/name
      - group: archivestream.io
        kind: ArchiveCollection
        path: spec/sources/azure/credentialsRef/name
      - group: archivestream.io
        kind: ArchiveCollection
        path: spec/sources/wasapi/credentialsRef/name
  - kind: ConfigMap
    version: v1
    fieldSpecs:
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/crawl/seedsRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/trust/caBundleRefs/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/additionalCAs/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/translations/catalogRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/podTemplate/env/valueFrom/configMapKeyRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/podTemplate/sidecars/env/valueFrom/configMapKeyRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/podTemplate/volumes/configMap/name
      - group: archivestream.io
        kind: Crawl
        path: spec/seedsRefs/name
  - kind: PersistentVolumeClaim
    version: v1
    fieldSpecs:
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/ingest/volume/claimName
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/storage/filesVolume/claimName
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/allowInBrowser/claimNames
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/allowInCollections/volumes/claimName
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/backup/volume/claimName
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/restoreFrom/volume/claimName
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/podTemplate/volumes/persistentVolumeClaim/claimName
      - group: archivestream.io
        kind: ArchiveCollection
        path: spec/sources/volume/claimName
  - kind: ServiceAccount
    version: v1
    fieldSpecs:
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/podTemplate/serviceAccountName
  - group: archivestream.io
    kind: ArchiveNode
    fieldSpecs:
      - group: archivestream.io
        kind: FederationPeer
        path: spec/nodeRef/name
      - group: archivestream.io
        kind: FederationPeer
        path: spec/invitedBy/name
      - group: archivestream.io
        kind: FederationPeer
        path: spec/membership/nodeName
      - group: archivestream.io
        kind: FederationPeer
        path: spec/nodeName
      - group: archivestream.io
        kind: SyncPolicy
        path: spec/nodeName
      - group: archivestream.io
        kind: Crawl
        path: spec/nodes/name
      - group: archivestream.io
        kind: Crawl
        path: spec/assign/node
      - group: archivestream.io
        kind: FederationGroup
        path: spec/nodeRef/name
      - group: archivestream.io
        kind: FederationGroup
        path: spec/members/nodeRef/name
      - group: archivestream.io
        kind: FederationGroup
        path: spec/members/leave/to/nodeRef/name
      - group: archivestream.io
        kind: FederationGroup
        path: spec/leave/to/nodeRef/name
      - group: archivestream.io
        kind: ArchiveCollection
        path: spec/nodeRef/name
  - group: archivestream.io
    kind: FederationPeer
    fieldSpecs:
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/collections/custodians/peerRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/collections/holders/peerRef/name
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/allowInCollections/peers
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/allowInCrawls/peers
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/restoreFrom/peerRef/name
      - group: archivestream.io
        kind: SyncPolicy
        path: spec/mirror/peerRef/name
      - group: archivestream.io
        kind: Crawl
        path: spec/invite/name
      - group: archivestream.io
        kind: Crawl
        path: spec/assign/peer
      - group: archivestream.io
        kind: Crawl
        path: spec/join/peerRef/name
      - group: archivestream.io
        kind: ArchiveCollection
        path: spec/custodians/peerRef/name
      - group: archivestream.io
        kind: ArchiveCollection
        path: spec/holders/peerRef/name
  - group: archivestream.io
    kind: FederationGroup
    fieldSpecs:
      - group: archivestream.io
        kind: FederationGroup
        path: spec/join/groupRef/name
  - group: storage.k8s.io
    kind: StorageClass
    fieldSpecs:
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/storage/className
  - group: scheduling.k8s.io
    kind: PriorityClass
    fieldSpecs:
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/podTemplate/priorityClassName
  - group: node.k8s.io
    kind: RuntimeClass
    fieldSpecs:
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/podTemplate/runtimeClassName
  - group: gateway.networking.k8s.io
    kind: Gateway
    fieldSpecs:
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/endpoint/gateway/parentRefs/name
  - group: cert-manager.io
    kind: Issuer
    fieldSpecs:
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/tls/certManager/issuerRef/name
  - group: cert-manager.io
    kind: ClusterIssuer
    fieldSpecs:
      - group: archivestream.io
        kind: ArchiveNode
        path: spec/tls/certManager/issuerRef/name
