/**
 * Saves the progress and the findings of the background search for hollow revisits, which are revisits whose original is
 * missing or hidden. So the search goes on after a restart.
 */
import Type, { type Static } from "typebox";
import { dataFiles } from "../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../platform/files/durable-file.ts";
import { lazyValidator } from "../platform/lazy-validator.ts";

const KNOWN = Type.Object({
  urlkey: Type.String(),
  offset: Type.Number(),
  revisit: Type.Object({ url: Type.String(), timestamp: Type.String(), file: Type.String(), isLatest: Type.Boolean() }),
});
const FINDINGS = Type.Object({ total: Type.Number(), latest: Type.Number(), known: Type.Array(KNOWN) });
const SEARCH = Type.Object({
  collection: Type.String(),
  /** A digest of the collection's rules and withdrawals. When it changes, a new search is planned. */
  losses: Type.String(),
  /** When the search starts anew, epoch milliseconds. */
  restartMs: Type.Optional(Type.Number()),
  /**
   * The collection's newest file when the revisits in `found.known` were last checked. A newer file may bring their
   * originals.
   */
  lastFile: Type.Object({ sequence: Type.Number(), hash: Type.String() }),
  after: Type.Object({ file: Type.Number(), id: Type.Number() }),
  found: FINDINGS,
  /** The findings at the time when a search last reached the end of the collection. */
  reported: FINDINGS,
});
const isSearches = lazyValidator(Type.Array(SEARCH));

export type KnownHollow = Static<typeof KNOWN>;
export type HollowFindings = Static<typeof FINDINGS>;
export type HollowSearch = Static<typeof SEARCH>;

export async function readSearches(dataDir: string): Promise<readonly HollowSearch[]> {
  try {
    const saved: unknown = JSON.parse((await readIfExists(dataFiles(dataDir).hollowRevisits)) ?? "[]");
    return isSearches(saved) ? saved : [];
  } catch {
    // An unreadable file is ignored, and the collections are searched again.
    return [];
  }
}

export function saveSearches(dataDir: string, searches: readonly HollowSearch[]): Promise<void> {
  return writeDurably(dataFiles(dataDir).hollowRevisits, JSON.stringify(searches));
}
