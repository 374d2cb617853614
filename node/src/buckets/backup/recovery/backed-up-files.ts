/** Finds withdrawn files in the backups, and copies them back through the upload path. */
import { READ_ONLY } from "../../../archive/bucket/access.ts";
import type { Bucket, StoredObject } from "../../../archive/bucket/bucket.ts";
import { copyConcurrently } from "../../../archive/bucket/copy-concurrently.ts";
import { openBucketOfSecret } from "../../../archive/bucket/open-bucket.ts";
import type { Added } from "../../../archive/history/file-state.ts";
import { standingAmong, subjectKey } from "../../../archive/history/merge.ts";
import { decisionFor, type Removal, removalsFor } from "../../../archive/history/merge-difference.ts";
import { type Outcomes, outcomesOf } from "../../../archive/history/merge-outcome.ts";
import { standingValues } from "../../../archive/history/merge-values.ts";
import { IngestError } from "../../../archive/ingest/errors.ts";
import type { BackedUp, BackupCopy, BackupSource } from "../../../archive/trash-and-expiry/backup-source.ts";
import { WITHDRAWN_PAGE } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { fileKey, filesFolder } from "../bucket-layout.ts";
import { restoreSettings } from "../restore-restrictions.ts";
import { type BackedUpHistory, readBackedUpHistory, type SourceParts } from "./backed-up-history.ts";
import { lastRules, selectFiles, valuesBeforeErasure, wasMirror } from "./erased-collection.ts";

/** For more files, listing the bucket usually takes fewer requests. */
const MAX_LOOKUPS = 200;

interface Survey extends BackedUpHistory {
  readonly outcomes: Outcomes;
  readonly removals: readonly Removal[];
  readonly objects: ReadonlyMap<string, StoredObject>;
  /** A backup has a takedown that the archive lacks, in any collection. */
  readonly hasLostTakedowns: boolean;
}

