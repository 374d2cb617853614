/**
 * What pods need in a namespace of Istio. Without a mesh, nothing listens on these ports and nothing reads the labels.
 *
 * @see https://istio.io/latest/docs/ambient/usage/networkpolicy
 */
import { LABEL_VALUES, LABELS } from "@archivestream/crds";
import { PORTS } from "@archivestream/node/contract";
import { podSelector } from "../../../cluster/ownership.ts";
import type { EffectiveNode } from "../effective.ts";
import { maskedPeers } from "./extra-rules.ts";

/** In ambient mode, all traffic between pods has this port, so rules for other ports do not restrict it. */
const HBONE = 15_008;
const ISTIOD = 15_012;
/** Of a sidecar: merged with those of the pod, and its own. */
const METRICS = [15_020, 15_090];

/** In ambient mode, the kubelet's probes come from these addresses. */
const PROBES = ["169.254.7.127/32", "fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128"].map((cidr) => ({
  ipBlock: { cidr },
}));

const ALL_PODS = { namespaceSelector: {} };
const tcp = (...ports: readonly number[]) => ports.map((port) => ({ protocol: "TCP", port }));

/**
 * The tunnel reaches every port of a pod. Those of the node are public or require the operator's certificate, but those
 * of a sidecar may rely on the policy, and so do named sources.
 */
export function meshIngress({ name, spec }: EffectiveNode, operatorPods: object): readonly object[] {
  const sources = spec.networkPolicy?.from ?? {};
  const isLimited = (spec.podTemplate?.sidecars ?? []).length > 0 || Object.keys(sources).length > 0;
  const ownPods = { podSelector: { matchLabels: podSelector(name) } };
  return [
    { from: isLimited ? [operatorPods, ownPods] : [ALL_PODS], ports: tcp(HBONE) },
    // A sidecar's metrics include those of the pod.
    sources.metrics === undefined
      ? { from: [ALL_PODS], ports: tcp(...METRICS) }
      : { from: [...maskedPeers(sources.metrics), ownPods], ports: tcp(...METRICS) },
    ...(sources.metrics === undefined ? [] : [{ from: PROBES, ports: tcp(PORTS.metrics) }]),
  ];
}

/** A tunnel to all pods would lift the limit on outgoing ports. Servers that the spec names have rules of their own. */
export const MESH_EGRESS = [
  {
    to: [{ ...ALL_PODS, podSelector: { matchLabels: { [LABELS.appName]: LABEL_VALUES.appName } } }],
    ports: tcp(HBONE),
  },
  { to: [{ ...ALL_PODS, podSelector: { matchLabels: { app: "istiod" } } }], ports: tcp(ISTIOD) },
] as const;

/** Labels of pods that get no sidecar, and stay out of ambient mode. */
export const OUTSIDE_MESH = { "sidecar.istio.io/inject": "false", "istio.io/dataplane-mode": "none" } as const;
/** Linkerd reads an annotation instead. */
export const OUTSIDE_LINKERD = { "linkerd.io/inject": "disabled" } as const;
