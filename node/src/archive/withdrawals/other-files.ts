/** A withdrawal applies to one file. Finds the others that show its captures, such as a longer upload or an export. */
import { messageOf } from "../../contract/coded-error.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { type AccessScope, isVisible } from "../catalog/access.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import { onlyKey } from "../catalog/key-ranges.ts";
import type { CaptureName, FormerCursor, SameCaptureReads } from "../catalog/same-captures.ts";
import { changeEdit } from "../edits/audit-log.ts";
import type { EditService } from "../edits/edits.ts";
import type { FileName } from "./known-versions.ts";

export interface OtherFiles {
  readonly files: readonly FileName[];
  /** Whether a limit or a failure has ended the search, or the captures are unknown, so that there may be more. */
  readonly isCut: boolean;
  /** The message of that failure. */
  readonly failure?: string;
}

interface Search {
  /** Of a file that any collection has or had. */
  readonly hash: string;
  readonly scopes: readonly AccessScope[];
  readonly limitMs?: number | undefined;
  /** Reads its captures from a copy, if the catalog lacks them. */
  readonly read?: (signal: AbortSignal) => Batches;
}

type Batches = AsyncIterable<readonly CaptureName[], void>;
type Index = Pick<CaptureIndex, "read">;

/** Their names fit into the 4 KiB that proxies commonly allow for the headers of a response. */
const MAX_FILES = 20;
const LIMIT_MS = 10_000;
const BATCH = 1_000;

/** It never fails, because a takedown must not depend on it. */
export async function otherFiles(index: Index, search: Search, signal?: AbortSignal): Promise<OtherFiles> {
  const files = new Map<string, FileName>();
  const limit = AbortSignal.timeout(search.limitMs ?? LIMIT_MS);
  const within = signal === undefined ? limit : anySignal([signal, limit]);
  const found = (): readonly FileName[] => [...files.values()].slice(0, MAX_FILES);
  try {
    const isCut = search.scopes.length > 0 && (await collect(index, search, files, within));
    limit.throwIfAborted();
    return { files: found(), isCut };
  } catch (error) {
    return { files: found(), isCut: true, failure: limit.aborted ? "the time limit was reached" : messageOf(error) };
  }
}

/** @returns whether a limit has ended the search */
async function collect(
  index: Index,
  search: Search,
  files: Map<string, FileName>,
  signal: AbortSignal,
): Promise<boolean> {
  for await (const captures of capturesOf(index, search, signal)) {
    if (captures === "unknown") return true;
    for (const scope of await scopesWith(index, search, captures, signal)) {
      const { shown, isCut } = await shownIn(index, scope, { except: search.hash, captures }, signal);
      for (const one of shown) files.set(`${scope.name}/${one}`, { collection: scope.name, hash: one });
      if (isCut || files.size > MAX_FILES || signal.aborted) return true;
    }
  }
  return false;
}

/** Leaves out collections that have none of the keys. */
async function scopesWith(
  index: Index,
  { scopes }: Search,
  captures: readonly CaptureName[],
  signal: AbortSignal,
): Promise<readonly AccessScope[]> {
  if (captures.length === 0) return [];
  const asked = { collections: scopes.map(({ name }) => name), ranges: captures.map(({ urlkey }) => onlyKey(urlkey)) };
  const names = new Set(await index.read("mayHaveKeys", asked, signal));
  return scopes.filter(({ name }) => names.has(name));
}

interface ReportParts {
  readonly index: Index;
  readonly edits: Pick<EditService, "write">;
  readonly logger: Pick<Logger, "warn">;
}

/** See `WithdrawalService`. The entry belongs to no collection, because it can name any. */
export async function reportOtherFiles(
  { index, edits, logger }: ReportParts,
  hash: string,
  { files, isCut, failure }: OtherFiles,
): Promise<void> {
  const notes: string[] = [];
  for (const file of files)
    if ((await index.read("blob", file)) !== undefined)
      notes.push(`some captures are still shown by ${file.collection}/${file.hash}`);
  if (isCut) notes.push("not all files were compared");
  if (notes.length === 0) return;
  logger.warn({ hash, notes, failure }, "other files may still show captures of a withdrawn file");
  const at = new Date().toISOString();
  await edits.write(
    ...notes.map((note) => changeEdit({ at, author: "", action: "withdraw", subject: `${hash}: ${note}` })),
  );
}

async function shownIn(
  index: Index,
  scope: AccessScope,
  query: { readonly except: string; readonly captures: readonly CaptureName[] },
  signal: AbortSignal,
): Promise<{ readonly shown: readonly string[]; readonly isCut: boolean }> {
  const { found, isCut } = await index.read("sameCaptures", { ...query, collection: scope.name }, signal);
  return { shown: found.flatMap((capture) => (isVisible(scope, capture) ? capture.hash : [])), isCut };
}

/** A catalog that was rebuilt or restored has the withdrawal of a file, but not its captures. */
async function* capturesOf(
  index: Index,
  { hash, scopes, read }: Search,
  signal: AbortSignal,
): AsyncGenerator<readonly CaptureName[] | "unknown", void> {
  let isKnown = false;
  for await (const captures of inCatalog(index, hash, signal)) {
    isKnown ||= captures.length > 0;
    yield captures;
  }
  if (isKnown) return;
  if (read !== undefined) return yield* read(signal);
  if (!(await index.read("wasWithdrawn", hash, signal))) return;
  for (const { name: collection } of scopes)
    if ((await index.read("withdrawn", { collection, hash }, signal)) !== undefined) yield "unknown";
}

async function* inCatalog(index: Index, hash: string, signal: AbortSignal): Batches {
  const held = (await index.read("holders", hash, signal)).find(({ captures }) => captures > 0);
  if (held !== undefined) {
    for (let skip = 0; skip < held.captures; skip += BATCH) {
      const page = await index.read("blobCaptures", { sequence: held.sequence, skip, limit: BATCH }, signal);
      yield page.map(({ urlkey, timestamp, digest }) => ({ urlkey, timestamp, digest }));
    }
    // Another request may have withdrawn it meanwhile.
    if ((await index.read("blob", held, signal))?.sequence === held.sequence) return;
  }
  let after: FormerCursor | undefined;
  do {
    const page: ReturnType<SameCaptureReads["formerCaptures"]> = await index.read(
      "formerCaptures",
      { hash, after },
      signal,
    );
    yield page.captures;
    after = page.next;
  } while (after !== undefined);
}
