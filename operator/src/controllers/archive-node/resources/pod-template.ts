/** The pod of a node: containers under Pod Security `restricted`, its files mounted as folders. */

import { ANNOTATIONS, hasPromotableReplica, LABELS } from "@archivestream/crds";
import { OUTGOING_VARIABLES, type PortName, SETTINGS_VARIABLES } from "@archivestream/node/contract";
import { childNames, DATA_VOLUME } from "../../../cluster/names.ts";
import { childLabels } from "../../../cluster/ownership.ts";
import type { EffectiveNode } from "../effective.ts";
import { CA_FILE, OUTGOING_FOLDERS } from "../outgoing.ts";
import { allPods, type PodSelector, withoutReaders } from "../readers/reader-names.ts";
import { azureEnvironment, azurePodLabels } from "./azure-identity.ts";
import { CONFIG_FILE, MOUNTS, PROGRAM, WEB_IDENTITY_TOKEN_FILE } from "./mounts.ts";
import {
  additionalMounts,
  additionalVolumes,
  CONTAINER_SECURITY,
  defined,
  sidecarContainers,
} from "./pod-additions.ts";
import { openPorts } from "./ports.ts";
import { type PodVolume, podVolumes } from "./volumes.ts";

/** User and group of the node image; the volume's files get this group. */
const NODE_USER = 65_532;
/**
 * Services keep routing new connections to a pod briefly after termination begins. It serves them before closing its
 * ports.
 */
const LEAVING_SECONDS = 5;
/** A node finishes its uploads and closes its databases before it exits. */
const GRACE_SECONDS = 60 + LEAVING_SECONDS;
/** Start-up may rebuild an index: up to ten minutes before the kubelet gives up. */
const STARTUP_PROBE = { periodSeconds: 2, failureThreshold: 300 } as const;
const POD_PORTS: readonly PortName[] = ["federation", "mtls", "web", "replay", "admin", "metrics"];

export function podTemplate(node: EffectiveNode, configDigest: string) {
  const { podTemplate: wanted } = node.spec;
  const volumes = podVolumes(node);
  return {
    metadata: {
      labels: {
        ...wanted?.metadata?.labels,
        ...azurePodLabels(node),
        ...childLabels(node.name),
        [LABELS.appInstance]: node.name,
      },
      annotations: { ...wanted?.metadata?.annotations, [ANNOTATIONS.configHash]: configDigest },
    },
    spec: {
      serviceAccountName: wanted?.serviceAccountName ?? childNames(node.name).serviceAccount,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      terminationGracePeriodSeconds: GRACE_SECONDS,
      securityContext: {
        runAsNonRoot: true,
        ...(node.podUser === "Image" ? { runAsUser: NODE_USER, runAsGroup: NODE_USER, fsGroup: NODE_USER } : {}),
        fsGroupChangePolicy: "OnRootMismatch",
        seccompProfile: { type: "RuntimeDefault" },
        ...defined({ supplementalGroups: wanted?.supplementalGroups }),
      },
      ...defined({ initContainers: sidecarContainers(wanted ?? {}), dnsConfig: wanted?.dnsConfig }),
      containers: [container(node, volumes)],
      volumes: [
        ...new Map(volumes.map(({ volume }) => [volume.name, volume])).values(),
        ...additionalVolumes(wanted ?? {}),
      ],
      // Readers must not bring the primary and the pod that would replace it together on one machine.
      ...placement(node, (hasPromotableReplica(node.spec) ? withoutReaders : allPods)(node.name)),
      ...(node.pullSecrets.length ? { imagePullSecrets: node.pullSecrets.map((name) => ({ name })) } : {}),
    },
  };
}

