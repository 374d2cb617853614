apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata:
  name: archive
spec:
  trust: { allowListRefs: [{ name: whitelist }] }
  # The archive tells its peers the address of this load balancer.
  endpoint: { service: { type: LoadBalancer } }
  discovery:
    mode: Propose
    # The load balancers of one archive in each cluster. These pass on the addresses of the others.
    seeds: ["https://city.archives.example.org:8443", "https://county.archives.example.org:8443"]
    # The private networks of the load balancers.
    allowNetworks: [10.20.0.0/16]
