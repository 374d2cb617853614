/** Spec of an ArchiveNode, part 6: how the node is reached. */
import { address, annotationMap, labelName, objectName } from "../schema/formats.ts";
import { peerAddressRules } from "../schema/meaning.ts";
import { cel, enumOf, integer, mapList, object, string } from "../schema/structure.ts";

const mtls = object(
  {
    description:
      "A port of its own (8445) where peers show their certificate when they connect, so that their calls need no session and no signature. Peers that do not reach it go on as without it.",
    absent: "There is none.",
    cel: [
      cel({
        id: "endpoint-mtls-advertised-enabled",
        rule: "!has(self.advertised) || (has(self.mode) && self.mode == 'Enabled')",
        message: "endpoint.mtls.advertised leads to a closed port: set endpoint.mtls.mode to Enabled, or remove it",
        fieldPath: ".advertised",
        reason: "FieldValueInvalid",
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
          "URL of this port that peers are told; https. What is in between must pass TLS on to the node. Peers call ports other than 443, 8443 and 8445 only where their NetworkPolicy allows it.",
        absent: "The host of `endpoint.advertised`, or what that stands for, with port 8445.",
        cel: peerAddressRules("endpoint-mtls-advertised", "endpoint.mtls.advertised"),
      }),
    },
  },
);

export const endpoint = object(
  {
    description: "How the node is reached.",
    absent: "Inside the cluster, by a ClusterIP Service.",
    cel: [
      cel({
        id: "endpoint-mtls-own-address",
        rule: "!has(self.advertised) || !has(self.mtls) || !has(self.mtls.advertised) || self.mtls.advertised != self.advertised",
        message:
          "endpoint.mtls.advertised must lead to port 8445 of the node, and endpoint.advertised to 8443: write two addresses",
        fieldPath: ".mtls.advertised",
        reason: "FieldValueInvalid",
      }),
    ],
  },
  {
    optional: {
      advertised: address({
        description: "URL that peers are told; https.",
        absent: "The address of its load balancer, if it has one, else the Service's name in the cluster.",
        cel: peerAddressRules("endpoint-advertised", "endpoint.advertised"),
      }),
      mtls,
      termination: enumOf(
        {
          description:
            "Where TLS of the federation port ends for peers. `Proxy`: at an Ingress or load balancer that shows the certificate of `spec.tls`, connects to port 8443 by TLS again, leaves `Host` as it is and adds `X-Forwarded-For`, which counts only with a Service of type ClusterIP, since others let clients past the proxy. A change restarts the pods.",
          absent: "`Node`: what is in between passes TLS on.",
        },
        ["Node", "Proxy"],
      ),
      service: object(
        { description: "The client Service." },
        {
          optional: {
            type: enumOf(
              {
                description:
                  "Its type. A change from `ClusterIP` to another type, or back, restarts the pods: they read at their start whether all clients come through a proxy.",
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
            annotations: annotationMap({ description: "Its annotations, as load balancers want them." }),
          },
        },
      ),
      archivedSites: object(
        {
          description:
            "Names for archived sites, which browsers see on a host of its own each. A change restarts the pods.",
          absent: "Readers see pages with rewritten addresses, except through `kubectl port-forward`.",
        },
        {
          required: {
            url: string(
              {
                description:
                  "`https://*.DOMAIN`. An Ingress or Gateway with a certificate for all these names leads to port 8080 and leaves `Host` as it is.",
              },
              { maxLength: 260, pattern: "^https://\\*\\.[a-z0-9-]+(\\.[a-z0-9-]+)*(:[0-9]{1,5})?$" },
            ),
            archive: string(
              {
                description:
                  "Where readers find the pages of the archive itself: `https://HOST`. Its registered domain must be another one, or archived scripts could set cookies for the archive.",
              },
              { maxLength: 260, pattern: "^https://[^/?#@\\s]+$" },
            ),
          },
        },
      ),
      gateway: object(
        {
          description:
            "Routes of the Gateway API, for the host of `endpoint.advertised`: a TLSRoute to the `federation` port, whose TLS listener must be of mode Passthrough, and an HTTPRoute to `web`, also for the names in `endpoint.archivedSites`. Made where the cluster has these kinds (Gateway API 1.5) and `endpoint.advertised` names a host.",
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
                      description: "Where the Gateway is. Its listeners must allow routes from this namespace.",
                      absent: "This namespace.",
                    }),
                    sectionName: labelName({
                      description: "Listener of it. Only one of the two routes fits one listener.",
                      absent: "All listeners.",
                    }),
                    port: integer(
                      { description: "Port of it.", absent: "All ports." },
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
