/** The allow list of a support bundle: which fields of objects, Events and log lines it has. Pure. */
import { KINDS, type KindName } from "@archivestream/crds";

/**
 * - `value`: a number, a time, or a name or setting without the characters of a URL
 * - `name`: kept only if an object of the bundle has this name
 * - `message`: free text, see messages.ts
 * - `digest`: the beginning of a hash or node id
 * - `withheld`: only shows that the field is set
 *
 * An object lists the fields that are kept; all others are left out. A shape also applies to each item of a list.
 */
export type Shape = "value" | "name" | "message" | "digest" | "withheld" | { readonly [field: string]: Shape };

function all(shape: Shape, fields: string): Readonly<Record<string, Shape>> {
  return Object.fromEntries(fields.split(/\s+/).map((field) => [field, shape]));
}
const values = (fields: string) => all("value", fields);

const AMOUNTS = values("cpu memory storage ephemeral-storage");
const RESOURCES = { requests: AMOUNTS, limits: AMOUNTS };
const CAUSE = all("message", "reason message");
const CONDITION = { type: "message", ...CAUSE, ...values("status lastTransitionTime observedGeneration") } as const;
const METADATA = values("name namespace uid generation creationTimestamp deletionTimestamp");
const LABELS = values(`archivestream.io/node archivestream.io/origin app.kubernetes.io/component
  app.kubernetes.io/version helm.sh/chart controller-revision-hash`);

/** The texts of our kinds that are kept, by the end of their path. A text field that is added later is withheld. */
const KEPT_TEXTS = new RegExp(
  `\\.(${`className version current target repository tag digest image primary primary.successor unmerged pod node nodeName sharedMachine nodeID archive uid
    collection collectionName size problems.code problems.severity wave group groupName embargo schedule timeZone interval jitter timeout cacheTtl ttl grace gracePeriod delay
    minDelay scaleDownDelay duration deadline age lease start end summary backup available claimName claimNames
    secretName serviceAccountName priorityClassName runtimeClassName mirror.name owner.peer allowInCrawls.collections
    (?!seeds)\\w+Refs?.(name|namespace|key|kind)
    (pullSecrets|owner|invitedBy|nodes|policies|collections|ingest|sources|endpoints|sidecars|volumes|env).name`
    .split(/\s+/)
    .join("|")
    .replaceAll(".", "\\.")})$`,
);
/** Their parts are chosen by other archives or by the login provider, or describe crawled sites. */
const WITHHELD_PARTS =
  /\.(steps|readOnlyPosts|headers|login\.roles|refusedSites|assign|advertised|archivedSites|siteRecords|collections\.sites)$/;

interface Schema {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly enum?: readonly string[];
  readonly format?: string;
}

function shapeOf(schema: Schema, path: string): Shape {
  if (WITHHELD_PARTS.test(path)) return "withheld";
  if (schema.items !== undefined) return shapeOf(schema.items, path);
  if (path === "status.conditions") return CONDITION;
  if (schema.properties !== undefined) {
    const fields = Object.entries(schema.properties);
    return Object.fromEntries(fields.map(([name, field]) => [name, shapeOf(field, `${path}.${name}`)]));
  }
  if (schema.type === "object") return /\.(requests|limits)$/.test(path) ? AMOUNTS : "withheld";
  return leafOf(schema, path);
}

/** A quantity has no type. */
function leafOf({ type, enum: choices, format }: Schema, path: string): Shape {
  if (type !== "string" || choices !== undefined || format === "date-time" || KEPT_TEXTS.test(path)) return "value";
  return /^status\..*\.(message|reason|result|risk)$/.test(path) ? "message" : "withheld";
}

const CONTAINERS: Shape = {
  ...values("name image imagePullPolicy restartPolicy"),
  resources: RESOURCES,
  env: values("name"),
  ports: values("name containerPort"),
  volumeMounts: values("name readOnly"),
};
const POD = {
  ...values("nodeName serviceAccountName priorityClassName runtimeClassName"),
  ...all(CONTAINERS, "containers initContainers"),
  ...all("withheld", "nodeSelector affinity tolerations"),
  securityContext: values("runAsUser runAsGroup fsGroup"),
  volumes: { name: "value", persistentVolumeClaim: values("claimName"), secret: values("secretName optional") },
} as const;
const STATE = all({ ...CAUSE, ...values("exitCode signal startedAt finishedAt") }, "waiting running terminated");
const RULES = { ports: values("port endPort protocol"), ...all("withheld", "from to") };

/** The fields of pods, StatefulSets, Deployments, claims, Services and NetworkPolicies. */
const WORKLOAD: Shape = {
  kind: "value",
  metadata: { ...METADATA, labels: LABELS },
  spec: {
    ...POD,
    ...values("replicas storageClassName accessModes type policyTypes"),
    ...all(RULES, "ingress egress"),
    template: { spec: POD },
    resources: RESOURCES,
    ports: values("name port targetPort protocol"),
  },
  status: {
    ...values(`phase qosClass startTime observedGeneration replicas readyReplicas updatedReplicas currentRevision
      updateRevision`),
    ...CAUSE,
    ...all(
      { ...values("name ready restartCount image"), state: STATE, lastState: STATE },
      "containerStatuses initContainerStatuses",
    ),
    conditions: CONDITION,
    capacity: AMOUNTS,
  },
};

export function objectShape(kind: string): Shape {
  if (!Object.hasOwn(KINDS, kind)) return WORKLOAD;
  const { spec, status } = KINDS[kind as KindName];
  const parts = { spec: shapeOf(spec as Schema, "spec"), status: shapeOf(status as Schema, "status") };
  return { kind: "value", metadata: METADATA, ...parts };
}

export const EVENT: Shape = {
  ...values("type count firstTimestamp lastTimestamp eventTime"),
  ...CAUSE,
  series: values("count lastObservedTime"),
  involvedObject: { kind: "value", namespace: "name", name: "name" },
};

const ERROR = all("message", "type name code message syscall");

export const LOG_LINE: Shape = {
  ...all(
    "message",
    `time level msg code reason problem trouble state result outcome kind controller verb component
    signal fault replayMode generation files pages bytes failed excluded missing damaged dropped entries afterMs port`,
  ),
  ...all("name", "namespace name uid collection mirror source policy replica member version"),
  ...all("digest", "peer nodeId hash"),
  err: { ...ERROR, cause: ERROR },
};

/** The result of `kubectl archive status ARCHIVE`. */
export const ARCHIVE_STATUS: Shape = {
  ...values("version phase collections files captures bytes lastBackupAt lastDrillAt"),
  peers: values("total alive"),
  problems: { ...values("code severity"), subject: "name", ...all("message", "message remedy") },
};

export const VERSIONS: Shape = all(values("gitVersion platform"), "clientVersion serverVersion");
