/**
 * `kubectl archive rebuild`: stops an archive, rebuilds the indexes on its volumes, and starts it again. All progress is
 * in the cluster, so the same command continues after an interruption.
 */

import { ANNOTATIONS, type ArchiveNodeSpec, promotablePods } from "@archivestream/crds";
import { withoutJournalRepair } from "@archivestream/node/contract";
import { type Cluster, type KubeObject, UserError } from "../cluster.ts";
import { confirm } from "../confirm.ts";
import { primaryPod } from "../promote.ts";
import { print } from "../terminal.ts";
import {
  cacheObjects,
  isSuspended,
  isSuspendedByUser,
  podsOf,
  replaceCache,
  resumeArchive,
  stopArchive,
  waitUntilServing,
} from "./stop-and-start.ts";
import { claimName, podName, type StoppedArchive } from "./volume-pod.ts";
import { deletePods, deleteVolumePods, type Run, runOnVolumes } from "./volume-runs.ts";

interface RebuildOptions {
  /** The collection into which the rebuild puts stored files that belong to no collection. */
  readonly adopt?: string | undefined;
  /**
   * The value of `--accept`: the id that was printed with a report of damaged journal lines. By passing it, the user agrees to
   * go on without repairing those lines.
   */
  readonly accept?: string | undefined;
  readonly cancel?: boolean | undefined;
  readonly yes?: boolean | undefined;
}

const REBUILD = ["rebuild", "--config", "/etc/archive-node/config/config.json"];
const DATA = ["--data", "/var/lib/archive-node"];
const PERMISSIONS = ["patch statefulsets/NAME", "create pods", "delete pods", "get pods --subresource=log"];

/**
 * Whether the rebuild of a volume has finished. The exit code alone does not tell, because `archive-node rebuild` also exits
 * with 1 after a finished rebuild, if files are lost or in no collection. So its final summary line counts too.
 */
const isRebuilt = ({ isSuccess, output }: Run): boolean => isSuccess || /^rebuilt: \d+ files/m.test(output);
const hasJournalDamage = ({ output }: Run): boolean => /^archive-node: the journal is damaged/m.test(output);

/** @returns the exit code @throws {UserError} */
export async function rebuild(cluster: Cluster, name: string, options: RebuildOptions): Promise<number> {
  const archive = await cluster.get("archivenode", name);
  if (options.cancel) return cancel(cluster, archive);
  const { spec } = await cluster.get("statefulset", name);
  const members = await membersOf(cluster, archive);
  await checkPermissions(cluster, name);
  print(`${name} stops until the indexes on ${members.map(claimName).join(", ")} are rebuilt, which can take hours.`);
  const isStopped = isSuspended(archive) && spec?.["replicas"] === 0;
  if (!isStopped && !options.yes) await confirm("Rebuild?", "to stop the archive");
  const wayOn = `Run the command again to continue. To give up, run: kubectl archive rebuild ${name} --cancel -n ${archive.metadata.namespace}`;
  print(`If this command is interrupted, the archive stays stopped. ${wayOn}`);
  let runs: readonly Run[];
  try {
    const stopped = await stopArchive(cluster, archive);
    runs = await rebuildVolumes(cluster, stopped, members, options);
    await resumeArchive(cluster, stopped.archive);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    throw new UserError(`${error.message}\nThe rebuild of ${name} is not complete. ${wayOn}`);
  }
  await deleteVolumePods(cluster, name);
  const hasAllFiles = runs.every(({ isSuccess }) => isSuccess);
  await finish(cluster, archive, hasAllFiles);
  if (!hasAllFiles) throw new UserError("some files are not in the new indexes: see the messages above");
  return 0;
}

/**
 * The names of the pods whose volumes must be rebuilt: the primary, and the replicas within `spec.replicas`. If the archive is
 * hibernated (`spec.replicas` is 0), every pod that still has a volume counts. Cache replicas never count.
 *
 * @throws {UserError} if none of these pods has a bound volume
 */
async function membersOf(cluster: Cluster, archive: KubeObject): Promise<readonly string[]> {
  const { name } = archive.metadata;
  const spec = (archive.spec ?? {}) as ArchiveNodeSpec;
  const used = promotablePods(spec.replicas === 0 ? { ...spec, replicas: Number.POSITIVE_INFINITY } : spec);
  const members = (await cluster.list("persistentvolumeclaims")).flatMap(({ metadata, status }) => {
    const ordinal = Number(/\d+$/.exec(metadata.name)?.[0]);
    const member = `${name}-${ordinal}`;
    const exists = status?.["phase"] === "Bound" && metadata.deletionTimestamp === undefined;
    const isUsed = member === primaryPod(archive) || ordinal < used;
    return metadata.name === claimName(member) && exists && isUsed ? [member] : [];
  });
  if (members.length === 0) throw new UserError(`archive ${name} has no bound volume, so there is nothing to rebuild`);
  return members;
}

/**
 * Checks the user's permissions first, so that the command does not stop an archive that it then cannot rebuild.
 *
 * @throws {UserError}
 */
async function checkPermissions(cluster: Cluster, name: string): Promise<void> {
  for (const permission of PERMISSIONS.map((one) => one.replace("NAME", name))) {
    const { out } = await cluster.outcome("auth", "can-i", ...permission.split(" "));
    if (/^no\b/.test(out))
      throw new UserError(`nothing was changed: you lack the permission to ${permission}`, { code: "forbidden" });
  }
}

