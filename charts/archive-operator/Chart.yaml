apiVersion: v2
name: archive-operator
description: Runs web archives as Kubernetes objects and joins them into a federation
type: application
version: 0.3.0
appVersion: 0.3.0
kubeVersion: ">=1.32.0-0"
keywords: [web-archive, warc, federation, operator]
annotations:
  artifacthub.io/operator: "true"
  artifacthub.io/operatorCapabilities: Basic Install
  artifacthub.io/license: Apache-2.0
  # Schema version of the catalog that the archives of this release write: templates/rollback-guard.yaml.
  archivestream.io/storage-format: "11"
