/**
 * The pods in which Chromium opens pages for an archive. Pages are untrusted, so each holds nothing worth stealing: no
 * Secret, no token, and no network except the connection from the archive. It authenticates the archive by its node id.
 */
import { LABEL_VALUES, LABELS } from "@archivestream/crds";
import { quantityBytes } from "@archivestream/kube-runtime/client/quantity.ts";
import { BROWSER_PORT, type BrowserPods } from "@archivestream/node/contract";
import { durationMs } from "../../../cluster/duration.ts";
import { childNames, podName } from "../../../cluster/names.ts";
import { browserPodSelector, type Child, childMetadata, podSelector } from "../../../cluster/ownership.ts";
import type { EffectiveNode, OperatorSettings } from "../effective.ts";
import { MOUNTS } from "./mounts.ts";
import { CONTAINER_SECURITY, defined } from "./pod-additions.ts";
import { OUTSIDE_LINKERD, OUTSIDE_MESH } from "./service-mesh.ts";

const DEFAULT_RESOURCES = {
  requests: { cpu: "100m", memory: "256Mi" },
  limits: { memory: "2Gi" },
} as const;
/** The user of the image. */
const BROWSER_USER = 65_532;
/** For browser profiles and caches, which are discarded after each crawl. */
const SCRATCH = { resource: "ephemeral-storage", request: "1Gi", size: "4Gi" } as const;
/** It is built for amd64 only. A registry that mirrors it may put its own name in front. */
const RELEASED_IMAGE = /(?:^|\/)ghcr\.io\/archivestream\/archive-browser[:@]/;
const ARCHITECTURE = { key: "kubernetes.io/arch", value: "amd64" } as const;
const PORT_NAME = "browser";
const READINESS = { periodSeconds: 5, failureThreshold: 3 } as const;
const LIVENESS = { periodSeconds: 20, failureThreshold: 6 } as const;
const DEFAULTS = { maxPods: 1, crawlsPerPod: 3, scaleDownDelay: "5m" } as const;
/** The StatefulSet controller sets it. */
const POD_NAME_LABEL = "statefulset.kubernetes.io/pod-name";

type BrowserNode = Pick<EffectiveNode, "spec" | "browserScale">;

export function maxBrowserPods({ spec: { browser } }: BrowserNode): number {
  return browser?.mode === "Never" ? 0 : (browser?.maxPods ?? DEFAULTS.maxPods);
}

/** Whether the objects of browser pods exist. */
export function hasBrowser(node: BrowserNode): boolean {
  return node.spec.browser?.mode === "Always" || browserPodCount(node) > 0;
}

export function browserPodCount({ browserScale }: BrowserNode): number {
  return browserScale?.pods ?? 0;
}

/** For the settings document. @returns undefined if the archive gets no browser pods */
export function browserPodsOf(node: EffectiveNode): BrowserPods | undefined {
  const maxPods = maxBrowserPods(node);
  if (maxPods === 0) return undefined;
  const { crawlsPerPod = DEFAULTS.crawlsPerPod, scaleDownDelay = DEFAULTS.scaleDownDelay } = node.spec.browser ?? {};
  const addresses = Array.from({ length: node.browserScale?.offered ?? 0 }, (_, ordinal) => addressOf(node, ordinal));
  return { addresses, maxPods, crawlsPerPod, scaleDownDelayMs: durationMs(scaleDownDelay) };
}

function addressOf(node: EffectiveNode, ordinal: number): string {
  return `${serviceName(node, ordinal)}.${node.namespace}.svc:${BROWSER_PORT}`;
}

function serviceName({ name }: EffectiveNode, ordinal: number): string {
  const { browser } = childNames(name);
  return ordinal === 0 ? browser : podName(browser, ordinal);
}

/** @param nodeID - id of the only archive that may use this pod */
export function browserStatefulSet(node: EffectiveNode, settings: OperatorSettings, nodeID: string): Child {
  const name = childNames(node.name).browser;
  const labels = browserPodSelector(node.name);
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: childMetadata(node, name),
    spec: {
      replicas: browserPodCount(node),
      serviceName: name,
      selector: { matchLabels: labels },
      podManagementPolicy: "Parallel",
      // See the StatefulSet of the archive: Kubernetes fills in `rollingUpdate` only when `type` is absent too.
      updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 0 } },
      template: {
        metadata: {
          labels: {
            ...labels,
            // A mesh would give pages an identity and a way into the cluster.
            ...OUTSIDE_MESH,
            [LABELS.appManagedBy]: LABEL_VALUES.appManagedBy,
            [LABELS.appPartOf]: LABEL_VALUES.appPartOf,
          },
          annotations: OUTSIDE_LINKERD,
        },
        spec: podSpec(node, settings, nodeID),
      },
    },
  };
}

