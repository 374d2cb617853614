apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: county
resources: [../../member, mirror.yaml]
patches:
  - patch: |
      apiVersion: archivestream.io/v1alpha1
      kind: ArchiveNode
      metadata: { name: archive }
      spec:
        displayName: County record office
        collections: [{ name: maps, access: Public, custodians: [{ peerRef: { name: city } }] }]
replacements:
  - source: { kind: ConfigMap, name: ids, fieldPath: data.city }
    targets: [{ select: { kind: FederationPeer, name: city }, fieldPaths: [spec.nodeID] }]
