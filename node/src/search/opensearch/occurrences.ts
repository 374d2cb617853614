/** Finds the words of a query in a document that was read from OpenSearch. Pure. */
import { POSITIONS } from "../index/postings.ts";
import { MAX_POSITIONS, type Occurrence } from "../query/features.ts";
import { type StoredDocument, WORD_FIELDS } from "./documents.ts";
import { appliesTo, type Place, type Term, type Unit } from "./terms.ts";

const STARTS = [POSITIONS.title.from, POSITIONS.url.from, POSITIONS.body.from];

const SPACE = 0x20;

export type DocumentWords = Pick<StoredDocument, "language" | "text" | "written">;

/**
 * Lists where the words of the query (`units`) occur in the document, ordered by position. Each position is listed once, even
 * if the word there matches several words of the query.
 */
export function occurrencesIn(document: DocumentWords, units: readonly Unit[]): readonly Occurrence[] {
  const unitAt = new Map<number, number>();
  for (const kind of ["forms", "stems"] as const) {
    for (const { position, unit } of occurrencesOf(kind, document, units)) {
      unitAt.set(position, Math.min(unit, unitAt.get(position) ?? unit));
    }
  }
  return Array.from(unitAt, ([position, unit]) => ({ position, unit })).sort((a, b) => a.position - b.position);
}

/**
 * Builds `unitOf`, which maps a word of the document to the index of the query word that it matches. `of` says whether words
 * are compared as written or by their stems. Returns `undefined` if the query has nothing to look for in this document in
 * that way.
 */
function unitFinder(of: Place["of"], document: DocumentWords, units: readonly Unit[]) {
  const applies = ({ place }: Term): boolean => place.of === of && appliesTo(place, document);
  const counted = (list: "terms" | "prefixes") =>
    units.flatMap((one, unit) => one[list].filter(applies).map(({ token }) => [token, unit] as const));
  const terms = new Map(counted("terms").reverse());
  const prefixes = counted("prefixes");
  if (terms.size + prefixes.length === 0) return undefined;
  return {
    initials: initialsOf([...terms.keys(), ...prefixes.map(([prefix]) => prefix)]),
    unitOf: (token: string) => terms.get(token) ?? prefixes.find(([prefix]) => token.startsWith(prefix))?.[1],
  };
}

function occurrencesOf(of: Place["of"], document: DocumentWords, units: readonly Unit[]): readonly Occurrence[] {
  const finder = unitFinder(of, document, units);
  const fields = document[WORD_FIELDS[of].any];
  if (finder === undefined || fields === undefined) return [];
  const occurrences: Occurrence[] = [];
  const met = new Map<string, number>();
  for (const [field, from] of STARTS.entries()) {
    visitTokens(fields[field] ?? "", finder.initials, (token, at) => {
      const unit = finder.unitOf(token);
      if (unit === undefined) return;
      const count = (met.get(token) ?? 0) + 1;
      met.set(token, count);
      if (count <= MAX_POSITIONS) occurrences.push({ position: from + at, unit });
    });
  }
  return occurrences;
}

/**
 * A 32-bit mask with a bit set for the first character of each token, for quickly skipping words that cannot match.
 * Characters whose codes are equal modulo 32 share a bit.
 */
const initialsOf = (tokens: readonly string[]): number =>
  tokens.reduce((bits, token) => bits | (1 << token.charCodeAt(0)), 0);

/**
 * Calls `visit` for each space-separated word of `text` whose first character has its bit set in the mask `initials`. The
 * others are skipped, because a search scans 200,000 words, and making a string for each would take most of its time.
 */
function visitTokens(text: string, initials: number, visit: (token: string, at: number) => void): void {
  for (let start = 0, at = 0; start < text.length; at += 1) {
    let end = start;
    while (end < text.length && text.charCodeAt(end) !== SPACE) end += 1;
    if ((initials & (1 << text.charCodeAt(start))) !== 0) visit(text.slice(start, end), at);
    start = end + 1;
  }
}
