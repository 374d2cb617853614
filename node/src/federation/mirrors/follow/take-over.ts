/**
 * Turns a local collection, or the mirror of another owner, into a mirror. Its files stay. Those that the owner has not
 * signed must not appear as the owner's, so they move to a new local collection with the previous rules.
 */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { NewEdit } from "../../../archive/edits/edits.ts";
import { hasPartedOwner, isMirror, type MirrorState } from "../../../archive/lifecycle/stored-mirror.ts";
import { CLOSED_RULES, rulesOf } from "../../../contract/collections/collection-rules.ts";
import type { CollectionRef } from "../../../protocol/collection-record.ts";
import type { CollectionRecords } from "../records/interfaces.ts";
import { freeName } from "./binding.ts";
import { MirrorError } from "./errors.ts";
import { type FileParts, filesOf, WITHOUT_WAITING } from "./stored-files.ts";

export interface TakeOverParts extends FileParts {
  readonly services: Pick<
    ArchiveServices,
    | "blobs"
    | "intake"
    | "edits"
    | "erasureStore"
    | "history"
    | "settings"
    | "mirrorStates"
    | "collectionList"
    | "pageFiles"
    | "policyCopies"
    | "withdrawnPages"
    | "tags"
  >;
  readonly records: Pick<CollectionRecords, "signedFiles" | "withdrawnFiles" | "remove">;
}

/**
 * Makes the collection read-only and closes it. The restrictions that it had are lifted only with consent.
 *
 * @throws {MirrorError} `FILES_NOT_OWNERS`
 */
export async function beginTakeOver(
  parts: TakeOverParts,
  name: string,
  ref: CollectionRef,
  signal: AbortSignal,
): Promise<void> {
  const { settings, mirrorStates } = parts.services;
  if (mirrorStates.all.get(name)?.rules !== undefined) return changeOwner(parts, name, ref, signal);
  const local = settings.get("collections", name);
  const takingOver = rulesOf(local?.value ?? CLOSED_RULES);
  // The restrictions of the file and the operator apply for as long as they declare the collection.
  const isDeclared = local !== undefined && local.owner !== "user";
  const { networks: _networks, ...rules } = takingOver;
  await mirrorStates.save(name, {
    ...ref,
    transition: { type: "taking-over", rules: takingOver },
    ...(!isDeclared && { rules }),
  });
}

/**
 * Binds a mirror to another owner, whose record is stored.
 *
 * @param others - gives edits that are stored in the same write
 * @throws {MirrorError} `FILES_NOT_OWNERS`
 */
export async function changeOwner(
  parts: TakeOverParts,
  name: string,
  ref: CollectionRef,
  signal: AbortSignal,
  others: () => readonly NewEdit[] = () => [],
): Promise<void> {
  const { mirrorStates } = parts.services;
  // In a local collection, the files of another owner would be open to this archive's users.
  const first = await unsignedFiles(parts, name, ref, signal).next();
  const former = mirrorStates.all.get(name);
  if (first.done !== true || former === undefined || former.transition?.type === "taking-over")
    throw new MirrorError("FILES_NOT_OWNERS", { name });
  // A mirror whose owner has parted stays closed until the ties to the new owner are known.
  const { movedTo: _movedTo, feedHead: _feedHead, ownerTie: _ownerTie, adopter, ...kept } = former;
  const tie = hasPartedOwner(former) && ({ ownerTie: "unchecked" } as const);
  await mirrorStates.save(
    name,
    { ...kept, ...ref, ...tie, ...(adopter && { needsReview: true }), version: 0 },
    ...others(),
  );
  await parts.records.remove({ owner: former.owner, collection: former.collection });
}

/** Call it after the owner's withdrawals have been applied. It continues where it was interrupted. */
export async function moveOwnFiles(parts: TakeOverParts, name: string, signal: AbortSignal): Promise<void> {
  const { mirrorStates, intake, tags } = parts.services;
  const state = mirrorStates.all.get(name);
  if (!isMirror(state) || state.transition === undefined) return;
  await bringBackWithheld(parts, name, state, signal);
  let target: string | undefined;
  for await (const file of unsignedFiles(parts, name, state, signal)) {
    target ??= await createOwnCollection(parts, name, state);
    const ofFile = tags.of(name, { file });
    if (ofFile.length > 0) await tags.set(target, { file }, ofFile, "");
    if (await intake.addStored({ hash: file, from: name, to: target }))
      await parts.withdraw(name, file, WITHOUT_WAITING, { cause: "moved" });
  }
}

/** The copies of a policy that the owner has withheld are in the trash. From now on, its record decides about them. */
async function bringBackWithheld(
  { services: { history }, records }: TakeOverParts,
  name: string,
  { owner, collection }: CollectionRef,
  signal: AbortSignal,
): Promise<void> {
  for await (const page of history.keptFiles(name, "trash", signal)) {
    const signed = await records.signedFiles(
      { owner, collection },
      page.map(({ hash }) => hash),
      signal,
    );
    for (const file of (await history.states(name, [...signed], signal)).values())
      if (file.withdrawal?.by === "owner") await history.bringBack(file, "trash");
  }
}

async function createOwnCollection({ services }: TakeOverParts, name: string, state: MirrorState): Promise<string> {
  const { settings, mirrorStates, collectionList, withdrawnPages, policyCopies } = services;
  const target = state.ownFilesIn ?? freeName(`${name}-own`, (one) => isNameUsed(services, one));
  await mirrorStates.save(name, { ...state, ownFilesIn: target });
  await Promise.all(withdrawnPages.of(name).map((page) => withdrawnPages.withdraw(target, page, page.author)));
  for (const { collection: _name, source, remote = name, ...terms } of policyCopies.sources.in(name))
    await policyCopies.sources.update({ collection: target, source }, (known) => known ?? { ...terms, remote });
  if (settings.get("collections", target) === undefined) {
    await collectionList.describe(target, collectionList.descriptionOf(name), "");
    const { rules = CLOSED_RULES } = state.transition?.type === "taking-over" ? state.transition : state;
    await collectionList.save(target, rules, "");
  }
  return target;
}

export function isNameUsed(
  { settings, collectionList }: Pick<ArchiveServices, "settings" | "collectionList">,
  name: string,
): boolean {
  const entry = settings.get("collections", name) ?? settings.get("mirrors", name);
  return entry !== undefined || collectionList.isReserved(name);
}

async function* unsignedFiles(
  { services, records }: TakeOverParts,
  name: string,
  { owner, collection }: CollectionRef,
  signal: AbortSignal,
): AsyncGenerator<string, void> {
  const ref = { owner, collection };
  for await (const page of filesOf(services, name, signal)) {
    const hashes = page.map(({ hash }) => hash);
    const signed = await records.signedFiles(ref, hashes, signal);
    const withdrawn = await records.withdrawnFiles(ref, hashes, signal);
    yield* hashes.filter((hash) => !signed.has(hash) && !withdrawn.has(hash));
  }
}
