# The smallest useful archive: one pod, one volume, one collection that anyone may read.
#
#   kubectl apply -f archivenode.yaml
#   kubectl wait --for=condition=Ready archivenode/my-archive --timeout=5m
#   kubectl get archivenode my-archive -o wide
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata:
  # At most 40 characters. The operator names the pod, the Services and the Secrets after it.
  name: my-archive
spec:
  collections:
    # Uploads that name no collection go into the first one.
    - name: web
      # Public: anyone may read. Writing always requires the token in Secret my-archive-access.
      access: Public
  storage:
    # May grow later, never shrink.
    size: 2Gi
    # Volume and identity survive the ArchiveNode: apply this file again and the archive is back.
    retention: Retain
