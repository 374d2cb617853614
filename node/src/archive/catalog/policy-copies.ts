/** What the catalog knows about the files that policies have copied: their sources, and which captures to hide for these. */

import type { DatabaseSync } from "node:sqlite";
import { timestampText } from "../../model/captures/timestamp.ts";
import { type AddressInTime, addressProblem, hasInvalidDate, isPrefix } from "../../model/takedowns/address-in-time.ts";
import { isFetchedAddress, wrappedPage } from "../captures/record-address.ts";
import type { Shelf } from "../history/file-state.ts";
import { storedName } from "../history/stored-names.ts";
import { prepared } from "../storage/database.ts";
import { type HiddenCaptures, hiddenCaptures, hidingOf } from "../withdrawals/hidden-captures.ts";
import { isVisible, type SeenCapture } from "./access.ts";
import { PAGES_COLUMN, pagesIn } from "./attachments.ts";
import { textOf } from "./blob-row.ts";
import { filesWithCaptures } from "./files-with-captures.ts";

/** Marks a copy that this archive has also collected itself. The key is the collection and the hash. */
export const OWN_COPY = "own-copy";

const IS_COPY = "origin ->> 'via' = 'policy'";
/** Without `collectedBy`, the peer that delivered a file is its source. */
const SOURCE = "coalesce(origin ->> 'collectedBy', origin ->> 'peer')";
const IS_NOT_OWN = `NOT EXISTS (SELECT 1 FROM edits WHERE kind = '${OWN_COPY}' AND key = :name || '/' || hash)`;
const IN_COLLECTION = "collection = (SELECT id FROM collections WHERE name = :collection)";

/** An entry of `additions.ts`. */
export const BY_SOURCE = `CREATE INDEX blobs_by_source ON blobs (collection, ${SOURCE}) WHERE ${IS_COPY}`;

const NEXT_SOURCE = `SELECT ${SOURCE} AS source FROM blobs INDEXED BY blobs_by_source
  WHERE ${IN_COLLECTION} AND ${IS_COPY} AND ${SOURCE} > :after ORDER BY ${SOURCE} LIMIT 1`;
const OF_SOURCE = `SELECT sequence, hash, origin ->> 'peer' AS peer FROM blobs INDEXED BY blobs_by_source
  WHERE ${IN_COLLECTION} AND ${IS_COPY} AND ${SOURCE} = :source AND sequence > :after AND ${IS_NOT_OWN}
    AND (:peer IS NULL OR origin ->> 'peer' = :peer)
  ORDER BY sequence LIMIT :limit + 0`;
const SOURCE_OR_NULL = `iif(${IS_COPY} AND ${IS_NOT_OWN}, ${SOURCE}, NULL)`;
const SOURCES = `SELECT hash, ${SOURCE_OR_NULL} AS source FROM json_each(:hashes) asked
  CROSS JOIN blobs ON ${IN_COLLECTION} AND hash = asked.value`;
const OFFERED_AS_PUBLIC = `SELECT hash FROM json_each(:hashes) asked
  CROSS JOIN blobs ON ${IN_COLLECTION} AND hash = asked.value WHERE origin ->> 'offeredAs' = 'Public'`;
const CAPTURES = `SELECT t.urlkey, t.timestamp, t.url, t.method, ${PAGES_COLUMN} FROM blobs b
  CROSS JOIN captures t NOT INDEXED ON t.id BETWEEN b.first_id AND b.last_id WHERE b.${IN_COLLECTION} AND b.hash = :hash`;
const OF_OTHERS = `SELECT 1 FROM captures t INDEXED BY captures_by_key CROSS JOIN blobs ON sequence = t.blob
  WHERE t.${IN_COLLECTION} AND urlkey >= :keyFrom AND urlkey < :keyTo AND timestamp = :time
    AND ${SOURCE_OR_NULL} IS NOT :source LIMIT 1`;

/** A file with more hidden captures is hidden as a whole. */
const MAX_PAGES = 1_000;

export interface CopyOfSource {
  readonly sequence: number;
  readonly hash: string;
  /** The node id of the archive that has delivered it. */
  readonly peer: string;
}

/** The withdrawal of one capture. */
export type OneCapture = Readonly<Record<keyof AddressInTime, string>>;

interface InCollection {
  readonly collection: string;
  /** Reads the files on this shelf instead. */
  readonly onShelf?: Shelf;
}

interface OfSource {
  readonly collection: string;
  readonly source: string;
}

