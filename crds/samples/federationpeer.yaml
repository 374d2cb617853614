# Another archive that we have agreed to exchange files with.
apiVersion: archivestream.io/v1alpha1
kind: FederationPeer
metadata:
  # Only a display name; the identity is nodeID.
  name: national-library
  labels:
    # SyncPolicies select peers by labels.
    tier: trusted
spec:
  # Get it from the other archive's administrator, over a channel you trust. Your own is shown by
  #   kubectl get archivenode my-archive -o jsonpath='{.status.nodeID}'
  nodeID: 5f1c0a9bb1c5e0e6a1f4b79e2a4f0a8a8c1d2f3b4a5968778695a4b3c2d1e0f0
  endpoints:
    - name: main
      # https only: nodes support TLS 1.3.
      url: https://archive.library.example:8443
  # Pending shows what the peer claims without trusting it; Blocked denies it access.
  admission: Approved
