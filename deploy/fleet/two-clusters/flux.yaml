# For the cluster `south`. The other one needs the same, with its own folder in `path`.
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: { name: archives, namespace: flux-system }
spec:
  sourceRef: { kind: GitRepository, name: flux-system }
  path: ./deploy/fleet/two-clusters/south
  interval: 10m
  prune: true
  wait: true
  # While Flux waits for health, it applies no later commit.
  timeout: 3m
  retryInterval: 1m
  # An archive of the other cluster that is unreachable does not fail this one's pipeline.
  healthCheckExprs:
    - apiVersion: archivestream.io/v1alpha1
      kind: FederationPeer
      failed: status.conditions.exists(c, c.type == 'Stalled' && c.status == 'True')
      current: >-
        status.conditions.exists(c, c.type == 'Ready' && (c.status == 'True' || c.reason in ['Blocked', 'Suspended'] ||
        c.reason == 'NotReachable' && !status.conditions.exists(r, r.type == 'Reachable' && r.reason in
        ['IdentityMismatch', 'PinMismatch', 'AddressForbidden', 'NoMatchingNode', 'NoRoom'])))
    - apiVersion: archivestream.io/v1alpha1
      kind: SyncPolicy
      failed: status.conditions.exists(c, c.type == 'Stalled' && c.status == 'True')
      current: >-
        status.conditions.exists(c, c.type == 'Ready' && (c.status == 'True' || c.reason in ['OwnerUnreachable', 'Suspended'] ||
        c.reason == 'RunsFail' && status.targets.all(t, has(t.reason) && t.reason == 'holder-offline')))
