# Made by `npm run generate` from crds/src. Do not edit.
definitions:
  ArchiveNode:
    x-kubernetes-group-version-kind:
      - group: archivestream.io
        version: v1alpha1
        kind: ArchiveNode
    properties:
      spec:
        properties:
          image:
            properties:
              pullSecrets:
                type: array
                x-kubernetes-patch-strategy: merge
                x-kubernetes-patch-merge-key: name
                items: {}
          collections:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: name
            items:
              properties:
                sites:
                  type: array
                  x-kubernetes-patch-strategy: merge
                  x-kubernetes-patch-merge-key: host
                  items: {}
          ingest:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: name
            items: {}
          crawl:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: name
            items: {}
          scheduling:
            properties:
              topologySpread:
                properties:
                  constraints:
                    type: array
                    x-kubernetes-patch-strategy: merge
                    x-kubernetes-patch-merge-key: topologyKey
                    items: {}
          trust:
            properties:
              allowListRefs:
                type: array
                x-kubernetes-patch-strategy: merge
                x-kubernetes-patch-merge-key: name
                items: {}
              caBundleRefs:
                type: array
                x-kubernetes-patch-strategy: merge
                x-kubernetes-patch-merge-key: name
                items: {}
          endpoint:
            properties:
              gateway:
                properties:
                  parentRefs:
                    type: array
                    x-kubernetes-patch-strategy: merge
                    x-kubernetes-patch-merge-key: name
                    items: {}
          translations:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: language
            items: {}
          watches:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: name
            items: {}
          allowInCrawls:
            properties:
              proxies:
                type: array
                x-kubernetes-patch-strategy: merge
                x-kubernetes-patch-merge-key: name
                items: {}
          podTemplate:
            properties:
              env:
                type: array
                x-kubernetes-patch-strategy: merge
                x-kubernetes-patch-merge-key: name
                items: {}
              sidecars:
                type: array
                x-kubernetes-patch-strategy: merge
                x-kubernetes-patch-merge-key: name
                items:
                  properties:
                    env:
                      type: array
                      x-kubernetes-patch-strategy: merge
                      x-kubernetes-patch-merge-key: name
                      items: {}
                    volumeMounts:
                      type: array
                      x-kubernetes-patch-strategy: merge
                      x-kubernetes-patch-merge-key: mountPath
                      items: {}
              volumes:
                type: array
                x-kubernetes-patch-strategy: merge
                x-kubernetes-patch-merge-key: name
                items: {}
              volumeMounts:
                type: array
                x-kubernetes-patch-strategy: merge
                x-kubernetes-patch-merge-key: mountPath
                items: {}
  FederationPeer:
    x-kubernetes-group-version-kind:
      - group: archivestream.io
        version: v1alpha1
        kind: FederationPeer
    properties:
      spec:
        properties:
          endpoints:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: name
            items: {}
  SyncPolicy:
    x-kubernetes-group-version-kind:
      - group: archivestream.io
        version: v1alpha1
        kind: SyncPolicy
    properties:
      spec: {}
  Crawl:
    x-kubernetes-group-version-kind:
      - group: archivestream.io
        version: v1alpha1
        kind: Crawl
    properties:
      spec:
        properties:
          nodes:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: name
            items: {}
          assign:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: site
            items: {}
  FederationGroup:
    x-kubernetes-group-version-kind:
      - group: archivestream.io
        version: v1alpha1
        kind: FederationGroup
    properties:
      spec: {}
  ArchiveCollection:
    x-kubernetes-group-version-kind:
      - group: archivestream.io
        version: v1alpha1
        kind: ArchiveCollection
    properties:
      spec:
        properties:
          sites:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: host
            items: {}
          siteRecords:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: address
            items: {}
          sources:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: name
            items: {}
  Container:
    properties:
      env:
        type: array
        x-kubernetes-patch-strategy: merge
        x-kubernetes-patch-merge-key: name
        items: {}
      ports:
        type: array
        x-kubernetes-patch-strategy: merge
        x-kubernetes-patch-merge-key: containerPort
        x-kubernetes-list-map-keys:
          - containerPort
          - protocol
        items: {}
      volumeMounts:
        type: array
        x-kubernetes-patch-strategy: merge
        x-kubernetes-patch-merge-key: mountPath
        items: {}
      volumeDevices:
        type: array
        x-kubernetes-patch-strategy: merge
        x-kubernetes-patch-merge-key: devicePath
        items: {}
  Pod:
    x-kubernetes-group-version-kind:
      - group: ""
        version: v1
        kind: Pod
    properties:
      spec:
        properties:
          containers:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: name
            items:
              $ref: "#/definitions/Container"
          initContainers:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: name
            items:
              $ref: "#/definitions/Container"
          volumes:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: name
            items: {}
          imagePullSecrets:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: name
            items: {}
          hostAliases:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: ip
            items: {}
          topologySpreadConstraints:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: topologyKey
            x-kubernetes-list-map-keys:
              - topologyKey
              - whenUnsatisfiable
            items: {}
  PodTemplate:
    x-kubernetes-group-version-kind:
      - group: ""
        version: v1
        kind: PodTemplate
    properties:
      template:
        $ref: "#/definitions/Pod"
  ReplicationController:
    x-kubernetes-group-version-kind:
      - group: ""
        version: v1
        kind: ReplicationController
    properties:
      spec:
        properties:
          template:
            $ref: "#/definitions/Pod"
  Workload:
    x-kubernetes-group-version-kind:
      - group: apps
        version: v1
        kind: Deployment
      - group: apps
        version: v1
        kind: StatefulSet
      - group: apps
        version: v1
        kind: DaemonSet
      - group: apps
        version: v1
        kind: ReplicaSet
    properties:
      spec:
        properties:
          template:
            $ref: "#/definitions/Pod"
  Job:
    x-kubernetes-group-version-kind:
      - group: batch
        version: v1
        kind: Job
    properties:
      spec:
        properties:
          template:
            $ref: "#/definitions/Pod"
  CronJob:
    x-kubernetes-group-version-kind:
      - group: batch
        version: v1
        kind: CronJob
    properties:
      spec:
        properties:
          jobTemplate:
            properties:
              spec:
                properties:
                  template:
                    $ref: "#/definitions/Pod"
  Service:
    x-kubernetes-group-version-kind:
      - group: ""
        version: v1
        kind: Service
    properties:
      spec:
        properties:
          ports:
            type: array
            x-kubernetes-patch-strategy: merge
            x-kubernetes-patch-merge-key: port
            x-kubernetes-list-map-keys:
              - port
              - protocol
            items: {}
  ServiceAccount:
    x-kubernetes-group-version-kind:
      - group: ""
        version: v1
        kind: ServiceAccount
    properties:
      secrets:
        type: array
        x-kubernetes-patch-strategy: merge
        x-kubernetes-patch-merge-key: name
        items: {}
  WebhookConfiguration:
    x-kubernetes-group-version-kind:
      - group: admissionregistration.k8s.io
        version: v1
        kind: MutatingWebhookConfiguration
      - group: admissionregistration.k8s.io
        version: v1
        kind: ValidatingWebhookConfiguration
    properties:
      webhooks:
        type: array
        x-kubernetes-patch-strategy: merge
        x-kubernetes-patch-merge-key: name
        items: {}
