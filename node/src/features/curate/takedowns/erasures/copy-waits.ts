/**
 * The erasure of a page replaces a file, the original, by a copy without the page. This module tells which read replicas and
 * holders, and whether the backup, still lack that copy. One that cannot be asked counts as lacking it.
 */

import type { ArchiveServices } from "../../../../archive/archive.ts";
import type { CopyQuery } from "../../../../archive/erasure/file-steps.ts";
import type { TextRemoval } from "../../../../archive/replica/primary.ts";
import { isNameUnknown, type ReplicaSource } from "../../../../archive/replica/primary-recovery.ts";
import type { BackupSource } from "../../../../archive/trash-and-expiry/backup-source.ts";
import type { BackupsOnDemand } from "../../../../buckets/backup/backups.ts";
import { type CopyMapService, listersOf } from "../../../../federation/copy-map/copy-map-service.ts";
import type { Holders } from "../../../../federation/mirrors/owner/holders.ts";
import type { ErasureObstacle } from "../../../../model/takedowns/page-erasure.ts";
import { anySignal } from "../../../../platform/lifecycle/any-signal.ts";

type Replica = ReplicaSource & TextRemoval;

interface WaitParts {
  readonly services: Pick<ArchiveServices, "withdrawnPages" | "collectionList">;
  /** Opens connections to the possible read replicas of this archive. Some of the addresses may belong to no existing pod. */
  readonly replicas: () => readonly Replica[];
  /** Whether there must be a replica at this address. */
  readonly isExpected: (url: string) => boolean;
  /** Absent if no backup is configured. */
  readonly backups: Pick<BackupsOnDemand, "begin" | "progress"> | undefined;
  readonly backupSource: Pick<BackupSource, "find">;
  readonly holders: Pick<Holders, "known">;
  readonly copyMap: Pick<CopyMapService, "map" | "file">;
  readonly isDivided: (collection: string) => boolean;
}

/** What this process remembers while it waits for one rewritten file to reach the holders and the backup. */
interface Wait {
  readonly sinceMs: number;
  hasStartedBackup?: boolean;
  /**
   * The cached answer to whether the backup bucket has the rewritten file (`has`), and how many backups had ended when it was
   * asked (`ended`). The bucket is asked again only after another backup has ended.
   */
  inBackup?: { readonly ended: number; readonly has: boolean };
}

const REPLICA_MS = 10_000;
/**
 * How long an erasure must have waited before it believes the copy map that a holder lacks the original file, and so need not
 * be waited for. Holders need this time to announce a file that they have just copied.
 */
const LISTED_MS = 10_000;

export class CopyWaits {
  readonly #parts: WaitParts;
  /** The state of the wait for each rewritten file, by the file's `sequence` (its unique number in the catalog). */
  readonly #waits = new Map<number, Wait>();

  constructor(parts: WaitParts) {
    this.#parts = parts;
  }

