/**
 * The response of `GET /profile`: a summary of an archive's content. Peers use it to skip archives that certainly have
 * no match for a query. It covers only pages that the caller may see.
 */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { HOST_FILTER_BYTES } from "./host-filter.ts";
import { NameFilter, nameFilterSchema } from "./name-filter.ts";
import {
  Count,
  Languages,
  MAX_ORIGINS,
  type OriginMessage,
  Origins,
  Sample,
  SEARCH_LIMITS,
} from "./search-messages.ts";

export const PROFILE = {
  path: "/profile",
  bytes: 256 * 1024,
  /**
   * False positive rate: 1 % up to 105,000 words, 30 % at 400,000. Above 700,000 words there is no filter: such an
   * archive has nearly every word that users search for.
   */
  termBytes: 128 * 1024,
  /** False positive rate: 1 % up to 23,000 pages, 30 % at 88,000. Above 150,000 pages there is no filter. */
  pageBytes: 28 * 1024,
  years: 1_000,
} as const;

export const ProfileSchema = Type.Object({
  documents: Count,
  /** Used to count documents only once across archives; see `document-samples.ts`. */
  sample: Sample,
  /** Of all documents. Absent when there are too many to list. */
  languages: Type.Optional(Languages),
  /** Years that may have captures. */
  years: Type.Optional(Type.Array(Type.Integer({ minimum: 0, maximum: 9_999 }), { maxItems: PROFILE.years })),
  hosts: Type.Optional(nameFilterSchema(HOST_FILTER_BYTES)),
  /** Keys of its pages (`captures/surt.ts`). */
  pages: Type.Optional(nameFilterSchema(PROFILE.pageBytes)),
  /** The index terms, as produced by this analyser. */
  terms: Type.Optional(
    Type.Object({ analyzer: Type.String({ maxLength: 64 }), filter: nameFilterSchema(PROFILE.termBytes) }),
  ),
  /** A caller that skips the node because of this summary still learns what it could not have answered for. */
  unindexed: Origins,
  /** The mirrors that have all files of their owner and a complete index. */
  copies: Origins,
});
export type ProfileMessage = Static<typeof ProfileSchema>;

/** A parsed profile. Absent parts are unknown. */
export interface Profile {
  readonly documents: number;
  readonly sample: string;
  readonly languages: ReadonlySet<string> | undefined;
  readonly years: ReadonlySet<number> | undefined;
  readonly hosts: NameFilter | undefined;
  readonly pages: NameFilter | undefined;
  readonly terms: NameFilter | undefined;
  readonly unindexed?: readonly OriginMessage[];
  readonly copies?: readonly OriginMessage[];
}

/**
 * Parses a peer's response; `undefined` if it is not a valid profile.
 *
 * @param analyzer - terms from a different analyser are ignored
 */
export function readProfile(body: unknown, analyzer: string): Profile | undefined {
  if (!Value.Check(ProfileSchema, body)) return undefined;
  const { documents, sample, languages, years, hosts, pages, terms, unindexed, copies } = body;
  return {
    documents,
    sample,
    languages: languages === undefined || languages.length >= SEARCH_LIMITS.languages ? undefined : new Set(languages),
    years: years && new Set(years),
    hosts: hosts && new NameFilter(hosts),
    pages: pages && new NameFilter(pages),
    terms: terms?.analyzer === analyzer ? new NameFilter(terms.filter) : undefined,
    ...(unindexed && { unindexed }),
    ...(copies && { copies }),
  };
}

/** Adds as many collections to a profile as its size allows. @param text - its JSON, which is too long to parse each time */
export function withOrigins(text: string, field: "unindexed" | "copies", origins: readonly OriginMessage[]): string {
  let bytesLeft = PROFILE.bytes - Buffer.byteLength(text) - `,"${field}":[]\n`.length;
  const listed = origins
    .slice(0, MAX_ORIGINS)
    .map((one) => JSON.stringify(one))
    .filter((json) => {
      bytesLeft -= Buffer.byteLength(json) + 1;
      return bytesLeft >= 0;
    });
  return listed.length === 0 ? text : `${text.slice(0, -1)},"${field}":[${listed.join()}]}`;
}
