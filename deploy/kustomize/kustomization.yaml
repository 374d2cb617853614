# List this folder under `components`, so that patches merge the lists of archivestream.io objects by key, and
# their references follow renamed objects. See "Patch with Kustomize" in docs/operate/gitops.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
openapi:
  path: kustomize-schema.yaml
configurations: [kustomize-names.yaml]
