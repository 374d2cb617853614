# What every archive of the federation gets, besides the base.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../base]
generatorOptions: { disableNameSuffixHash: true }
secretGenerator:
  - name: whitelist
    files: [node-ids]
configMapGenerator:
  # Not applied. Teams take the ids of their mirrors' owners and custodians from it.
  - name: ids
    envs: [ids.env]
    options: { annotations: { config.kubernetes.io/local-config: "true" } }
patches: [{ path: archive.yaml }]
