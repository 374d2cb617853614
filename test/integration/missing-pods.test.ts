/**
 * Pods that are not created or do not terminate: cause and recovery are reported. An ordinary restart is not a Warning.
 *
 * @module-tag system
 */
import { ANNOTATIONS, type ArchiveNodeSpec } from "@archivestream/crds";
import { type KubeObject, keyOf, type ResourceType } from "@archivestream/kube-runtime/client/objects.ts";
import { EVENTS } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { AuditedRequest } from "../testkit/api-server/audit-log.ts";
import { setQuota } from "../testkit/api-server/quota.ts";
import { createSkippingClock } from "../testkit/clocks/skipping-clock.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 90_000 };
const NAMESPACE = freshName("missing");
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;
/** How much the operator's wall time is ahead of all other clocks. */
let aheadMs = 0;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  operator = await world.startOperator({ clock: createSkippingClock(() => Date.now() + aheadMs) });
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

type Plain = Omit<KubeObject, "metadata"> & { readonly metadata: { readonly name: string } };
const LIMITS: ResourceType = {
  group: "",
  version: "v1",
  kind: "LimitRange",
  plural: "limitranges",
  namespaced: true,
};
const CLASS: ResourceType = {
  group: "scheduling.k8s.io",
  version: "v1",
  kind: "PriorityClass",
  plural: "priorityclasses",
  namespaced: false,
};
const WEBHOOK: ResourceType = {
  group: "admissionregistration.k8s.io",
  version: "v1",
  kind: "ValidatingWebhookConfiguration",
  plural: "validatingwebhookconfigurations",
  namespaced: false,
};

/** Creates the object. @returns a function that deletes it */
async function make(resource: ResourceType, content: Plain): Promise<() => Promise<unknown>> {
  const { group, version, kind, namespaced } = resource;
  const namespace = namespaced ? { namespace: NAMESPACE } : {};
  const metadata = { ...content.metadata, ...namespace };
  const apiVersion = group === "" ? version : `${group}/${version}`;
  const made = await world.admin.create(
    resource,
    { ...content, apiVersion, kind, metadata } as KubeObject,
    world.signal,
  );
  const uid = made.metadata.uid ?? "";
  return () => world.admin.delete({ resource, key: keyOf(made) }, { uid }, world.signal);
}

/** Creates the node, and waits until it names the cause. */
async function named(name: string, cause: RegExp, spec?: ArchiveNodeSpec): Promise<void> {
  if ((await world.node(name)) === undefined) await world.create(name, spec);
  const isNamed = async () => cause.test((await world.condition(name, "Available"))?.message ?? "");
  await waitUntil(`${name} to name ${cause.source}`, isNamed, WAIT);
  expect((await world.condition(name, "Ready"))?.status).toBe("False");
}

interface StoredEvent extends KubeObject {
  readonly type: string;
  readonly note: string;
  readonly regarding: { readonly name: string; readonly kind: string };
}

async function warnings(name: string): Promise<readonly string[]> {
  const { items } = await world.admin.list<StoredEvent>(EVENTS, { namespace: NAMESPACE }, world.signal);
  const ours = items.filter(({ regarding }) => regarding.kind === "ArchiveNode" && regarding.name === name);
  return ours.filter(({ type }) => type === "Warning").map(({ note }) => note);
}

test("a missing PriorityClass is reported, and the pod is created once it exists", async () => {
  await named("classy", /PriorityClass gold is missing; create it/, { podTemplate: { priorityClassName: "gold" } });
  const remove = await make(CLASS, { ...({ value: 1000 } as object), metadata: { name: "gold" } } as Plain);
  await world.ready("classy");
  await remove();
});

test("an exhausted quota is reported, and the pod is created once the quota allows it", async () => {
  const quota = await setQuota(world.admin, { namespace: NAMESPACE, name: "few", hard: { pods: "0" } }, world.signal);
  await named("crowded", /ResourceQuota few is exceeded by the request for pods=1; raise that quota/);
  // The StatefulSet controller would wait longer after each failure, so the operator makes it retry.
  const retriedAt = async () =>
    (await world.get("StatefulSet", "crowded"))?.metadata.annotations?.[ANNOTATIONS.retriedAt];
  const first = await waitUntil("a retry", retriedAt, WAIT);
  aheadMs += 30_000;
  await waitUntil("the next retry", async () => (await retriedAt()) !== first, WAIT);
  aheadMs -= 30_000;
  await quota.remove();
  await world.ready("crowded");
});

