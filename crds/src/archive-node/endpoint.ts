/** Spec of an ArchiveNode, part 6: how the node is reached. */
import { address, annotationMap, labelName, network, objectName } from "../schema/formats.ts";
import { peerAddressRules } from "../schema/meaning.ts";
import { cel, enumOf, integer, mapList, object, set, string } from "../schema/structure.ts";

const mtls = object(
  {
    description:
      "A separate port (8445) on which peers authenticate with a client certificate, so that their requests need no session or signature. Peers that cannot reach it use the federation port.",
    absent: "The port is closed.",
    cel: [
      cel({
        id: "endpoint-mtls-advertised-enabled",
        rule: "!has(self.advertised) || (has(self.mode) && self.mode == 'Enabled')",
        message: "endpoint.mtls.advertised points to a closed port: set endpoint.mtls.mode to Enabled, or remove it",
        fieldPath: ".advertised",
      }),
    ],
  },
  {
    optional: {
      mode: enumOf({ description: "Whether the port is open. A change restarts the pods.", absent: "`Disabled`." }, [
        "Enabled",
        "Disabled",
      ]),
      advertised: address({
        description:
          "The https URL of this port that is advertised to peers. Proxies in front of it must use TLS passthrough. Peers connect to ports other than 443, 8443 and 8445 only if their NetworkPolicy allows it.",
        absent: "The host of `endpoint.advertised`, or of its default, with port 8445.",
        cel: peerAddressRules("endpoint-mtls-advertised", "endpoint.mtls.advertised"),
      }),
    },
  },
);

const publicURL = string(
  {
    description:
      "Address at which readers open the archive, such as `https://archive.example.org` or `https://example.org/wayback/`. It is used for OpenID logins, links and notifications. With https, peers that cannot reach `endpoint.advertised` connect here through a WebSocket, so an ordinary Ingress or HTTPRoute is enough for them. Its host is added to the HTTPRoute, which matches only its path. A change restarts the pods.",
    absent: "The address of each request.",
    cel: [
      cel({
        id: "endpoint-public-url-form",
        rule: "self.matches('^https?://[^/?#@* ]+(/[-A-Za-z0-9_][-A-Za-z0-9_.~]*)*/?$')",
        message:
          "endpoint.publicURL must consist of https:// or http://, a host, and optionally a port and a path of letters, digits and -._~",
      }),
    ],
  },
  { maxLength: 260 },
);

const needsBalancer = (id: string, field: string) =>
  cel({
    id,
    rule: `!has(self.${field}) || (has(self.type) && self.type == 'LoadBalancer')`,
    message: `endpoint.service.${field} needs a load balancer: set endpoint.service.type to LoadBalancer, or remove it`,
    fieldPath: `.${field}`,
  });