export type PolicyCopyReads = {
  /** The node ids of the sources of a collection's copies. */
  readonly sourcesIn: (collection: string) => readonly string[];
  /** In the order of their arrival. @param input - with `peer`, only its deliveries */
  readonly copiesOf: (
    input: OfSource &
      InCollection & { readonly peer?: string | undefined; readonly after: number; readonly limit: number },
  ) => readonly CopyOfSource[];
  /** Has an entry for each of the files that the collection holds. That of an own file is `undefined`. */
  readonly sourcesOf: (
    input: InCollection & { readonly hashes: readonly string[] },
  ) => ReadonlyMap<string, string | undefined>;
  readonly offeredAsPublic: (input: {
    readonly collection: string;
    readonly hashes: readonly string[];
  }) => ReadonlySet<string>;
  /**
   * For each of a source's files that has captures in the ranges: the withdrawals of single captures that hide these and no
   * capture of another origin, or `whole` if there are no such withdrawals.
   */
  readonly pagesToHide: (
    input: OfSource & { readonly hashes: readonly string[]; readonly captures: readonly HiddenCaptures[] },
  ) => ReadonlyMap<string, readonly OneCapture[] | "whole">;
};

export function policyCopyReads(database: DatabaseSync): PolicyCopyReads {
  return {
    sourcesIn: (collection) => {
      const sources: string[] = [];
      for (;;) {
        const next = prepared(database, NEXT_SOURCE).get({ collection, after: sources.at(-1) ?? "" });
        if (next === undefined) return sources;
        sources.push(String(next["source"]));
      }
    },
    copiesOf: ({ collection, onShelf, source, peer = null, after, limit }) =>
      prepared(database, OF_SOURCE)
        .all({ collection: storedName(collection, onShelf), name: collection, source, peer, after, limit })
        .map((row) => ({ sequence: Number(row["sequence"]), hash: String(row["hash"]), peer: String(row["peer"]) })),
    sourcesOf: ({ collection, onShelf, hashes }) => {
      const rows = prepared(database, SOURCES).all({
        collection: storedName(collection, onShelf),
        name: collection,
        hashes: JSON.stringify(hashes),
      });
      return new Map(rows.map(({ hash, source }) => [String(hash), textOf(source)]));
    },
    offeredAsPublic: ({ collection, hashes }) => {
      const rows = prepared(database, OFFERED_AS_PUBLIC).all({ collection, hashes: JSON.stringify(hashes) });
      return new Set(rows.map(({ hash }) => String(hash)));
    },
    pagesToHide: (input) => {
      const scope = scopeHiding(input.captures);
      const hiddenIn = (hash: string) =>
        capturesIn(database, input.collection, hash)
          .filter((capture) => !isVisible(scope, capture))
          .take(MAX_PAGES + 1)
          .toArray();
      return new Map(
        filesWithCaptures(database, input).map((hash) => [hash, pagesOf(database, input, hiddenIn(hash))]),
      );
    },
  };
}

const scopeHiding = (ranges: readonly HiddenCaptures[]) => ({
  name: "",
  cutoff: undefined,
  hidings: [hidingOf(ranges)],
});

type Capture = SeenCapture & { readonly url: string };

function* capturesIn(database: DatabaseSync, collection: string, hash: string): Generator<Capture, void> {
  for (const row of prepared(database, CAPTURES).iterate({ collection, hash })) {
    const { urlkey, timestamp, url, method } = row;
    const time = timestampText(Number(timestamp));
    yield { urlkey: String(urlkey), timestamp: time, url: String(url), method: textOf(method), ...pagesIn(row) };
  }
}

function pagesOf(
  database: DatabaseSync,
  { collection, source }: OfSource,
  hidden: readonly Capture[],
): readonly OneCapture[] | "whole" {
  if (hidden.length === 0 || hidden.length > MAX_PAGES) return "whole";
  // A record without an address of its own is hidden with its page.
  const named = hidden.flatMap(({ url, timestamp }) => {
    const address = isFetchedAddress(url) ? url : wrappedPage(url);
    return address === undefined
      ? []
      : [[`${timestamp} ${address}`, { address, from: timestamp, to: timestamp }] as const];
  });
  const pages = [...new Map(named).values()];
  if (!pages.every(isOneCapture)) return "whole";
  const ranges = pages.flatMap((page) => hiddenCaptures(page));
  const scope = scopeHiding(ranges);
  const hidesOthers = ranges.some(({ keyFrom, keyTo, timeFrom }) =>
    prepared(database, OF_OTHERS).get({ collection, name: collection, source, keyFrom, keyTo, time: Number(timeFrom) }),
  );
  return hidesOthers || hidden.some((capture) => isVisible(scope, capture)) ? "whole" : pages;
}

const MAX_ADDRESS_CHARS = 2_048;

const isOneCapture = (page: AddressInTime): boolean =>
  page.address.length <= MAX_ADDRESS_CHARS &&
  !isPrefix(page.address) &&
  !hasInvalidDate(page) &&
  addressProblem(page) === undefined;
