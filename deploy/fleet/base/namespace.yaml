apiVersion: v1
kind: Namespace
metadata:
  # The field `namespace` of a kustomization replaces this name.
  name: team
  labels: { pod-security.kubernetes.io/enforce: restricted }
  # Deleting a namespace deletes its volumes and keys, whatever spec.storage.retention says. So no tool may prune it.
  annotations:
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
