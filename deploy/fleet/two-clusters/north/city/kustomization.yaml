apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: city
resources: [../../member, mirror.yaml]
patches:
  - patch: |
      apiVersion: archivestream.io/v1alpha1
      kind: ArchiveNode
      metadata: { name: archive }
      spec:
        displayName: City archive
        collections: [{ name: news, access: Public, custodians: [{ peerRef: { name: county } }] }]
replacements:
  - source: { kind: ConfigMap, name: ids, fieldPath: data.county }
    targets: [{ select: { kind: FederationPeer, name: county }, fieldPaths: [spec.nodeID] }]
