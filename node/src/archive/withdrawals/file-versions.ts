/**
 * A file that has grown has all captures of its shorter versions. A request to withdraw one version therefore covers the
 * shorter ones, and is refused while there is a longer one, whose further captures nobody has asked to remove. A takedown
 * from another history of the archive cannot be refused, so it moves all other versions into the trash.
 *
 * Files whose bytes disprove it are no versions. Where the bytes cannot be compared, the restriction applies.
 */

import type { Logger } from "../../platform/observability/logging.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import { isMirror, type MirrorStates } from "../collections/mirror-states.ts";
import { changeEdit } from "../edits/audit-log.ts";
import type { EditService } from "../edits/edits.ts";
import { type Decision, type FileHistory, shelfOf } from "../history/file-history.ts";
import { reviewEdit } from "../history/review-mark.ts";
import { IngestError } from "../ingest/errors.ts";
import type { IngestService } from "../ingest/ingest-service.ts";
import type { Version, WithdrawOptions } from "../services/withdrawal-service.ts";
import type { BeginsWith } from "./file-prefixes.ts";
import { type FileName, knownVersions } from "./known-versions.ts";
import { longerVersions, type Replacements, shorterVersionsIn } from "./replacements.ts";

export interface VersionParts {
  readonly index: Pick<CaptureIndex, "read">;
  readonly ingest: Pick<IngestService, "withdrawnFiles" | "lockVersion">;
  readonly edits: Pick<EditService, "get" | "list" | "write">;
  readonly mirrorStates: Pick<MirrorStates, "all">;
  readonly history: FileHistory;
  readonly beginsWith: BeginsWith;
  readonly logger: Pick<Logger, "warn">;
}

/** A freed copy is shown. `undefined` if the file is gone for good, or unknown. */
export type VersionState = "shown" | "trashed" | undefined;

export interface FileVersions {
  readonly collection: string;
  /** Also those that have ended. */
  readonly replacements: () => Promise<Replacements>;
  readonly beginsWith: BeginsWith;
  readonly stateOf: (hash: string) => Promise<VersionState>;
}

/** The files of a mirror have no versions here, because its owner decides about each. */
export function versionsIn(parts: VersionParts, collection: string): FileVersions {
  const { history, mirrorStates } = parts;
  return {
    collection,
    beginsWith: parts.beginsWith,
    replacements: async () =>
      isMirror(mirrorStates.all.get(collection)) ? new Map() : knownVersions(parts, collection),
    stateOf: async (hash) => {
      const { isShown, kept } = await history.state({ collection, hash });
      return isShown ? "shown" : kept.trash && "trashed";
    },
  };
}

/** See `WithdrawalService`. */
export async function heldVersions(versions: FileVersions, hashes: readonly string[]): Promise<readonly string[]> {
  const replacements = await versions.replacements();
  const held: string[] = [];
  for (const one of new Set([...longerVersions(replacements, hashes), ...shorterVersionsIn(replacements)(hashes)]))
    if ((await versions.stateOf(one)) !== undefined) held.push(one);
  return held;
}

/** See `WithdrawalService`. */
export async function versionsOf(versions: FileVersions, file: string): Promise<readonly Version[]> {
  const longer = new Set(longerVersions(await versions.replacements(), file));
  const found: Version[] = [];
  for (const hash of await heldVersions(versions, [file])) {
    const begins = await (longer.has(hash) ? versions.beginsWith(hash, file) : versions.beginsWith(file, hash));
    if (begins !== false) found.push({ hash, isProven: begins === true });
  }
  return found;
}

/** @throws {IngestError} `REPLACED` if the captures would stay in a longer version */
export async function checkLongest(versions: FileVersions, hash: string, isForGood: boolean): Promise<void> {
  const chain = new Set([hash]);
  let replacements: Replacements | undefined;
  let longer: string | undefined;
  for (const one of chain) {
    const state = one === hash ? undefined : await versions.stateOf(one);
    const stays = state === "shown" || (state === "trashed" && isForGood);
    if (stays && (await versions.beginsWith(one, hash)) !== false) longer = one;
    // Read after the state, because a source may replace the last version meanwhile.
    if (replacements?.get(one) === undefined) replacements = await versions.replacements();
    chain.add(replacements.get(one) ?? one);
  }
  if (longer !== undefined) throw new IngestError("REPLACED", { collection: versions.collection, hash, longer });
}

/**
 * The shorter versions that go with a file. One that was added after the file had gone stays.
 *
 * @param state - of the file
 */
export async function shorterVersions(versions: FileVersions, hash: string, state: VersionState): Promise<string[]> {
  if (state === undefined) return [];
  const shorter: string[] = [];
  for (const one of shorterVersionsIn(await versions.replacements())(hash)) {
    const own = await versions.stateOf(one);
    if ((own === "trashed" || own === state) && (await versions.beginsWith(hash, one)) !== false) shorter.push(one);
  }
  return shorter;
}

/**
 * The other versions go first, so that a retry completes an interrupted call. Only proven ones that this archive has
 * replaced are erased. Any other goes into the trash: it may be an upload, have more captures, or be named by a forged record.
 *
 * @throws {IngestError} `REPLACED`; for a returned takedown only if a source has replaced a version just now
 */
