/** Test vectors of searches: the tie-breakers of hits, their order by date, and copy names. */

import { copyNameOf } from "../../node/src/model/collections/copy-name.ts";
import { hitNumberOf, tieBreakerOf } from "../../node/src/search/index/tie-breaker.ts";
import { byDate } from "../../node/src/search/query/date-order.ts";

export interface DateOrderVector {
  readonly hits: readonly {
    readonly urlkey: string;
    readonly digest: string;
    readonly timestamp: string;
    readonly tie_breaker: number;
  }[];
  /** Indexes of the hits. */
  readonly newest: readonly number[];
  readonly oldest: readonly number[];
}

const HITS = ["20150601000000", "20200101000000", "20150601000000", "19991231235959", "20150601000000"].map(
  (timestamp, at) => ({ urlkey: `org,example)/${at}`, digest: "sha1:WCFOQPLA2TBIGTTFC6IE57K5M6XB4GSK", timestamp }),
);

/** For nodes without the feature `word-forms`. Their tie-breaker is the number of a hit. */
export function dateOrderVector(): DateOrderVector {
  const hits = HITS.map((hit) => ({ ...hit, tie_breaker: hitNumberOf(hit) }));
  const ordered = (sign: number): number[] =>
    [...hits.entries()]
      .sort(([, a], [, b]) => sign * (Number(a.timestamp) - Number(b.timestamp)) || a.tie_breaker - b.tie_breaker)
      .map(([at]) => at);
  return { hits, newest: ordered(-1), oldest: ordered(1) };
}

export function wordFormsOrderVector(): DateOrderVector {
  const dated = HITS.map((hit, at) => ({ ...hit, at, timestamp: Number(hit.timestamp) }));
  return {
    hits: HITS.map((hit) => ({ ...hit, tie_breaker: tieBreakerOf(hit) })),
    newest: dated.toSorted(byDate("newest")).map(({ at }) => at),
    oldest: dated.toSorted(byDate("oldest")).map(({ at }) => at),
  };
}

export function copyNameVectors() {
  const owner = "a0f09b88".padEnd(64, "1");
  return ["town", "t".repeat(63)].map((collection) => ({ owner, collection, name: copyNameOf({ owner, collection }) }));
}