function podSpec(node: EffectiveNode, settings: OperatorSettings, nodeID: string) {
  const { priorityClassName, runtimeClassName, tolerations } = node.spec.podTemplate ?? {};
  const { resources, sizeLimit } = resourcesOf(node);
  const probe = { tcpSocket: { port: PORT_NAME } };
  return {
    serviceAccountName: childNames(node.name).browser,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 5,
    // Reaps the processes that a killed browser leaves behind.
    shareProcessNamespace: true,
    securityContext: {
      runAsNonRoot: true,
      ...(node.podUser === "Image" ? { runAsUser: BROWSER_USER, runAsGroup: BROWSER_USER } : {}),
      seccompProfile: { type: "RuntimeDefault" },
    },
    containers: [
      {
        name: "browser",
        image: settings.browserImage,
        imagePullPolicy: node.pullPolicy,
        ports: [{ name: PORT_NAME, containerPort: BROWSER_PORT, protocol: "TCP" }],
        env: [{ name: "ARCHIVE_NODE_ID", value: nodeID }],
        readinessProbe: { ...probe, ...READINESS },
        livenessProbe: { ...probe, ...LIVENESS },
        securityContext: CONTAINER_SECURITY,
        terminationMessagePolicy: "FallbackToLogsOnError",
        volumeMounts: [{ name: "temporary", mountPath: MOUNTS.temporary }],
        resources,
      },
    ],
    volumes: [{ name: "temporary", emptyDir: { sizeLimit } }],
    ...defined({ priorityClassName, runtimeClassName, tolerations, ...placement(node, settings.browserImage) }),
    ...(node.pullSecrets.length ? { imagePullSecrets: node.pullSecrets.map((name) => ({ name })) } : {}),
  };
}

/** Requests scratch space unless the spec names an amount, and lets the volume hold that amount. */
function resourcesOf({ spec }: EffectiveNode) {
  const wanted: NonNullable<NonNullable<typeof spec.browser>["resources"]> =
    spec.browser?.resources ?? DEFAULT_RESOURCES;
  const amount = wanted.limits?.[SCRATCH.resource] ?? wanted.requests?.[SCRATCH.resource];
  if (amount === undefined) {
    const requests = { ...wanted.requests, [SCRATCH.resource]: SCRATCH.request };
    return { resources: { ...wanted, requests }, sizeLimit: SCRATCH.size };
  }
  const isLarger = quantityBytes(String(amount)) > quantityBytes(SCRATCH.size);
  return { resources: wanted, sizeLimit: isLarger ? amount : SCRATCH.size };
}

/** Another image is probably a copy of the released one, but may be built for any architecture. */
function placement({ spec }: EffectiveNode, image: string) {
  const { nodeSelector, affinity: { nodeAffinity } = {} } = spec.podTemplate ?? {};
  const { key, value } = ARCHITECTURE;
  if (RELEASED_IMAGE.test(image)) {
    return { nodeSelector: { [key]: value, ...nodeSelector }, affinity: nodeAffinity && { nodeAffinity } };
  }
  const preferredDuringSchedulingIgnoredDuringExecution = [
    ...(nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []),
    { weight: 100, preference: { matchExpressions: [{ key, operator: "In", values: [value] }] } },
  ];
  return {
    nodeSelector,
    affinity: { nodeAffinity: { ...nodeAffinity, preferredDuringSchedulingIgnoredDuringExecution } },
  };
}

/** A separate ServiceAccount, because clusters give cloud credentials to the pods of some accounts. */
export function browserServiceAccount(node: EffectiveNode): Child {
  return {
    apiVersion: "v1",
    kind: "ServiceAccount",
    metadata: childMetadata(node, childNames(node.name).browser),
    automountServiceAccountToken: false,
  };
}

/**
 * One for each pod, because the archive chooses the pod. The first cannot become a headless Service for all of them:
 * `clusterIP` and the `serviceName` of a StatefulSet are immutable.
 */
export function browserService(node: EffectiveNode, ordinal = 0): Child {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: childMetadata(node, serviceName(node, ordinal)),
    spec: {
      type: "ClusterIP",
      selector: { ...browserPodSelector(node.name), [POD_NAME_LABEL]: podName(childNames(node.name).browser, ordinal) },
      ports: [{ name: PORT_NAME, port: BROWSER_PORT, targetPort: PORT_NAME, protocol: "TCP" }],
    },
  };
}

/** Allows ingress from the archive's pods and no egress, not even DNS. */
export function browserNetworkPolicy(node: EffectiveNode): Child {
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: childMetadata(node, childNames(node.name).browser),
    spec: {
      podSelector: { matchLabels: browserPodSelector(node.name) },
      policyTypes: ["Ingress", "Egress"],
      ingress: [
        {
          from: [{ podSelector: { matchLabels: podSelector(node.name) } }],
          ports: [{ protocol: "TCP", port: BROWSER_PORT }],
        },
      ],
      egress: [],
    },
  };
}
