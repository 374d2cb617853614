apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata:
  name: archive
spec:
  # With these two, a lost namespace comes back: the archive waits for its key, and restores its backup if there is one.
  identity: { secretRef: { name: archive-identity } }
  restoreFrom: { backupRef: { name: archive-backups }, ifPresent: true }
  # Receives uploads that name no collection.
  collections: [{ name: inbox, access: Private }]
  allowInCollections: { names: ["*"], maxQuota: 5Gi, groups: [heritage] }
  # Remove this for crawls with a browser and for thumbnails, which need a pod with Chromium.
  browser: { mode: Never }
  allowInCrawls: { collections: [inbox], minDelay: 500ms }