test("a LimitRange that refuses the pod is reported, and the pod is created with other resources", async () => {
  const limits = [{ type: "Container", max: { memory: "1Gi" } }];
  const remove = await make(LIMITS, { ...({ spec: { limits } } as object), metadata: { name: "small" } } as Plain);
  const memory = (amount: string) => ({ resources: { requests: { memory: amount }, limits: { memory: amount } } });
  await named(
    "large",
    /a LimitRange refuses the pod: maximum memory usage .* 2Gi; change spec\.resources/,
    memory("2Gi"),
  );
  await world.edit("ArchiveNode", "large", { spec: memory("512Mi") });
  await world.ready("large");
  await remove();
});

test("an admission webhook that does not respond is reported", async () => {
  const webhook = {
    name: "team.example.org",
    failurePolicy: "Fail",
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
    clientConfig: { url: "https://127.0.0.1:1/" },
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": NAMESPACE } },
    rules: [{ apiGroups: [""], apiVersions: ["v1"], resources: ["pods"], operations: ["CREATE"] }],
  };
  const remove = await make(WEBHOOK, { ...({ webhooks: [webhook] } as object), metadata: { name: "team" } } as Plain);
  await named("judged", /admission webhook team\.example\.org does not respond/);
  await remove();
  await world.ready("judged");
});

test("a restart causes no Warning, but a pod or claim that is stuck terminating does", async () => {
  await world.ready("restarted");
  const uid = async () => (await world.get("Pod", "restarted-0"))?.metadata.uid;
  const before = await uid();
  const warned = await warnings("restarted");
  await world.remove("Pod", "restarted-0");
  await waitUntil("another pod", async () => ![undefined, before].includes(await uid()), WAIT);
  await world.ready("restarted");
  expect(await warnings("restarted")).toEqual(warned);

  const finalizers = (...names: readonly string[]) => ({ metadata: { finalizers: names } });
  await world.edit("Pod", "restarted-0", finalizers("example.org/hold"));
  await world.remove("Pod", "restarted-0");
  await operator.idle();
  // The operator reconciles again when the pod is overdue.
  aheadMs = 20_000;
  operator.skip(60_000);
  await named("restarted", /pod restarted-0 should have terminated by .* held by finalizer example\.org\/hold/);
  await waitUntil("a Warning", async () => (await warnings("restarted")).some((note) => note.includes("hold")), WAIT);
  aheadMs = 0;

  await world.edit("PersistentVolumeClaim", "data-restarted-0", finalizers("example.org/keep"));
  await world.remove("PersistentVolumeClaim", "data-restarted-0");
  await world.edit("Pod", "restarted-0", finalizers());
  await named("restarted", /no pod can be created while claim data-restarted-0 is being deleted/);
  await world.edit("PersistentVolumeClaim", "data-restarted-0", finalizers());
  await world.ready("restarted");
});

test("Events are listed by the UID of their StatefulSet, and never watched", async () => {
  const aboutEvents = ({ objectRef, verb }: AuditedRequest) =>
    objectRef?.resource === "events" && ["get", "list", "watch"].includes(verb);
  const asked = (await world.requests()).filter(aboutEvents);
  expect(asked.length).toBeGreaterThan(0);
  expect(asked.filter(({ verb, requestURI }) => verb !== "list" || !requestURI.includes("regarding.uid"))).toEqual([]);
});

test("a reader that exceeds a quota is retried too", async () => {
  operator.standIn.objectStore = { isWell: true };
  await world.create("cached", { storage: { objectStore: { endpoint: "https://s3.example.org", bucket: "library" } } });
  await world.ready("cached");
  const quota = await setQuota(world.admin, { namespace: NAMESPACE, name: "full", hard: { pods: "0" } }, world.signal);
  await world.edit("ArchiveNode", "cached", { spec: { replicas: 2 } });
  const isRetried = async () => {
    await world.nudge("cached");
    return (await world.get("StatefulSet", "cached-reader"))?.metadata.annotations?.[ANNOTATIONS.retriedAt];
  };
  await waitUntil("a retry", isRetried, WAIT);
  await quota.remove();
  await waitUntil("the reader", () => world.get("Pod", "cached-reader-0"), WAIT);
});
