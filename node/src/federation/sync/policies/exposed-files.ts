/**
 * Determines which files a collection must not copy without a person's decision: those that another one has taken down, or
 * shows less of. A peer can list a file in a collection of any name, so files are recognised by their hash.
 */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { lastMirrorRules } from "../../../archive/collections/last-mirror-rules.ts";
import { isMirror, rulesInForce } from "../../../archive/collections/mirror-states.ts";
import type { KnownFile } from "../../../archive/history/file-history.ts";
import { CLOSED_RULES, type CollectionRules } from "../../../contract/collections/collection-rules.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import type { MirrorSource } from "../mirrors/mirror-source.ts";
import { exposedBy, holdersPart, type Restrictions } from "./exposure.ts";

/** Returns those of the hashes that the collection would expose, each with a collection that restricts it. */
export type ExposedFiles = (
  collection: string,
  hashes: readonly string[],
  signal: AbortSignal,
) => Promise<ReadonlyMap<string, string>>;

export type ExposureSources = Pick<
  ArchiveServices,
  "collectionList" | "hiddenCollections" | "edits" | "history" | "mirrorStates" | "settings" | "withdrawnPages"
>;

/** @param checked - gets each result for a mirror */
export function createExposedFiles(archive: ExposureSources, checked?: MirrorSource["noteChecked"]): ExposedFiles {
  return async (name, hashes, signal) => {
    const known = await archive.history.everywhere(hashes, signal);
    const exposed = await exposedAmong(archive, { name, isOpened: false }, known, signal);
    if (checked === undefined || !isMirror(archive.mirrorStates.all.get(name))) return exposed;
    const admitted = new Set(known.flatMap((one) => (one.collection === name && one.isShown ? one.hash : [])));
    const arriving = known.filter(({ hash }) => !exposed.has(hash) && !admitted.has(hash));
    await checked(name, hashes, exposed, [...(await exposedByOpening(archive, name, arriving, signal)).keys()]);
    return exposed;
  };
}

/** The same for a mirror whose owner lifts all of its restrictions. @param known - the states of the files everywhere */
export function exposedByOpening(
  archive: ExposureSources,
  name: string,
  known: readonly KnownFile[],
  signal: AbortSignal,
): ReturnType<ExposedFiles> {
  const elsewhere = known.filter(({ collection }) => collection !== name);
  return exposedAmong(archive, { name, isOpened: true }, elsewhere, signal);
}

interface Target {
  readonly name: string;
  /** Treats it as if the holder had accepted openings in advance. */
  readonly isOpened: boolean;
}

async function exposedAmong(
  archive: ExposureSources,
  target: Target,
  known: readonly KnownFile[],
  signal: AbortSignal,
): ReturnType<ExposedFiles> {
  const exposed = new Map<string, string>();
  const shown: KnownFile[][] = [];
  for (const [source, files] of Map.groupBy(known, (one) => one.collection)) {
    const hidden = await hiddenIn(archive, { ...target, source }, files, signal);
    for (const hash of hidden) exposed.set(hash, source);
    if (source === target.name || (await isInUse(archive, source)))
      shown.push(files.filter(({ hash, isShown }) => isShown && !hidden.has(hash)));
  }
  // A copy adds nothing to what some collection shows already.
  for (const { hash } of shown.flat()) exposed.delete(hash);
  return exposed;
}

/** The last rules of a deleted or undeclared collection can hold a file back, but they show nothing. */
async function isInUse({ settings, edits }: ExposureSources, name: string): Promise<boolean> {
  const entry = settings.get("collections", name)?.value;
  return entry !== undefined && (entry.mirror === undefined || (await lastMirrorRules(edits, name)) === undefined);
}

/** Those files of `source` of which the collection `name` would show more. */
async function hiddenIn(
  archive: ExposureSources,
  { source, name, isOpened }: Target & { readonly source: string },
  files: readonly KnownFile[],
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  // An owner may end its own takedowns, but not those that this archive made before the collection became a mirror.
  if (source === name)
    return new Set(files.flatMap((one) => (one.mayCopyElsewhere || one.withdrawal?.by === "owner" ? [] : one.hash)));
  const hashes = files.map(({ hash }) => hash);
  const target = archive.collectionList.allAsWritten().find((one) => one.name === name);
  const pages = target
    ? exposedBy(asTarget(archive, target, isOpened), await asSource(archive, source, target))
    : "rules";
  if (pages === "rules") return new Set(hashes);
  const hidden = new Set(await archive.withdrawnPages.mayHavePages(source, hashes, pages, signal));
  for (const file of files) if (!file.mayCopyElsewhere) hidden.add(file.hash);
  return hidden;
}

/** A collection that is closed for now will show its files later. */
function asTarget(archive: ExposureSources, entry: CollectionConfig, isOpened: boolean): Restrictions {
  const state = archive.mirrorStates.all.get(entry.name);
  const setting = archive.settings.get("mirrors", entry.name)?.value;
  const rules = isMirror(state) ? rulesInForce(state, setting) : entry;
  return { ...withoutRules(archive, entry.name, isOpened), rules: [rules] };
}

async function asSource(archive: ExposureSources, name: string, { mirror }: CollectionConfig): Promise<Restrictions> {
  const { edits, mirrorStates, settings } = archive;
  const [others, state] = [withoutRules(archive, name), mirrorStates.all.get(name)];
  const last = state === undefined || isMirror(state) ? await lastMirrorRules(edits, name) : undefined;
  if (last === undefined) return { ...others, rules: rulesOf(archive, name) };
  // A configuration file can declare the name of a deleted mirror.
  const declared = state === undefined ? settings.get("collections", name)?.value : undefined;
  const localRules = [(state ?? last).localRules ?? [], declared ?? []].flat();
  // A new mirror of the same collection gets the owner's present restrictions from its record.
  if (mirror?.collection === last.collection && edits.presentId(mirror.owner) === edits.presentId(last.owner))
    return holdersPart(others, localRules);
  return { ...others, isMirror: true, rules: [last.rules, ...localRules] };
}

function withoutRules(
  { mirrorStates, settings, withdrawnPages, edits }: ExposureSources,
  name: string,
  isOpened = false,
): Omit<Restrictions, "rules"> {
  const [state, pages] = [mirrorStates.all.get(name), withdrawnPages.of(name)];
  if (!isMirror(state)) return { pages, isMirror: false };
  const liftable = { owner: edits.presentId(state.owner), localRules: [state.localRules ?? []].flat() };
  const isLiftable = isOpened || settings.get("mirrors", name)?.value.consent?.opening === true;
  return { pages, isMirror: true, ...(isLiftable && { liftable }) };
}

/** The present rules, or else the last ones. */
function rulesOf(
  { settings, collectionList, hiddenCollections }: ExposureSources,
  name: string,
): readonly CollectionRules[] {
  const present = settings.get("collections", name)?.value;
  if (present !== undefined) return [present];
  const deleted = collectionList.isErased(name)
    ? (collectionList.beforeErasure(name).entry ?? CLOSED_RULES)
    : collectionList.trashed().find((one) => one.name === name)?.former;
  return [deleted ?? [], hiddenCollections.lastRulesOf(name) ?? []].flat();
}