export const endpoint = object(
  {
    description: "How the node is reached.",
    absent: "Inside the cluster, by a ClusterIP Service.",
    cel: [
      cel({
        id: "endpoint-replay-host-public-url",
        rule: "!has(self.replayHost) || (has(self.publicURL) && self.publicURL.startsWith('https://'))",
        message: "endpoint.replayHost needs the archive's own address: set endpoint.publicURL to an https URL",
        fieldPath: ".replayHost",
      }),
      cel({
        id: "endpoint-mtls-own-address",
        rule: "!has(self.advertised) || !has(self.mtls) || !has(self.mtls.advertised) || self.mtls.advertised != self.advertised",
        message:
          "endpoint.mtls.advertised must point to port 8445 of the node, and endpoint.advertised to 8443: use two different addresses",
        fieldPath: ".mtls.advertised",
      }),
    ],
  },
  {
    optional: {
      advertised: address({
        description:
          "The https URL at which peers connect directly to the `federation` port. With only `endpoint.publicURL`, they use a tunnel, which costs more processor time.",
        absent: "The address of its load balancer, if it has one, else the Service's name in the cluster.",
        cel: peerAddressRules("endpoint-advertised", "endpoint.advertised"),
      }),
      publicURL,
      mtls,
      trustedProxies: set(
        {
          description:
            "Networks of all proxies between readers and the pods, including the pods of the Gateway or Ingress controller. Only these may forward a client's address in `X-Forwarded-For`, so an empty list trusts no proxy. A change restarts the pods.",
          absent:
            "Only a proxy in the same pod. With a Service of type ClusterIP, rate limits also trust the nearest one, but reading rooms do not.",
        },
        network,
        { maxItems: 64 },
      ),
      termination: enumOf(
        {
          description:
            "Where direct TLS connections of peers, those to `endpoint.advertised`, are terminated. `Proxy`: at an Ingress or load balancer that presents the certificate of `spec.tls`, re-encrypts to port 8443, preserves `Host` and adds `X-Forwarded-For`. That header is trusted from `trustedProxies` or, without that list, with a Service of type ClusterIP. A change restarts the pods.",
          absent: "`Node`: proxies in front of port 8443 use TLS passthrough.",
        },
        ["Node", "Proxy"],
      ),
      service: object(
        {
          description: "The Service `NAME`, which routes only to the primary.",
          cel: [
            cel({
              id: "service-traffic-policy-external",
              rule: "!has(self.externalTrafficPolicy) || (has(self.type) && self.type != 'ClusterIP')",
              message:
                "endpoint.service.externalTrafficPolicy needs external traffic: set endpoint.service.type to NodePort or LoadBalancer, or remove it",
              fieldPath: ".externalTrafficPolicy",
            }),
            needsBalancer("service-balancer-class", "loadBalancerClass"),
            needsBalancer("service-balancer-ranges", "loadBalancerSourceRanges"),
            cel({
              id: "service-balancer-class-stays",
              rule: "!has(self.loadBalancerClass) || !has(oldSelf.type) || oldSelf.type != 'LoadBalancer' || (has(oldSelf.loadBalancerClass) && self.loadBalancerClass == oldSelf.loadBalancerClass)",
              message:
                "endpoint.service.loadBalancerClass cannot change while the load balancer exists: set endpoint.service.type to NodePort first",
              fieldPath: ".loadBalancerClass",
            }),
          ],
        },
        {
          optional: {
            type: enumOf(
              {
                description:
                  "Its type. A change from `ClusterIP` to another type, or back, restarts the pods: they read at startup whether all clients come through a proxy.",
                absent: "`ClusterIP`.",
              },
              ["ClusterIP", "NodePort", "LoadBalancer"],
            ),
            ipFamilyPolicy: enumOf(
              {
                description:
                  "`PreferDualStack` gives this Service and the read Service an IPv4 and an IPv6 address in a dual-stack cluster. A load balancer must support both families.",
                absent: "New Services get the cluster's first family; existing ones keep their families.",
              },
              ["SingleStack", "PreferDualStack"],
            ),
            annotations: annotationMap({ description: "Its annotations, for example to configure a load balancer." }),
            externalTrafficPolicy: enumOf(
              {
                description: "`Local` preserves the addresses of clients, which reading rooms and rate limits need.",
                absent: "`Cluster`.",
              },
              ["Cluster", "Local"],
            ),
            loadBalancerClass: string(
              { description: "The implementation of the load balancer.", absent: "The cluster's default." },
              { minLength: 1, maxLength: 317 },
            ),
            loadBalancerSourceRanges: set(
              { description: "Networks that may connect to the load balancer.", absent: "All." },
              string(
                { description: "Such as `192.0.2.0/24`." },
                {
                  maxLength: 43,
                  pattern: "^[0-9a-fA-F.:]+/[0-9]{1,3}$",
                  expected: "an address with a prefix length, such as 192.0.2.0/24",
                },
              ),
              { minItems: 1, maxItems: 256 },
            ),
          },
        },
      ),
      replayHost: string(
        {
          description:
            "One more host name, on which pages of public collections run without rewritten addresses, such as `https://replay.example.org`. It must have the registered domain of `endpoint.publicURL`. An Ingress or Gateway must route it to port 8080 and preserve `Host`. A change restarts the pods.",
          absent: "Without `archivedSites`, readers see pages with rewritten addresses.",
        },
        {
          maxLength: 260,
          pattern: "^https://[a-z0-9-]+(\\.[a-z0-9-]+)+(:[0-9]{1,5})?/?$",
          expected: "https:// and a host name in lower case, without a path",
        },
      ),
      archivedSites: object(
        {
          description:
            "Host names for archived sites, so that browsers see each site on a separate host. A change restarts the pods.",
          absent: "Readers get `replayHost`, or pages with rewritten addresses, except through `kubectl port-forward`.",
        },
        {
          required: {
            url: string(
              {
                description:
                  "`https://*.DOMAIN`. An Ingress or Gateway with a wildcard certificate must route these names to port 8080 and preserve `Host`.",
              },
              {
                maxLength: 260,
                pattern: "^https://\\*\\.[a-z0-9-]+(\\.[a-z0-9-]+)*(:[0-9]{1,5})?$",
                expected: "https://*. and a domain in lower case, such as https://*.sites.example.org",
              },
            ),
            archive: string(
              {
                description:
                  "URL of the archive's own pages: `https://HOST`. It must have a different registered domain, or archived scripts could set cookies for the archive.",
              },
              { maxLength: 260, pattern: "^https://[^/?#@\\s]+$", expected: "https:// and a host, without a path" },
            ),
          },
        },
      ),
      gateway: object(
        {
          description:
            "Routes of the Gateway API: an HTTPRoute to `web` for the hosts of `endpoint.publicURL`, `endpoint.advertised`, `endpoint.replayHost` and `endpoint.archivedSites`, which serves readers and peers. If `endpoint.advertised` names a host, also a TLSRoute to the `federation` port, whose TLS listener must be of mode Passthrough. They are created if the cluster has these kinds (TLSRoute: Gateway API 1.5).",
        },
        {
          required: {
            parentRefs: mapList(
              { description: "Gateways to attach to." },
              "name",
              object(
                { description: "One Gateway." },
                {
                  required: { name: objectName({ description: "Gateway." }) },
                  optional: {
                    namespace: labelName({
                      description: "Namespace of the Gateway. Its listeners must allow routes from this namespace.",
                      absent: "This namespace.",
                    }),
                    sectionName: labelName({
                      description: "Listener of the Gateway. A listener matches only one of the two routes.",
                      absent: "All listeners.",
                    }),
                    port: integer(
                      { description: "Port of the Gateway.", absent: "All ports." },
                      { minimum: 1, maximum: 65_535 },
                    ),
                  },
                },
              ),
              { minItems: 1, maxItems: 4 },
            ),
          },
        },
      ),
    },
  },
);