/** @throws {UserError} unless every volume has new indexes */
async function rebuildVolumes(
  cluster: Cluster,
  stopped: StoppedArchive,
  members: readonly string[],
  { adopt, accept }: RebuildOptions,
): Promise<readonly Run[]> {
  const { name } = stopped.archive.metadata;
  const primary = primaryPod(stopped.archive);
  const onJournal = async (step: "accept" | "review", ...words: readonly string[]): Promise<readonly Run[]> => {
    const runs = await runOnVolumes(cluster, stopped, [
      { member: primary, step, args: ["journal", ...words, ...DATA] },
    ]);
    printRuns(name, runs);
    return runs;
  };
  // `--accept` and `--adopt` write to the journal, so they run only on the primary's volume, and replicas copy the result. The
  // outcome of `journal accept` is not checked: if it fails, the journal stays damaged, and the rebuild refuses it.
  const accepted = accept === undefined ? [] : await onJournal("accept", "accept", accept);
  const tasks = members.map((member) => {
    const args = member === primary && adopt !== undefined ? [...REBUILD, `--adopt=${adopt}`] : REBUILD;
    return { member, step: "rebuild", args } as const;
  });
  const runs = await runOnVolumes(cluster, stopped, tasks);
  printRuns(name, runs);
  const failed = runs.filter((run) => !isRebuilt(run));
  if (failed.length === 0) return runs;
  const needsReview = failed.some((run) => run.member === primary && hasJournalDamage(run));
  const reviewed = needsReview ? await onJournal("review", "repair") : [];
  // When the user runs the command again, a step whose pod still exists is not repeated, and its old result is used. So delete
  // the pods of the steps that must run again.
  await deletePods(cluster, [...accepted, ...failed, ...reviewed].map(podName));
  throw new UserError(failed.map((run) => failureOf(run, stopped.archive, members)).join("\n"));
}

function failureOf(run: Run, archive: KubeObject, members: readonly string[]): string {
  const failure = `${claimName(run.member)} was not rebuilt`;
  if (!hasJournalDamage(run)) return `${failure}: see its messages above.`;
  const damage = `${failure}, because its journal is damaged.`;
  if (run.member !== primaryPod(archive)) return `${damage} After --cancel, the replica repairs it from the primary.`;
  if (members.length === 1) return damage;
  const { name } = archive.metadata;
  return `${damage} The stopped replicas may have the intact lines. Before you accept the damage, cancel and run kubectl archive journal ${name} repair, or promote a replica if the primary does not start.`;
}

/**
 * Prints the output of each run, with the volume's name before each line. Where the output recommends an `archive-node`
 * command, the matching `kubectl archive` command is shown instead.
 */
function printRuns(name: string, runs: readonly Run[]): void {
  for (const { member, output } of runs) {
    const text = withoutJournalRepair(output)
      .replaceAll("archive-node journal accept", `kubectl archive rebuild ${name} --accept`)
      .replaceAll("archive-node rebuild --data DIR", `kubectl archive rebuild ${name}`);
    print(text.replaceAll(/^(archive-node: )?/gm, `${claimName(member)}: `));
  }
}

/**
 * Waits until the restarted archive's pods are ready. Then replaces the pod and volume of each cache replica, one at a time,
 * because those volumes still have the old indexes.
 */
async function finish(cluster: Cluster, archive: KubeObject, hasAllFiles: boolean): Promise<void> {
  const { name } = archive.metadata;
  print("The indexes are rebuilt. From here on, an interruption does not keep the archive stopped.");
  const caches = (await podsOf(cluster, name, `${name}-reader`)).map(({ metadata }) => metadata.name);
  for (const pod of caches)
    print(`${pod} keeps its indexes until it is replaced: kubectl delete ${cacheObjects(pod).join(" ")}`);
  const hold = holdOf(archive);
  if (hold !== undefined) return print(hold);
  await waitUntilServing(cluster, name);
  // If files are missing, the cache replicas are not replaced, because a cache may have the last copy.
  for (const pod of hasAllFiles ? caches : []) {
    await replaceCache(cluster, pod);
    print(`${pod} is replaced.`);
  }
  print(`${name} is serving again.`);
}

/**
 * A message for an archive that stays stopped after the rebuild, because a user has suspended it or set `spec.replicas` to 0.
 * `undefined` if the archive will start.
 */
function holdOf(archive: KubeObject): string | undefined {
  const { name } = archive.metadata;
  if (isSuspendedByUser(archive)) return `${name} was suspended before. It starts when you set spec.suspend to false.`;
  return archive.spec?.["replicas"] === 0 ? `${name} stays hibernated until you raise spec.replicas.` : undefined;
}

async function cancel(cluster: Cluster, archive: KubeObject): Promise<number> {
  const { name, annotations } = archive.metadata;
  await deleteVolumePods(cluster, name);
  if (annotations?.[ANNOTATIONS.rebuild] === undefined) {
    print(holdOf(archive) ?? `${name} is not stopped for a rebuild.`);
    return 0;
  }
  await resumeArchive(cluster, archive);
  print(`The rebuild is cancelled. ${holdOf(archive) ?? `${name} starts with the indexes that it has.`}`);
  return 0;
}
