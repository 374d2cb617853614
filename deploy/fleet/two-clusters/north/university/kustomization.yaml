apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: university
resources: [../../member, policy.yaml]
patches:
  - patch: |
      apiVersion: archivestream.io/v1alpha1
      kind: ArchiveNode
      metadata: { name: archive }
      spec:
        displayName: University library
        collections: [{ name: papers, access: Federation }]
