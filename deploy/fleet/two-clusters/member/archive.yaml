apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata:
  name: archive
spec:
  trust: { allowListRefs: [{ name: whitelist }] }
  endpoint:
    service:
      # The archive tells its peers the address of this load balancer.
      type: LoadBalancer
      # The networks from which both clusters connect. It also has the web port, without TLS, so admit nobody else.
      loadBalancerSourceRanges: [10.0.0.0/8]
  discovery:
    mode: Propose
    # The load balancers of one archive in each cluster. These pass on the addresses of the others.
    seeds: ["https://city.archives.example.org:8443", "https://county.archives.example.org:8443"]
    # The private networks of the load balancers.
    allowNetworks: [10.20.0.0/16]
