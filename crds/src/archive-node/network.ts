/** Spec of an ArchiveNode, part 5: who reaches the pods, and who scrapes them. */
import { LABELS } from "../labels.ts";
import { duration, labelSelector, labels } from "../schema/formats.ts";
import { notOursRule } from "../schema/meaning.ts";
import { atomicList, enumOf, integer, object, set, string } from "../schema/structure.ts";

const policyPeer = object(
  { description: "As in a NetworkPolicy." },
  {
    optional: {
      podSelector: labelSelector({ description: "Pods." }),
      namespaceSelector: labelSelector({ description: "Namespaces." }),
      ipBlock: object(
        { description: "Addresses." },
        {
          required: { cidr: string({ description: "Range." }, { minLength: 1, maxLength: 64 }) },
          optional: {
            except: set({ description: "Excluded ranges." }, string({ description: "Range." }, { maxLength: 64 }), {
              maxItems: 16,
            }),
          },
        },
      ),
    },
  },
);

const policyPort = object(
  { description: "As in a NetworkPolicy." },
  {
    optional: {
      protocol: enumOf({ description: "Protocol.", absent: "`TCP`." }, ["TCP", "UDP", "SCTP"]),
      port: integer({ description: "Port.", absent: "All ports." }, { minimum: 1, maximum: 65_535 }),
      endPort: integer({ description: "Last port of a range." }, { minimum: 1, maximum: 65_535 }),
    },
  },
);

const listDocs = (items: string) => ({
  description: `${items} With an empty list, the rule is left out.`,
  absent: "All.",
});
const peersOf = (description: string) => atomicList(listDocs(description), policyPeer, { maxItems: 16 });
const portsOf = (description: string) => atomicList(listDocs(description), policyPort, { maxItems: 16 });

const sourcesOf = (description: string) =>
  atomicList({ description: `${description} An empty list admits nobody.`, absent: "Everybody." }, policyPeer, {
    maxItems: 16,
  });

export const networkPolicy = object(
  {
    description:
      "The pods' NetworkPolicy. `Managed` allows ingress to ports 8443, 8080, 8081 and 9090 from anywhere or as `from` says, also to 8445 if `endpoint.mtls` opens it, and to 8444 from the operator. It allows egress to DNS, the configured services and proxies, ports 80, 443, 8443 and 8445, and the ports of configured peers. If the spec names a server as `SERVICE.NAMESPACE.svc`, egress to all pods of that namespace is allowed, unless its port is 8443 or 8445. Some ports of Istio are open within the cluster.",
  },
  {
    optional: {
      mode: enumOf({ description: "Whether the operator creates one.", absent: "`Managed`." }, ["Managed", "Disabled"]),
      from: object(
        { description: "Who may connect. The archive's own pods always may." },
        {
          optional: {
            readers: sourcesOf(
              "Sources for the ports 8080 and 8081, such as a Gateway's pods. They may also use 8443.",
            ),
            peers: sourcesOf("Sources for the ports 8443 and 8445. Port 8443 also serves pages and the API."),
            metrics: sourcesOf("Sources for the port 9090."),
          },
        },
      ),
      extraIngress: atomicList(
        { description: "Additional rules." },
        object(
          { description: "One rule." },
          {
            optional: {
              from: peersOf("Sources."),
              ports: portsOf("Ports."),
            },
          },
        ),
        { maxItems: 8 },
      ),
      extraEgress: atomicList(
        { description: "Additional rules." },
        object(
          { description: "One rule." },
          {
            optional: {
              to: peersOf("Destinations."),
              ports: portsOf("Ports."),
            },
          },
        ),
        { maxItems: 8 },
      ),
    },
  },
);

/** The operator sets them on everything that it creates for an archive. */
const OUR_LABELS = [LABELS.node, LABELS.appName, LABELS.appManagedBy, LABELS.appPartOf] as const;

export const monitoring = object(
  { description: "Scraping by the Prometheus operator." },
  {
    optional: {
      mode: enumOf({ description: "`Auto` creates a ServiceMonitor when that kind is installed.", absent: "`Auto`." }, [
        "Auto",
        "Disabled",
      ]),
      interval: duration({ description: "How often to scrape.", absent: "Prometheus decides." }),
      labels: labels({
        description:
          "Labels of the ServiceMonitor, in addition to those that the operator sets. Prometheus may select ServiceMonitors by label, as it does in kube-prometheus-stack.",
        absent: "Only those of the operator.",
        cel: [notOursRule("monitoring-labels-not-ours", "monitoring.labels", OUR_LABELS)],
      }),
    },
  },
);
