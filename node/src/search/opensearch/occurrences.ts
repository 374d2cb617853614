/** Finds the words of a query in a document that was read from OpenSearch. Pure. */
import { POSITIONS } from "../index/postings.ts";
import { MAX_POSITIONS, type Occurrence } from "../query/features.ts";
import { type StoredDocument, WORD_FIELDS } from "./documents.ts";
import { appliesTo, type Place, type Term, type Unit } from "./terms.ts";

const STARTS = [POSITIONS.title.from, POSITIONS.url.from, POSITIONS.body.from];

const SPACE = 0x20;

export type DocumentWords = Pick<StoredDocument, "language" | "text" | "written">;

/** In the order of their positions. A word that matches two words of the query counts for the first. */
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
 * Prepares the lookup from a token to its word of the query. `undefined` if no word has terms of this kind for the
 * document.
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

/** One bit for each first character; characters can share a bit. */
const initialsOf = (tokens: readonly string[]): number =>
  tokens.reduce((bits, token) => bits | (1 << token.charCodeAt(0)), 0);

/**
 * Visits only the tokens with one of these initials. A search scans 200,000 tokens, and making a string for each would take
 * most of its time.
 */
function visitTokens(text: string, initials: number, visit: (token: string, at: number) => void): void {
  for (let start = 0, at = 0; start < text.length; at += 1) {
    let end = start;
    while (end < text.length && text.charCodeAt(end) !== SPACE) end += 1;
    if ((initials & (1 << text.charCodeAt(start))) !== 0) visit(text.slice(start, end), at);
    start = end + 1;
  }
}
