/**
 * Keeps the stored hollow revisits of one collection current. Each revisit is checked when its file is new. After that, only a
 * change at its own URL key, or at one on which it depends, makes it due again.
 */
import type { AccessScope } from "../../archive/catalog/access.ts";
import type { FilePosition } from "../../archive/catalog/file-pieces.ts";
import { onlyKey } from "../../archive/catalog/key-ranges.ts";
import type { FormerCursor } from "../../archive/catalog/same-captures.ts";
import type { FileEvent } from "../../archive/catalog/withdrawn-keys.ts";
import type { HiddenCaptures } from "../../archive/withdrawals/hidden-captures.ts";
import { withContent } from "../../archive/withdrawals/same-content.ts";
import type { RevisitParts } from "../usable-originals.ts";
import type { HollowStore, Progress } from "./hollow-store.ts";
import { RevisitCheck } from "./revisit-check.ts";

export interface SearchStep extends Pick<RevisitParts, "index" | "integrity"> {
  readonly store: HollowStore;
  readonly scope: AccessScope;
  /** What the scope hides. The revisits of a range are checked again when it appears or disappears. */
  readonly hidden: readonly HiddenCaptures[];
  readonly signal: AbortSignal;
}

export const REVISITS_PER_PAGE = 500;
const BATCH = 1_000;
/** One pass over the takedown index serves them all. */
const KEYS_PER_CHECK = 2_000;

const eventOf = (file: FileEvent | undefined): FileEvent | undefined =>
  file && { sequence: file.sequence, hash: file.hash };

/**
 * Works until nothing is left, or until a time of `performance.now`.
 *
 * @returns whether nothing is left
 */
export async function continueSearch(step: SearchStep, untilMs: number): Promise<boolean> {
  const { store } = step;
  const progress = await noteChanges(step);
  if (progress === undefined) return true;
  const end = { file: progress.lastFile.sequence + 1, id: 0 };
  let { checked, compared }: Record<"checked" | "compared", FilePosition | undefined> = progress;
  // The kinds of work take turns, so that a takedown does not wait for the first pass or for a large import.
  do {
    compared &&= await compareNewCaptures(step, compared);
    await divideDueRange(step);
    // The keys of many small ranges make one batch.
    if (store.dueRange() === undefined || performance.now() >= untilMs) await checkDueKeys(step);
    checked &&= await checkNewRevisits(step, checked);
    store.advance({ checked: checked ?? end, compared: compared ?? end });
    if ((checked ?? compared ?? store.dueRange() ?? store.dueKeys(1)[0]) === undefined) return true;
  } while (performance.now() < untilMs);
  return false;
}

/** Marks what the withdrawals and rules since the last step may affect. @returns `undefined` if the collection has no files */
async function noteChanges(step: SearchStep): Promise<Progress | undefined> {
  const { index, store, scope, hidden, signal } = step;
  const collection = scope.name;
  const lastFile = eventOf((await index.read("blobs", { collection, before: undefined, limit: 1 }, signal))[0]);
  if (lastFile === undefined) {
    store.forget();
    return undefined;
  }
  const lastWithdrawn = eventOf(await index.read("lastWithdrawn", collection, signal));
  const before = store.progress();
  const events = [before?.lastFile, before?.lastWithdrawn].filter((event) => event !== undefined);
  const { epoch, hadAll } = await index.read("hadEvents", events, signal);
  if (before?.epoch !== epoch || !hadAll) {
    const start = { file: 0, id: 0 };
    store.begin({ epoch, lastFile, lastWithdrawn, checked: start, compared: start }, hidden);
    return store.progress();
  }
  store.setHidden(hidden);
  const since = before.lastWithdrawn?.sequence ?? 0;
  let after: FormerCursor | undefined;
  do {
    const { keys, next } = await index.read("withdrawnKeys", { collection, since, after }, signal);
    store.markChanged(keys);
    after = next;
  } while (after !== undefined);
  store.advance({ lastFile, lastWithdrawn });
  return store.progress();
}

/** @returns where to go on; `undefined` at the end */
async function checkNewRevisits(step: SearchStep, after: FilePosition): Promise<FilePosition | undefined> {
  const { index, store, scope, signal } = step;
  const query = { collection: scope.name, digests: undefined, after, limit: REVISITS_PER_PAGE };
  const { captures, next } = await index.read("revisits", query, signal);
  const check = new RevisitCheck(step, scope, signal);
  await check.add(captures);
  store.save(check);
  return next;
}

/** New captures may be the missing originals, or later than a hollow revisit. @returns where to go on; `undefined` at the end */
async function compareNewCaptures(step: SearchStep, after: FilePosition): Promise<FilePosition | undefined> {
  const { index, store, scope, signal } = step;
  if (store.counts().total === 0) return undefined;
  const query = { collection: scope.name, digests: undefined, isAnyType: true, after, limit: BATCH };
  const { captures, next } = await index.read("revisits", query, signal);
  const check = new RevisitCheck(step, scope, signal);
  for (const urlkey of store.markAdded(captures)) await check.findLatest(urlkey);
  store.save(check);
  return next;
}

async function divideDueRange({ index, store, scope, signal }: SearchStep): Promise<void> {
  const range = store.dueRange();
  if (range === undefined) return;
  const keys = new Set<string>();
  let passed = 0;
  const allTimes = { ...range, timeFrom: undefined, timeTo: undefined, descending: false };
  for await (const batch of index.scan(scope.name, allTimes, signal)) {
    for (const { type, urlkey } of batch) if (type === "revisit") keys.add(urlkey);
    passed += batch.length;
    const last = batch.at(-1)?.urlkey;
    // The last key may have revisits in the next batch.
    if (passed >= BATCH && last !== undefined) return store.divide(range, keys.add(last), onlyKey(last).keyTo);
  }
  store.divide(range, keys, undefined);
}

async function checkDueKeys(step: SearchStep): Promise<void> {
  const keys = step.store.dueKeys(KEYS_PER_CHECK);
  await step.store.replace(keys, checksOf(step, keys));
}

async function* checksOf(step: SearchStep, keys: readonly string[]): AsyncGenerator<RevisitCheck, void> {
  const { index, scope, signal } = step;
  const contents = { collection: scope.name, digests: new Set<string>(), urlkeys: new Set(keys), isAnyType: false };
  for await (const revisits of withContent(index, contents, signal)) {
    const check = new RevisitCheck(step, scope, signal);
    await check.add(revisits);
    yield check;
  }
}
