/**
 * `kubectl archive promote`: states what could be lost, asks the operator to make a replica the primary, and waits for
 * the result.
 */
import { setTimeout as delay } from "node:timers/promises";
import {
  ACCEPT_LOSS,
  ANNOTATIONS,
  type ArchiveNodeSpec,
  type ArchiveNodeStatus,
  hasPromotableReplica,
  isCacheReplica,
  LABELS,
} from "@archivestream/crds";
import { type Cluster, type KubeObject, UserError } from "./cluster.ts";
import { conditionOf } from "./conditions.ts";
import { confirm } from "./confirm.ts";
import { print } from "./terminal.ts";

type Primary = NonNullable<ArchiveNodeStatus["primary"]>;

interface PromoteOptions {
  /** Absent: a ready replica. The successor if the primary is silent, or else the most complete one if it is not ready. */
  readonly pod: string | undefined;
  readonly isConfirmed: boolean;
  readonly isDryRun: boolean;
}

const POLL_MS = 1_000;
const WAIT_MS = 10 * 60_000;

const primaryOf = ({ status }: KubeObject) => status?.["primary"] as Primary | undefined;
const isReady = (pod: KubeObject): boolean => conditionOf(pod, "Ready")?.status === "True";

/** Name of the primary pod. */
export function primaryPod(archive: KubeObject): string {
  return primaryOf(archive)?.pod ?? `${archive.metadata.name}-0`;
}

/** The field of `spec.storage` that keeps the files outside the volumes. */
function fileStoreOf(archive: KubeObject): string | undefined {
  return ["objectStore", "filesVolume"].find((field) => Object.hasOwn(archive.spec?.["storage"] ?? {}, field));
}

/** @throws {UserError} why there is no promotion */
export async function promote(cluster: Cluster, name: string, options: PromoteOptions): Promise<number> {
  const archive = await cluster.get("archivenode", name);
  const store = fileStoreOf(archive);
  // Without the field, the role can still return to the first pod.
  const canMove = hasPromotableReplica(archive.spec as ArchiveNodeSpec) || primaryPod(archive) !== `${name}-0`;
  if (store !== undefined && !canMove) {
    throw new UserError(
      `archive ${name} has spec.storage.${store}, so no pod can be promoted: readers keep only a cache. For a replica that can be promoted, set spec.failover.promotableReplica while the primary runs. If its primary is not ready, kubectl archive why ${name} shows the cause`,
    );
  }
  const primary = primaryOf(archive);
  if (primary === undefined) throw new UserError(`archive ${name} has no read replicas: raise spec.replicas`);
  if (options.pod !== undefined && isCacheReplica(name, options.pod))
    throw new UserError(`${options.pod} is a cache replica, which cannot be promoted`);
  const listed = await cluster.list("pods", `--selector=${LABELS.node}=${name}`);
  const pods = listed.filter(({ metadata }) => /^\d+$/.test(metadata.name.slice(name.length + 1)));
  const pod = chosenPod(primary, pods, options.pod);
  if (pod === primary.pod && conditionOf(archive, "Promoted")?.status !== "False") {
    print(`${pod} is already the primary.`);
    return 0;
  }
  const risk = riskOf(primary, pods, pod);
  printConsequences(name, primary, pod, risk);
  if (options.isDryRun) return 0;
  if (risk !== undefined && !options.isConfirmed) await confirm("Promote?", "to accept the possible data loss");
  const request = `${pod}@${primary.term}${risk === undefined ? "" : ACCEPT_LOSS}`;
  await cluster.run("annotate", "--overwrite", "archivenode", name, `${ANNOTATIONS.promote}=${request}`);
  return waitForPromotion(cluster, name, { pod, term: primary.term });
}

function printConsequences(name: string, primary: Primary, pod: string, risk: string | undefined): void {
  print(`${pod} will replace ${primary.pod} as the primary of ${name}.`);
  print(
    risk === undefined
      ? `Nothing is lost: uploads pause until ${pod} has everything from ${primary.pod}.\nThat assumes that ${primary.pod} still runs: Kubernetes needs up to a minute to notice a dead machine.`
      : `${primary.pod} ${primary.silentSince === undefined ? "is not ready" : "does not respond"}, so data could be lost: ${risk}.\nIf ${primary.pod} returns with its volume, it hands over what is missing. Keep its claim until then.`,
  );
  if (primary.silentSince !== undefined && ![primary.pod, primary.successor ?? pod].includes(pod)) {
    print(
      `Only the successor ${primary.successor} can replace a primary that may still run. ${pod} waits until the pod ${primary.pod} is gone, and an automatic failover may come first.`,
    );
  }
}

function chosenPod(primary: Primary, pods: readonly KubeObject[], named: string | undefined): string {
  const names = pods.map(({ metadata }) => metadata.name);
  if (named !== undefined && !names.includes(named)) {
    throw new UserError(`${named} is not a pod of this archive; its pods are: ${names.join(", ") || "none"}`);
  }
  const ready = pods.find((one) => isReady(one) && one.metadata.name !== primary.pod);
  const successor = primary.candidates?.find(
    (one) => primary.silentSince !== undefined && one.pod === primary.successor,
  );
  const pod = named ?? successor?.pod ?? primary.candidates?.[0]?.pod ?? ready?.metadata.name;
  if (pod === undefined) throw new UserError("no read replica is ready; kubectl archive why shows the cause");
  return pod;
}

/** @returns undefined when the primary can hand over everything */
function riskOf(primary: Primary, pods: readonly KubeObject[], pod: string): string | undefined {
  const isPodReady = pods.some((one) => one.metadata.name === primary.pod && isReady(one));
  if (pod === primary.pod || (isPodReady && primary.silentSince === undefined)) return undefined;
  const candidate = primary.candidates?.find((one) => one.pod === pod);
  return candidate?.risk ?? `${pod} has not reported what it has, so any file may be missing`;
}

async function waitForPromotion(
  cluster: Cluster,
  name: string,
  { pod, term }: Pick<Primary, "pod" | "term">,
): Promise<number> {
  const archive = await waitForOutcome(cluster, name, term);
  await cluster.run("annotate", "archivenode", name, `${ANNOTATIONS.promote}-`);
  const { status, message = "" } = conditionOf(archive, "Promoted") ?? {};
  if (status !== "True" || primaryPod(archive) !== pod) throw new UserError(`${pod} was not promoted: ${message}`);
  print(message);
  return 0;
}

/** Waits until a promotion after this term is complete or refused, and prints what it waits for. */
async function waitForOutcome(cluster: Cluster, name: string, term: number): Promise<KubeObject> {
  let printed = "";
  for (const deadline = Date.now() + WAIT_MS; Date.now() < deadline;) {
    await delay(POLL_MS);
    const archive = await cluster.get("archivenode", name);
    const { status, reason = "", message = "" } = conditionOf(archive, "Promoted") ?? {};
    const isDone = status === "True" && primaryOf(archive)?.term !== term;
    if (isDone || ["Refused", "NotSupported"].includes(reason)) return archive;
    if (status === "False" && message !== printed) print(message);
    printed = message;
  }
  throw new UserError(`the promotion is still pending; the condition Promoted of archivenode/${name} says why`);
}