export async function findBackedUp(
  parts: SourceParts,
  wanted: Parameters<BackupSource["find"]>[0],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, BackedUp>> {
  const { collectionList } = parts.services;
  await using bucket = await openBucketOfSecret(parts.from, READ_ONLY);
  const history = await readBackedUpHistory(parts, bucket, wanted, signal);
  const { live, merged, edits, archives } = history;
  if (archives.length === 0) return new Map();
  const isMirror = (name: string) => collectionList.isErased(name) && wasMirror(edits.get(name) ?? []);
  const names = new Set(wanted.collections.filter((name) => !isMirror(name)));
  const named = wanted.hashes && new Set(wanted.hashes);
  const isWithdrawn = (file: Added) => ![undefined, "freed", "replaced"].includes(live.stateOf(file).cause);
  const isWanted = (file: Added) =>
    named?.has(file.hash) ?? (collectionList.isErased(file.collection) || isWithdrawn(file));
  const files = arrivalsIn(history).filter((file) => names.has(file.collection) && isWanted(file));
  const outcomes = outcomesOf(merged);
  const removals = history.otherEdits.length === 0 ? [] : removalsFor(live, outcomes);
  const objects = await objectsOf(bucket, archives, files, signal);
  const own = live.history().events;
  const hasLostTakedowns = [...outcomes].some(
    ([key, { decision }]) =>
      decision.cause === "takedown" &&
      standingAmong(own.get(key)).length === 0 &&
      standingAmong(merged.events.get(key)).length > 0,
  );
  const survey = { ...history, outcomes, removals, objects, hasLostTakedowns };
  const byCollection = Map.groupBy(files, ({ collection }) => collection);
  return new Map(Array.from(names, (name) => [name, backedUp(parts, survey, name, byCollection.get(name) ?? [])]));
}

/** The last one of each file, with its name, size and origin. */
function arrivalsIn({ merged }: BackedUpHistory): readonly Added[] {
  return [...merged.events.values()].flatMap((known) =>
    known.flatMap(({ event }) => (event.type === "added" ? event : [])).slice(-1),
  );
}

function backedUp(parts: SourceParts, survey: Survey, collection: string, arrivals: readonly Added[]): BackedUp {
  const { collectionList } = parts.services;
  const { live, objects, restoredAt = "" } = survey;
  const names = new Map(arrivals.map(({ hash, filename }) => [hash, filename]));
  const isBackedUp = (hash: string) => objects.has(hash);
  const isErased = collectionList.isErased(collection);
  const { hashes, ...rest } = isErased
    ? selectFiles(survey, collection, [...names.keys()], isBackedUp)
    : { hashes: [...names.keys()].filter(isBackedUp), missing: [], withdrawn: [], shorter: new Map<string, string>() };
  const edits = survey.edits.get(collection) ?? [];
  const others = survey.otherEdits.map((all) => all.get(collection) ?? []);
  const { own, unseen } = lastRules(collection, edits, others);
  const wasRestored = restoredAt >= collectionList.absentSince(collection);
  const hasUnknownFiles = hashes.some(
    (hash) => !live.eventsOf({ collection, hash }).some(({ type }) => type === "added"),
  );
  return {
    ...rest,
    files: hashes.map((hash) => {
      const { at, isDateUnknown } = live.stateOf({ collection, hash }).withdrawal ?? {};
      return { hash, filename: names.get(hash), withdrawnAt: isDateUnknown ? undefined : at };
    }),
    rules: [...own, ...unseen],
    isInDoubt: wasRestored || hasUnknownFiles || unseen.length > 0 || survey.hasLostTakedowns,
    values: isErased ? valuesBeforeErasure([...others, edits]).map(({ editedAt: _before, ...edit }) => edit) : [],
    applyTakedowns: () => applyTakedowns(parts, survey, collection, rest.withdrawn),
  };
}

async function applyTakedowns(
  { config, services }: SourceParts,
  { merged, otherEdits, removals }: Survey,
  collection: string,
  withdrawn: readonly string[],
): Promise<void> {
  if (otherEdits.length === 0) return;
  const pages = otherEdits
    .flatMap((all) => all.get(collection) ?? [])
    .filter(({ kind, value }) => kind === WITHDRAWN_PAGE && value !== null);
  const target = { journal: dataFiles(config.dataDir).journal, services };
  await restoreSettings(target, { restored: [], later: standingValues(merged, pages), isOwn: true });
  const keys = new Set(withdrawn.map((hash) => subjectKey({ collection, hash })));
  // Does not wait for the indexer: no search includes a deleted collection.
  for (const removal of removals.filter((one) => keys.has(subjectKey(one))))
    await services.withdrawals.withdraw(collection, removal.hash, AbortSignal.abort(), decisionFor(removal));
}

async function objectsOf(
  bucket: Bucket,
  archives: readonly string[],
  files: readonly Added[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, StoredObject>> {
  const lacking = new Set(files.map(({ hash }) => hash));
  const objects = new Map<string, StoredObject>();
  const note = (hash: string, object: StoredObject | undefined): void => {
    if (object !== undefined && lacking.delete(hash)) objects.set(hash, object);
  };
  for (const archive of archives) {
    const folder = filesFolder(archive);
    if (lacking.size <= MAX_LOOKUPS)
      await copyConcurrently([...lacking], async (hash) =>
        note(hash, await bucket.find(fileKey(archive, hash), signal)),
      );
    else for await (const object of bucket.list(folder, signal)) note(object.key.slice(folder.length), object);
  }
  return objects;
}

export async function copyBackedUp(
  parts: SourceParts,
  { collection, hashes, isWanted }: BackupCopy,
  signal: AbortSignal,
): ReturnType<BackupSource["copy"]> {
  await using bucket = await openBucketOfSecret(parts.from, READ_ONLY);
  const history = await readBackedUpHistory(parts, bucket, { collections: [], hashes }, signal);
  const failed = new Map<string, "missing" | "damaged">(hashes.map((hash) => [hash, "missing"]));
  const files = arrivalsIn(history).filter((file) => file.collection === collection && failed.has(file.hash));
  const objects = await objectsOf(bucket, history.archives, files, signal);
  await copyConcurrently(files, async (file) => {
    const object = objects.get(file.hash);
    if (object === undefined || !isWanted()) return;
    if (await copyFile(parts, file, () => bucket.read(object, signal), signal)) failed.delete(file.hash);
    else failed.set(file.hash, "damaged");
  });
  return failed;
}

/** @returns false if it is damaged */
async function copyFile(
  { services }: SourceParts,
  { collection, hash, filename, size, origin }: Added,
  open: () => ReturnType<Bucket["read"]>,
  signal: AbortSignal,
): Promise<boolean> {
  // A holder may have been faster.
  if ((await services.history.state({ collection, hash }, signal)).isHeld) return true;
  const body = open();
  try {
    const file = { collection, filename, sizeBytes: size, sha256: hash, origin };
    await services.uploads.upload(body, { ...file, again: false, evenIfFreed: true, isExempt: true }, signal);
    return true;
  } catch (error) {
    if (!(error instanceof IngestError)) throw error;
    signal.throwIfAborted();
    return error.code === "WITHDRAWN";
  } finally {
    body.destroy();
  }
}
