apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: newspaper
resources: [../../member]
patches:
  - patch: |
      apiVersion: archivestream.io/v1alpha1
      kind: ArchiveNode
      metadata: { name: archive }
      spec:
        displayName: Newspaper archive
        collections: [{ name: editions, access: Public }]