  readonly lacking = async (query: CopyQuery, signal: AbortSignal): Promise<readonly ErasureObstacle[]> => {
    const wait = this.#waits.get(query.copy.sequence) ?? { sinceMs: performance.now() };
    this.#waits.set(query.copy.sequence, wait);
    const holders = query.skipsHolders ? [] : await this.#lackingHolders(query, wait, signal);
    const lacking: ErasureObstacle[] = holders.map((subject) => ({ kind: "holder", subject }));
    if (!(await this.#isBackedUp(query, wait, signal))) lacking.push({ kind: "backup" });
    if (lacking.length > 0) return lacking;
    return this.#lackingReplicas((replica, within) => serves(replica, query.copy.hash, within), signal);
  };

  /** One at a time, because a replica may refuse searches during its rewrite. */
  readonly textAtReplicas = (journalBytes: number, signal: AbortSignal): Promise<readonly ErasureObstacle[]> =>
    this.#lackingReplicas((replica, within) => replica.removeText(journalBytes, within), signal, true);

  async #isBackedUp({ copy, startsBackup }: CopyQuery, wait: Wait, signal: AbortSignal): Promise<boolean> {
    const { backups, backupSource } = this.#parts;
    if (backups === undefined) return true;
    const { collection, hash, receivedAt } = copy;
    const { ended, last, running } = backups.progress();
    if (running !== undefined) return false;
    // Finding the rewritten file in the bucket is not enough: it may be left from a backup that failed before it wrote its
    // journal. So the last backup must also have succeeded, and after the file was stored here.
    const isAfter = last.result === "Succeeded" && Date.parse(last.lastSuccess ?? "") >= Date.parse(receivedAt);
    if (isAfter && wait.inBackup?.ended !== ended) {
      const found = await backupSource.find({ collections: [collection], hashes: [hash] }, signal);
      wait.inBackup = { ended, has: found.get(collection)?.files.some((file) => file.hash === hash) === true };
    }
    if (isAfter && wait.inBackup?.has) return last.problem === undefined;
    if (startsBackup && !wait.hasStartedBackup) backups.begin([]);
    wait.hasStartedBackup ||= startsBackup;
    return false;
  }

  /**
   * The names of the holders for which an erasure must wait: they have the original file, or may have it, and are allowed to
   * get its rewritten copy, but do not have that copy yet.
   */
  async #lackingHolders({ original, copy }: CopyQuery, wait: Wait, signal: AbortSignal): Promise<readonly string[]> {
    const { services, holders, copyMap, isDivided } = this.#parts;
    const { collection, hash } = copy;
    const isPrivate = services.collectionList.all().find(({ name }) => name === collection)?.access === "Private";
    const isOpen =
      !isPrivate && (await services.withdrawnPages.withHiddenCaptures(collection, [hash], signal)).size === 0;
    const eligible = holders
      .known(collection)
      .filter(({ role }) => role === "custodian" || (role === "holder" && isOpen));
    if (eligible.length === 0) return [];

    const withCopy = listersOf(await copyMap.file(collection, hash, signal));
    const withOriginal = listersOf(await copyMap.file(collection, original.hash, signal));
    const map = await copyMap.map(collection, signal);
    const isKnown =
      map !== undefined && map.summary.state !== "Unknown" && performance.now() - wait.sinceMs > LISTED_MS;
    // If a group divides the collection among its members, a file's hash decides who keeps it. The rewritten copy has a new
    // hash, and so may go to other holders than the original. It is enough that as many holders have the copy as have the
    // original.
    if (isKnown && isDivided(collection) && withCopy.length >= withOriginal.length) return [];
    const isUnread = (id: string) =>
      !isKnown || map.holders.some((one) => one.nodeId === id && one.state === "reading");
    return eligible
      .filter(({ nodeId }) => !withCopy.includes(nodeId) && (withOriginal.includes(nodeId) || isUnread(nodeId)))
      .map(({ name }) => name);
  }

  /** @param isInTurns - ends at the first that is still at work, or too busy to say so */
  async #lackingReplicas(
    isDone: (replica: Replica, signal: AbortSignal) => Promise<boolean>,
    signal: AbortSignal,
    isInTurns = false,
  ): Promise<readonly ErasureObstacle[]> {
    const { replicas, isExpected } = this.#parts;
    const lacking: ErasureObstacle[] = [];
    await using opened = new AsyncDisposableStack();
    for (const replica of replicas().map((one) => opened.adopt(one, one.close))) {
      const within = anySignal([signal, AbortSignal.timeout(REPLICA_MS)]);
      // A host name that does not resolve has no pod. The volume of an expected replica outlasts its pod.
      const isAbsent = (error: unknown) => (isNameUnknown(error) && !isExpected(replica.url)) || "unreachable";
      const result = await isDone(replica, within).catch(isAbsent);
      if (result !== true) lacking.push({ kind: "replica", subject: replica.url });
      if (isInTurns && (result === false || within.aborted)) break;
    }
    return lacking;
  }
}

/** Whether a replica serves the file. The first bytes are enough, because a replica verifies a file when it stores it. */
async function serves(replica: ReplicaSource, hash: string, signal: AbortSignal): Promise<boolean> {
  const body = await replica.file(hash, signal);
  if (body === undefined || "places" in body) return false;
  for await (const _first of body) return true;
  return false;
}
