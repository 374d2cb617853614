/** What the operator observes of a healthy ArchiveNode with one pod, with overrides from the test. */
import type { ArchiveNodeConditionType, ArchiveNodeStatus } from "@archivestream/crds";
import type { AdminStatus } from "@archivestream/node/contract";
import { effectiveNode, type OperatorSettings } from "../../../operator/src/controllers/archive-node/effective.ts";
import type { ObservedPod, ObservedState } from "../../../operator/src/controllers/archive-node/observed.ts";
import type { ConditionInput } from "../../../operator/src/controllers/archive-node/status/conditions.ts";
import { archiveNodeStatus } from "../../../operator/src/controllers/archive-node/status/status.ts";
import type { NodeFacts } from "../../../operator/src/model/facts.ts";
import { type ArchiveNodeParts, archiveNode } from "./archive-node-builder.ts";

export const NOW = new Date("2026-11-24T00:00:00.500Z");
export const NODE_ID = "ab".repeat(32);
const DIGEST = `sha256:${"cd".repeat(32)}`;
export const SETTINGS: OperatorSettings = {
  nodeRepository: "example.test/archive-node",
  nodeVersion: "1.2.3",
  nodeDigest: undefined,
  nodePullPolicy: "IfNotPresent",
  nodePullSecrets: [],
  browserImage: "example.test/archive-browser:1.2.3",
  podUser: "Image",
  monitorLabels: {},
  archivesAtOnce: 1_000,
  operatorNamespace: "archive-operator",
  operatorPodLabels: { "app.kubernetes.io/name": "archive-operator" },
};
/** The status response of a pod that is up to date. */
export const POD_STATUS: AdminStatus = {
  nodeID: NODE_ID,
  version: "1.2.3",
  configDigest: DIGEST,
  phase: "Serving",
  message: "",
  contract: 1,
  replayMode: "SiteHosts",
  settings: { document: { sequence: 1, digest: DIGEST, missingSeedLists: [] }, problems: [] },
  trust: { sequence: 1, digest: DIGEST },
  federation: { sequence: 1, digest: DIGEST },
  certificate: { notAfter: "2027-02-01T00:00:00Z", serial: "01" },
  delegationNotAfter: "2027-02-01T00:00:00Z",
};
const CERTIFICATE = { notAfter: "2027-02-01T00:00:00Z", renewAfter: "2027-01-01T00:00:00Z", serial: "01" };
const DOCUMENT = { sequence: 1, digest: DIGEST, text: "{}", stored: "{}", annotation: "" };

export function nodeFacts(answer: Partial<AdminStatus> = {}): NodeFacts {
  return {
    identity: { state: "present", nodeID: NODE_ID, certificate: CERTIFICATE },
    pods: new Map([["alpha-0", { state: "answered", podUid: "p", status: { ...POD_STATUS, ...answer } }]]),
  };
}

/** The observed state of a node that was just created. */
export const NEW_NODE_FACTS: ObservedState = {
  statefulSet: undefined,
  claims: [],
  leavingClaims: [],
  pods: [],
  leavingPods: [],
  balancerHosts: [],
  facts: { pods: new Map() },
  recoveryKeyInCluster: false,
  optionalKinds: new Set(),
};

export const POD: ObservedPod = {
  name: "alpha-0",
  uid: "p",
  ready: true,
  problem: "",
  createdAt: "2026-11-23T00:00:00Z",
  restarted: false,
  wasReady: true,
  revision: "1",
};

export const RUNNING: ObservedState = {
  statefulSet: {
    uid: "u",
    resourceVersion: "7",
    terminating: false,
    claim: { size: "10Gi", className: undefined, accessMode: "ReadWriteOnce" },
    image: "example.test/archive-node:1.2.3",
    upToDate: true,
    specReplicas: 1,
    replicas: 1,
    readyReplicas: 1,
    updateRevision: "1",
    updatedReplicas: 1,
  },
  leavingClaims: [],
  claims: [
    {
      name: "data-alpha-0",
      bound: true,
      lost: false,
      requested: "10Gi",
      className: "fast",
      accessModes: ["ReadWriteOnce"],
      capacity: "10Gi",
    },
  ],
  pods: [POD],
  leavingPods: [],
  balancerHosts: [],
  facts: nodeFacts(),
  recoveryKeyInCluster: false,
  optionalKinds: new Set(),
};

export interface StatusParts extends ArchiveNodeParts {
  readonly observed?: Partial<ObservedState>;
  readonly input?: Partial<ConditionInput>;
}

export function statusOf({ observed, input, ...parts }: StatusParts = {}): ArchiveNodeStatus {
  const object = archiveNode(parts);
  return archiveNodeStatus(object, {
    node: effectiveNode(object, SETTINGS),
    observed: { ...RUNNING, ...observed },
    documents: {
      trust: { ...DOCUMENT, entries: 0, members: new Map(), revoked: new Map() },
      federation: { ...DOCUMENT, members: new Map() },
      configText: "{}",
      configDigest: DIGEST,
    },
    growth: { step: "none" },
    blocked: undefined,
    now: NOW,
    ...input,
  });
}

export function condition(status: ArchiveNodeStatus, type: ArchiveNodeConditionType) {
  return status.conditions?.find((one) => one.type === type);
}
