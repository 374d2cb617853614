/**
 * Summarises an index's words, pages, hosts, languages and years, for peer selection. Documents that the caller may not
 * see leave no trace in it.
 */
import { packSample } from "../../protocol/document-samples.ts";
import { hostFilterOf } from "../../protocol/host-filter.ts";
import { type NameFilterMessage, NameFilterWriter } from "../../protocol/name-filter.ts";
import { PROFILE, type ProfileMessage } from "../../protocol/profile.ts";
import { readDocs } from "../index/postings.ts";
import { readBlock, type TermPostings } from "../index/term-blocks.ts";
import { ANALYZER } from "../text/analyzer.ts";
import type { DocColumns } from "./doc-columns.ts";
import type { Visibility } from "./visibility.ts";
import type { VisibleSet } from "./visible-statistics.ts";

export interface ProfileResult {
  /** Changes whenever the profile may. */
  readonly epoch: string;
  /** Absent if the caller's profile is still current. */
  readonly profile: ProfileMessage | undefined;
}

type Row = Readonly<Record<string, unknown>>;

export interface ProfileSource {
  readonly columns: DocColumns;
  readonly seen: VisibleSet;
  /** The visibility for a query without time bounds. */
  readonly visibility: Pick<Visibility, "newest" | "undecided">;
  /** A row for every page, with `id` and `urlkey`. */
  readonly pages: Iterable<Row>;
  /** A row for every `block` of terms, in any order. */
  readonly blocks: Iterable<Row>;
  /** Whether the deadline has passed. The profile then omits words. */
  readonly isLate: () => boolean;
}

export function profileOf({ columns, seen, visibility, pages, blocks, isLate }: ProfileSource): ProfileMessage {
  const { count, isSeen, samples } = seen;
  const terms = termFilter(blocks, isSeen, isLate);
  const hosts = hostFilterOf(hostsOf(columns, isSeen));
  const keys = pageFilter(pages, columns, isSeen);
  const years = yearsOf(columns, isSeen, visibility);
  return {
    documents: count,
    sample: packSample(samples.documents),
    languages: [...samples.languages],
    ...(years === undefined ? {} : { years }),
    ...(hosts === undefined ? {} : { hosts }),
    ...(keys === undefined ? {} : { pages: keys }),
    ...(terms === undefined ? {} : { terms: { analyzer: ANALYZER, filter: terms } }),
  };
}

function hostsOf({ host, hosts, maxDoc }: DocColumns, isSeen: ArrayLike<number>): readonly string[] {
  const ids = new Set(host.subarray(0, maxDoc + 1).filter((_host, doc) => isSeen[doc] !== 0));
  return Array.from(ids, (id) => hosts.value(id)).filter((name) => name !== "");
}

function pageFilter(
  pages: ProfileSource["pages"],
  { page, maxDoc, maxPage }: DocColumns,
  isSeen: ArrayLike<number>,
): NameFilterMessage | undefined {
  const isShown = new Uint8Array(maxPage + 1);
  for (let doc = 1; doc <= maxDoc; doc += 1) if (isSeen[doc] !== 0) isShown[page[doc] ?? 0] = 1;
  const keys = new NameFilterWriter();
  for (const row of pages) if (isShown[Number(row["id"])] === 1) keys.add(String(row["urlkey"]));
  return keys.pack(PROFILE.pageBytes);
}

/** Divisor that extracts the year from a 14-digit timestamp. */
const YEAR = 10_000_000_000;

/**
 * All years between the first and last capture of any visible document; `undefined` if too many documents also have
 * hidden captures.
 */
function yearsOf(
  { first, maxDoc }: DocColumns,
  isSeen: ArrayLike<number>,
  visibility: ProfileSource["visibility"],
): number[] | undefined {
  const years = new Set<number>();
  for (let doc = 1; doc <= maxDoc; doc += 1) {
    if ((isSeen[doc] ?? 0) === 0) continue;
    const until = Math.floor(visibility.newest(doc) / YEAR);
    for (let year = Math.floor((first[doc] ?? 0) / YEAR); year <= until; year += 1) years.add(year);
  }
  return visibility.undecided > 0 ? undefined : [...years].sort((a, b) => a - b).slice(0, PROFILE.years);
}

/** The terms of visible documents. Terms that occur only in hidden documents are left out. */
function termFilter(
  blocks: ProfileSource["blocks"],
  isSeen: ArrayLike<number>,
  isLate: () => boolean,
): NameFilterMessage | undefined {
  const terms = new NameFilterWriter();
  const hasSeen = seenIn(isSeen);
  for (const row of blocks) {
    if (isLate()) return undefined;
    for (const entry of readBlock(row["block"] as Uint8Array)) if (hasSeen(entry)) terms.add(entry.term);
  }
  return terms.pack(PROFILE.termBytes);
}

/** Tests whether a term is in a visible document. All lists are read into the same arrays. */
function seenIn(isSeen: ArrayLike<number>): (postings: Pick<TermPostings, "count" | "docs">) => boolean {
  let read = { docs: new Uint32Array(), impacts: new Uint8Array() };
  return ({ count, docs }) => {
    if (count > read.docs.length) read = { docs: new Uint32Array(2 * count), impacts: new Uint8Array(2 * count) };
    const length = readDocs(docs, read, 0);
    let at = 0;
    while (at < length && (isSeen[read.docs[at] ?? 0] ?? 0) === 0) at += 1;
    return at < length;
  };
}