export async function withdrawVersions(
  parts: VersionParts,
  file: FileName,
  options: WithdrawOptions,
): ReturnType<FileHistory["withdraw"]> {
  const { collection, hash } = file;
  const versions = versionsIn(parts, collection);
  const isReturned = options.withVersions === "returned";
  const isForGood = !isReturned && shelfOf(options) === undefined;
  const cause = options.cause === "trashed" ? "trashed" : "quarantined";
  const intoTrash = { cause, keepIn: "trash", keptAt: isReturned ? undefined : options.keptAt } as const;
  if (isReturned) await trashLonger(parts, file, intoTrash);
  using _turn = await parts.ingest.lockVersion(file);
  await checkLongest(versions, hash, isForGood);
  const state = await stateBefore(parts, file, options);
  await withdrawShorter(parts, file, state, {
    proven: isForGood ? { cause: options.cause } : intoTrash,
    other: intoTrash,
  });
  if (state !== undefined) await keepOutShorter(parts, file, await versions.replacements());
  // A mark can be left from a backup, or from an upload of a file that was in the trash.
  if (!isReturned && (await parts.history.state(file)).isHeld) await parts.history.endReview(file);
  return await parts.history.withdraw(file, options);
}

type Reach = Pick<Decision, "evenIfUnknown">;

/** The versions that a requested withdrawal would take with the file. */
export async function goingWith(parts: VersionParts, file: FileName, options: Reach): Promise<string[]> {
  return shorterVersions(versionsIn(parts, file.collection), file.hash, await stateBefore(parts, file, options));
}

async function stateBefore(parts: VersionParts, file: FileName, options: Reach): Promise<VersionState> {
  return options.evenIfUnknown === true ? "shown" : versionsIn(parts, file.collection).stateOf(file.hash);
}

async function withdrawShorter(
  parts: VersionParts,
  file: FileName,
  state: VersionState,
  decisions: { readonly proven: Decision; readonly other: Decision },
): Promise<void> {
  const { collection, hash } = file;
  const versions = versionsIn(parts, collection);
  const replaced = new Set(shorterVersionsIn(await parts.ingest.withdrawnFiles.everReplacedIn(collection))(hash));
  for (const shorter of await shorterVersions(versions, hash, state)) {
    const isErasable = replaced.has(shorter) && (await parts.beginsWith(hash, shorter));
    await withdrawWith(parts, file, shorter, isErasable ? decisions.proven : decisions.other);
  }
}

async function trashLonger(parts: VersionParts, file: FileName, decision: Decision): Promise<void> {
  const versions = versionsIn(parts, file.collection);
  for (const hash of longerVersions(await versions.replacements(), file.hash)) {
    using _turn = await parts.ingest.lockVersion({ ...file, hash });
    if ((await versions.stateOf(hash)) !== undefined && (await parts.beginsWith(hash, file.hash)) !== false)
      await withdrawWith(parts, file, hash, decision);
  }
}

/** Nobody has named this version, so the audit log says why it is gone. */
async function withdrawWith(
  { index, edits, history, logger, beginsWith }: VersionParts,
  { collection, hash: withdrawn }: FileName,
  hash: string,
  decision: Decision,
): Promise<void> {
  const { filename = hash } = (await index.read("blob", { collection, hash })) ?? {};
  const staysInTrash = decision.keepIn !== undefined && !(await history.state({ collection, hash })).isShown;
  if (!staysInTrash && (await beginsWith(withdrawn, hash)) !== true)
    await edits.write(reviewEdit({ collection, hash }));
  await history.withdraw({ collection, hash }, decision);
  if (staysInTrash) return;
  const action = decision.keepIn === undefined ? "withdraw" : "trash";
  logger.warn({ collection, hash, withdrawn, action }, "removed a file that has captures of a withdrawn one");
  const subject = `${filename}: it has captures of the withdrawn file ${withdrawn}`;
  await edits.write(changeEdit({ at: new Date().toISOString(), author: "", action, collection, subject }));
}

/** See `WithdrawalService`. The withdrawal comes last, so that a retry completes an interrupted call. */
export async function keepInTrash(
  { edits, history, mirrorStates }: VersionParts,
  file: FileName,
  store: (collection: string) => Promise<unknown>,
): Promise<void> {
  const { collection, hash } = file;
  const { hasBytes, cause = "trashed" } = await history.state(file);
  if (hasBytes || cause !== "trashed" || isMirror(mirrorStates.all.get(collection))) return;
  await history.keepNew(file, "trash", store);
  const subject = `${hash}: a former primary added it, but it conflicts with a withdrawal or deletion`;
  await edits.write(
    reviewEdit(file),
    changeEdit({ at: new Date().toISOString(), author: "", action: "trash", collection, subject }),
  );
  await history.withdraw(file, { cause: "quarantined", evenIfUnknown: true, unlessHeld: true });
}

/** A mirror or a backup could still bring a shorter version that a rebuilt collection has never had. */
async function keepOutShorter(
  { index, history }: VersionParts,
  { collection, hash: longest }: FileName,
  replacements: Replacements,
): Promise<void> {
  for (const hash of shorterVersionsIn(replacements)(longest)) {
    const options = {
      cause: "replaced",
      successor: replacements.get(hash),
      evenIfUnknown: true,
      unlessHeld: true,
    } as const;
    if ((await index.read("withdrawn", { collection, hash })) === undefined)
      await history.withdraw({ collection, hash }, options);
  }
}
