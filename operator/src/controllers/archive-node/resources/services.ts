/** The Services of a node (headless for pod names, for clients and peers, and for reads), and its ServiceMonitor. */
import { LABELS } from "@archivestream/crds";
import { maskedNetwork, type PortName } from "@archivestream/node/contract";
import { childNames } from "../../../cluster/names.ts";
import { type Child, childMetadata, podSelector } from "../../../cluster/ownership.ts";
import { primaryPod } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import { defined } from "./pod-additions.ts";
import { openPorts } from "./ports.ts";

const CLIENT_PORTS: readonly PortName[] = ["federation", "mtls", "web", "replay"];
/** No ports for peers, because only the primary serves their requests. */
const READ_PORTS: readonly PortName[] = ["federation", "web", "replay"];
const POD_PORTS: readonly PortName[] = ["federation", "mtls", "web", "replay", "admin", "metrics"];

/** The StatefulSet controller sets it on every pod. */
export const POD_NAME_LABEL = "statefulset.kubernetes.io/pod-name";

/** Marks the Service that the ServiceMonitor selects, so that each pod is scraped once. */
const METRICS_LABELS = { [LABELS.appComponent]: "pods" } as const;

function servicePorts(node: EffectiveNode, names: readonly PortName[]) {
  return openPorts(node, names).map(({ name, port }) => ({ name, port, targetPort: name, protocol: "TCP" }));
}

/** No default: pods of older releases listen on the first family only, and a load balancer may not support both. */
function ipFamilies({ spec }: EffectiveNode) {
  const ipFamilyPolicy = spec.endpoint?.service?.ipFamilyPolicy;
  return ipFamilyPolicy === undefined ? {} : { ipFamilyPolicy };
}

/** Publishes pods before they are ready, because the operator polls starting pods for progress. */
export function headlessService(node: EffectiveNode): Child {
  const metadata = childMetadata(node, childNames(node.name).headlessService);
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { ...metadata, labels: { ...metadata.labels, ...METRICS_LABELS } },
    spec: {
      clusterIP: "None",
      publishNotReadyAddresses: true,
      selector: podSelector(node.name),
      ports: servicePorts(node, POD_PORTS),
    },
  };
}

/** Routes to the primary, because peer sessions are bound to one connection and uploads end there. */
export function clientService(node: EffectiveNode): Child {
  const wanted = node.spec.endpoint?.service;
  const metadata = childMetadata(node, childNames(node.name).service);
  const { externalTrafficPolicy, loadBalancerClass } = wanted ?? {};
  const loadBalancerSourceRanges = wanted?.loadBalancerSourceRanges?.map(maskedNetwork);
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: wanted?.annotations === undefined ? metadata : { ...metadata, annotations: wanted.annotations },
    spec: {
      type: wanted?.type ?? "ClusterIP",
      ...defined({ externalTrafficPolicy, loadBalancerClass, loadBalancerSourceRanges }),
      ...ipFamilies(node),
      selector: { ...podSelector(node.name), [POD_NAME_LABEL]: primaryPod(node) },
      ports: servicePorts(node, CLIENT_PORTS),
    },
  };
}

/** Also exists with one pod, so that scaling is transparent to its clients. */
export function readService(node: EffectiveNode): Child {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: childMetadata(node, childNames(node.name).readService),
    spec: {
      type: "ClusterIP",
      ...ipFamilies(node),
      selector: podSelector(node.name),
      ports: servicePorts(node, READ_PORTS),
    },
  };
}

/** Tells a Prometheus operator to scrape the pods; created only if that kind is installed. */
export function serviceMonitor(node: EffectiveNode): Child {
  const interval = node.spec.monitoring?.interval;
  const metadata = childMetadata(node, childNames(node.name).statefulSet);
  return {
    apiVersion: "monitoring.coreos.com/v1",
    kind: "ServiceMonitor",
    metadata: { ...metadata, labels: { ...node.monitorLabels, ...metadata.labels } },
    spec: {
      selector: { matchLabels: { ...podSelector(node.name), ...METRICS_LABELS } },
      endpoints: [{ port: "metrics", path: "/metrics", ...(interval === undefined ? {} : { interval }) }],
    },
  };
}
