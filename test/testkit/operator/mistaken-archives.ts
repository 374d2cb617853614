/** Archives of three pods that are created with a mistake in their spec, and corrected. */
import type { ArchiveNodeSpec } from "@archivestream/crds";
import { RESOURCES } from "../../../operator/src/cluster/resource-types.ts";
import { waitUntil } from "../wait-until.ts";
import type { OperatorEnv } from "./operator-env.ts";
import type { PodSimulator } from "./pod-simulator.ts";

const WAIT = { deadlineMs: 90_000 };
const MISSING_IMAGE = "example.test/archive-node:0.1.9";

export interface Mistake {
  /** Also the name of the archive. */
  readonly name: string;
  readonly wrong: ArchiveNodeSpec;
  readonly corrected: object;
  /** A part of the message of the condition `Available`. */
  readonly message: string;
  readonly isOutOfMemory?: boolean;
}

export const WRONG_IMAGE: Mistake = {
  name: "image",
  wrong: { version: "0.1.9" },
  corrected: { version: "0.1.0" },
  message: `image ${MISSING_IMAGE} cannot be pulled`,
};

export const WRONG_MEMORY_LIMIT: Mistake = {
  name: "memory-limit",
  wrong: { resources: { requests: { memory: "256Mi" }, limits: { memory: "256Mi" } } },
  corrected: { resources: { limits: { memory: "1Gi" } } },
  message: "OOMKilled",
  isOutOfMemory: true,
};

/** Reports, as the kubelet does, that the container of a pod is killed again and again for lack of memory. */
export async function reportOutOfMemory({ admin, namespace, signal }: OperatorEnv, name: string): Promise<void> {
  const lastTransitionTime = new Date(Date.now() + 5_000).toISOString().replace(/\.\d+/, "");
  const container = {
    name: "archive-node",
    image: "",
    imageID: "",
    ready: false,
    restartCount: 5,
    state: { waiting: { reason: "CrashLoopBackOff" } },
    lastState: { terminated: { reason: "OOMKilled", exitCode: 137 } },
  };
  const types = ["PodScheduled", "Initialized", "ContainersReady", "Ready"];
  const conditions = types.map((type, place) => ({ type, status: place < 2 ? "True" : "False", lastTransitionTime }));
  await admin.patch(
    { resource: RESOURCES.Pod, key: { namespace, name } },
    { status: { containerStatuses: [container], conditions } },
    { subresource: "status", contentType: "application/merge-patch+json", fieldManager: "test" },
    signal,
  );
}

/**
 * Creates the archive, corrects it once its status names the mistake, and waits until it is ready.
 *
 * @returns the names of the pods that the operator deleted, in order
 */
export async function createAndCorrect(
  world: OperatorEnv,
  standIn: PodSimulator,
  { name, wrong, corrected, message, isOutOfMemory }: Mistake,
): Promise<readonly string[]> {
  const pods = [0, 1, 2].map((ordinal) => `${name}-${ordinal}`);
  const uidOf = async (pod: string) => (await world.get("Pod", pod))?.metadata.uid;
  // Read replicas become ready only after the first pod, whose files they copy.
  for (const pod of pods) standIn.held.add(`${world.namespace}/${pod}`);
  standIn.missingImages.add(MISSING_IMAGE);
  await world.create(name, { replicas: pods.length, ...wrong });
  const [first] = await Promise.all(pods.map((pod) => waitUntil(`pod ${pod}`, () => uidOf(pod), WAIT)));
  if (isOutOfMemory === true) for (const pod of pods) await reportOutOfMemory(world, pod);
  const namesMistake = async () => (await world.condition(name, "Available"))?.message.includes(message);
  await waitUntil("the condition to name the mistake", namesMistake, WAIT);

  await world.edit("ArchiveNode", name, { spec: corrected });
  const isReplaced = async () => ![undefined, first].includes(await uidOf(`${name}-0`));
  await waitUntil("the first pod to be replaced", isReplaced, WAIT);
  for (const pod of pods) standIn.held.delete(`${world.namespace}/${pod}`);
  await world.ready(name);
  const deletions = (await world.writes()).filter(
    ({ verb, objectRef }) => verb === "delete" && objectRef?.resource === "pods",
  );
  return [...new Set(deletions.map(({ objectRef }) => objectRef?.name ?? ""))].filter((pod) => pods.includes(pod));
}
