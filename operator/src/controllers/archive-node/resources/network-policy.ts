/**
 * The NetworkPolicy of a node's pods. This is defence in depth: the node itself decides which addresses it may connect
 * to.
 */
import { BROWSER_PORT, maskedNetwork, PORTS, type PortName } from "@archivestream/node/contract";
import { type CalledServer, calledServer, serviceNamespace } from "../../../cluster/called-server.ts";
import { childNames } from "../../../cluster/names.ts";
import { browserPodSelector, type Child, childMetadata, podSelector } from "../../../cluster/ownership.ts";
import type { EffectiveNode, OperatorSettings } from "../effective.ts";
import { allowedServers } from "./allow-in-browser.ts";
import { hasBrowser } from "./browser.ts";
import { extraRules, maskedPeers } from "./extra-rules.ts";
import { enabledOpenSearch } from "./node-config.ts";
import { openPorts } from "./ports.ts";
import { MESH_EGRESS, meshIngress } from "./service-mesh.ts";

const OPEN_PORTS: readonly PortName[] = ["federation", "mtls", "web", "replay", "metrics"];
/** The ports that a list of sources closes for all others. Named readers may also use `federation`, which has HTTPS. */
const CLIENTS = [
  { list: "peers", closes: ["federation", "mtls"], opens: [] },
  { list: "readers", closes: ["web", "replay"], opens: ["federation"] },
  { list: "metrics", closes: ["metrics"], opens: [] },
] as const;
const HTTPS = 443;
const HTTP = 80;
/** The port of the Service, and that of its pods on OpenShift: many network plug-ins filter on the pod's port. */
const DNS = [53, 5353];

/** @param called - peers, seeds, addresses, Redis and the buckets of backups */
export function networkPolicy(
  node: EffectiveNode,
  settings: OperatorSettings,
  called: readonly CalledServer[] = [],
): Child {
  const servers = [...called, ...namedServers(node), ...mailServers(node), ...allowedServers(node.spec)];
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: childMetadata(node, childNames(node.name).statefulSet),
    spec: {
      podSelector: { matchLabels: podSelector(node.name) },
      policyTypes: ["Ingress", "Egress"],
      ingress: [
        ...clientRules(node),
        { ports: [tcp(PORTS.admin)], from: [operatorPods(settings)] },
        ...meshIngress(node, operatorPods(settings)),
        ...extraRules(node.spec, "extraIngress"),
      ],
      egress: [
        { ports: DNS.flatMap((port) => [{ protocol: "UDP", port }, tcp(port)]) },
        { ports: outgoingPorts(servers).map(tcp) },
        ...servicePods(node, servers),
        ...browserPods(node),
        ...crawledNetworks(node),
        ...MESH_EGRESS,
        ...extraRules(node.spec, "extraEgress"),
      ],
    },
  };
}

/** Kubernetes reads an empty list of sources or ports as everything, so no rule has one. */
function clientRules(node: EffectiveNode): readonly object[] {
  const sources = node.spec.networkPolicy?.from ?? {};
  const portsOf = (names: readonly PortName[]) => openPorts(node, names).map(({ port }) => tcp(port));
  const limited = CLIENTS.filter(({ list }) => sources[list] !== undefined);
  const closed = new Set<PortName>(limited.flatMap(({ closes }) => closes));
  const rules = [
    { ports: portsOf(OPEN_PORTS.filter((name) => !closed.has(name))) },
    { ports: portsOf([...closed]), from: [{ podSelector: { matchLabels: podSelector(node.name) } }] },
    ...limited.map(({ list, closes, opens }) => ({
      ports: portsOf([...closes, ...opens]),
      from: maskedPeers(sources[list] ?? []),
    })),
  ];
  return rules.filter((rule) => Object.values(rule).every(({ length }) => length > 0));
}

/**
 * Peers listen on 443 behind a gateway, and on 8443 and 8445 without one; plain HTTP is for pages that users archive,
 * and for the agent of EKS Pod Identity. Microsoft Entra ID is on 443.
 */
function outgoingPorts(servers: readonly CalledServer[]): number[] {
  const usual = [HTTPS, PORTS.federation, PORTS.mtls, HTTP];
  return [...new Set([...usual, ...servers.map(({ port }) => port)])];
}

/**
 * The target port of a Service may differ from its port and is unknown here, so the rule selects the pods of its
 * namespace instead. Archive pods listen on the same ports as their Services.
 */
function servicePods(node: EffectiveNode, servers: readonly CalledServer[]): readonly object[] {
  const others = servers.filter(({ port }) => port !== PORTS.federation && port !== PORTS.mtls);
  const namespaces = new Set(others.flatMap(({ host }) => serviceNamespace(host, node.namespace) ?? []));
  return [...namespaces].sort().map((namespace) => ({
    to: [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } } }],
  }));
}

/** The seeds of Crawls open no port, because their authors may not change the archive. */
function crawledNetworks({ spec }: EffectiveNode): readonly object[] {
  const networks = (spec.allowInCrawls?.networks ?? []).filter(isCidr);
  return networks.length === 0 ? [] : [{ to: networks.map((cidr) => ({ ipBlock: { cidr: maskedNetwork(cidr) } })) }];
}

/** The schema admits addresses that the API server would refuse here, together with the whole policy. */
function isCidr(network: string): boolean {
  const [address = ""] = network.split("/");
  return address.includes(":") ? URL.canParse(`http://[${address}]`) : URL.parse(`http://${address}`)?.host === address;
}

function browserPods(node: EffectiveNode): readonly object[] {
  if (!hasBrowser(node)) return [];
  return [{ to: [{ podSelector: { matchLabels: browserPodSelector(node.name) } }], ports: [tcp(BROWSER_PORT)] }];
}

/** Proxies, crawl seeds, file sources, the archive's bucket, the service that issues bucket keys, and the login provider. */
function namedServers({ spec, outgoing }: EffectiveNode): readonly CalledServer[] {
  const { crawl = [], ingest = [], storage, podTemplate, login } = spec;
  const sources = ingest.flatMap(({ http, wasapi, s3, azure }) => [
    ...(http?.urls ?? []),
    wasapi?.url ?? (s3 ?? azure)?.endpoint ?? "",
  ]);
  const proxies = [outgoing.proxy, ...crawl.map(({ proxy }) => proxy), ...(spec.allowInCrawls?.proxies ?? [])].map(
    (proxy) => proxy?.url,
  );
  const services = [...proxies, storage?.objectStore?.endpoint, podTemplate?.webIdentity?.endpoint, login?.issuer];
  const urls = [...crawl.flatMap(({ seeds }) => seeds), ...sources, ...services.map((url) => url ?? "")];
  return [...urls, ...(enabledOpenSearch({ spec })?.endpoints ?? [])].flatMap((url) => calledServer(url) ?? []);
}

function operatorPods(settings: OperatorSettings) {
  return {
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": settings.operatorNamespace } },
    podSelector: { matchLabels: settings.operatorPodLabels },
  };
}

function tcp(port: number) {
  return { protocol: "TCP", port };
}

/** Mail submission with TLS and with STARTTLS (RFC 8314). */
const MAIL_PORTS = [465, 587];

/** The operator does not read the Secrets, so it knows only the standard ports. Those of webhooks are always open. */
function mailServers({ spec }: EffectiveNode): readonly CalledServer[] {
  return spec.notifications?.email === undefined ? [] : MAIL_PORTS.map((port) => ({ host: "", port }));
}