/** The pod name, from which the process derives whether it is the primary or a replica. */
const MEMBER = { name: "ARCHIVE_MEMBER", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } } as const;
/** The pod address, which shows whether the cluster reaches it by IPv4 or by IPv6. */
const ADDRESS = { name: "ARCHIVE_POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } } as const;

const SETTINGS_FOLDERS = [
  { name: SETTINGS_VARIABLES.document, value: MOUNTS.settings },
  { name: SETTINGS_VARIABLES.credentials, value: MOUNTS.credentials },
] as const;

function container(node: EffectiveNode, volumes: readonly PodVolume[]) {
  const probe = (path: string) => ({ httpGet: { path, port: "metrics" } });
  return {
    name: "archive-node",
    image: node.image,
    imagePullPolicy: node.pullPolicy,
    command: ["node", PROGRAM, "serve", "--config", `${MOUNTS.config}/${CONFIG_FILE}`],
    ports: openPorts(node, POD_PORTS).map(({ name, port }) => ({ name, containerPort: port, protocol: "TCP" })),
    startupProbe: { ...probe("/healthz"), ...STARTUP_PROBE },
    livenessProbe: { ...probe("/healthz"), periodSeconds: 20, timeoutSeconds: 5, failureThreshold: 6 },
    readinessProbe: { ...probe("/readyz"), periodSeconds: 5, timeoutSeconds: 3, failureThreshold: 3 },
    securityContext: CONTAINER_SECURITY,
    lifecycle: { preStop: { sleep: { seconds: LEAVING_SECONDS } } },
    // Makes the pod status show why the archive did not start.
    terminationMessagePolicy: "FallbackToLogsOnError",
    volumeMounts: [
      { name: DATA_VOLUME, mountPath: MOUNTS.data },
      ...volumes.map(({ mount }) => mount),
      ...additionalMounts(node.spec.podTemplate?.volumeMounts),
    ],
    resources: node.resources,
    env: environment(node),
  };
}

/** The operator's variables override those with the same name in the spec. */
function environment(node: EffectiveNode) {
  const own = [
    ...webIdentityEnvironment(node),
    ...azureEnvironment(node),
    ...SETTINGS_FOLDERS,
    ...outgoingEnvironment(node),
    MEMBER,
    ADDRESS,
  ];
  const names = new Set<string>(own.map(({ name }) => name));
  return [...(node.spec.podTemplate?.env ?? []).filter(({ name }) => !names.has(name)), ...own];
}

/** Variables, unlike the configuration file, also apply to commands that run in the pod. */
function outgoingEnvironment({ outgoing: { proxy, additionalCAs } }: EffectiveNode) {
  const noProxy = proxy?.noProxy.join(",");
  const variables = {
    HTTP_PROXY: proxy?.url,
    HTTPS_PROXY: proxy?.url,
    NO_PROXY: noProxy,
    // Lower case wins in the node. If the spec could set these, the credentials would go to another proxy.
    http_proxy: proxy?.url,
    https_proxy: proxy?.url,
    no_proxy: noProxy,
    [OUTGOING_VARIABLES.proxyCredentials]: proxy?.credentials && `${MOUNTS.credentials}/${proxy.credentials}`,
    [OUTGOING_VARIABLES.caFile]: additionalCAs && `${MOUNTS.credentials}/${OUTGOING_FOLDERS.cas}/${CA_FILE}`,
  };
  return Object.entries(variables).flatMap(([name, value]) => (value ? [{ name, value }] : []));
}

/** The variables that AWS defines for `spec.podTemplate.webIdentity`. */
function webIdentityEnvironment({ spec }: EffectiveNode) {
  const { webIdentity } = spec.podTemplate ?? {};
  if (webIdentity === undefined) return [];
  const { roleARN, endpoint } = webIdentity;
  return [
    { name: "AWS_ROLE_ARN", value: roleARN },
    { name: "AWS_WEB_IDENTITY_TOKEN_FILE", value: `${MOUNTS.webIdentity}/${WEB_IDENTITY_TOKEN_FILE}` },
    ...(endpoint === undefined ? [] : [{ name: "AWS_ENDPOINT_URL_STS", value: endpoint }]),
  ];
}

/**
 * Where the pods may run: the allow-listed part of spec.podTemplate, and how they spread.
 *
 * @param others - the pods that they keep away from
 */
export function placement(node: EffectiveNode, others: PodSelector) {
  const { priorityClassName, runtimeClassName, nodeSelector, tolerations } = node.spec.podTemplate ?? {};
  const topologySpreadConstraints = topologySpread(node, others);
  return defined({
    priorityClassName,
    runtimeClassName,
    nodeSelector,
    tolerations,
    affinity: affinityOf(node, others),
    topologySpreadConstraints,
  });
}

/** The scheduler ignores both constraints of `Auto` on machines without a zone, so `Auto` also adds an anti-affinity. */
function affinityOf({ spec }: EffectiveNode, labelSelector: PodSelector) {
  const { affinity } = spec.podTemplate ?? {};
  const isAuto = (spec.scheduling?.topologySpread?.mode ?? "Auto") === "Auto";
  if (!isAuto || affinity?.podAntiAffinity !== undefined) return affinity;
  const podAffinityTerm = { topologyKey: "kubernetes.io/hostname", labelSelector };
  const podAntiAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] };
  return { ...affinity, podAntiAffinity };
}

/** `Auto` spreads over zones, then machines, and never keeps a pod from running. */
function topologySpread(node: EffectiveNode, labelSelector: PodSelector) {
  const wanted = node.spec.scheduling?.topologySpread;
  if (wanted?.mode === "Disabled") return [];
  if (wanted?.mode === "Custom") return (wanted.constraints ?? []).map((one) => ({ ...one, labelSelector }));
  return ["topology.kubernetes.io/zone", "kubernetes.io/hostname"].map((topologyKey) => ({
    maxSkew: 1,
    topologyKey,
    whenUnsatisfiable: "ScheduleAnyway",
    labelSelector,
  }));
}
