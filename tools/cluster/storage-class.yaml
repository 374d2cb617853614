# StorageClass "standard" of the offline node image: each volume is a folder of the node, made by kube-controller-manager itself.
# kind applies this file when the cluster is up.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: standard
  annotations:
    storageclass.kubernetes.io/is-default-class: "true"
provisioner: kubernetes.io/host-path
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: Delete
