/**
 * Counts the captures of one host by site. Curators can define a path such as `/club/` as a site of its own. A capture
 * belongs to the site with the longest path that matches its URL, or else to the host as a whole. Captures must be added in
 * the order of the catalog, by normalised URL and then by time. Pure.
 */

import { surt } from "../../archive/captures/surt.ts";
import type { AccessScope } from "../../archive/catalog/access.ts";
import type { ListedSite, StoredAmount } from "../../archive/services/site-list.ts";
import { siteFinder } from "../../contract/collections/site-address.ts";
import { hostPart, type RecordedSite, rowKeyOf } from "./site-layout.ts";
import { SiteTally, type TalliedCapture } from "./site-tally.ts";

export interface HostCapture extends Omit<TalliedCapture, "kind"> {
  /** `null` for a capture that does not count as a page, such as an image. It adds only to the site's use of storage. */
  readonly kind: TalliedCapture["kind"] | null;
  /** The sequence number, in the catalog, of the archive file that holds the capture. */
  readonly file: number;
  /** The stored size of the capture. 0 if that is unknown, because it was compressed together with other records. */
  readonly bytes: number;
  /** The `Location` of a redirect in response to a GET request, as it was sent. */
  readonly redirect?: string | null;
}

export interface FileFacts {
  /** The day on which the file arrived in the archive, as YYYYMMDD. */
  readonly day: string;
  readonly bytesPerCapture: number;
}

export interface TalliedSite {
  readonly key: string;
  readonly record: RecordedSite | undefined;
  readonly doubt: Pick<RecordedSite, "goodUntil" | "detourSince">;
  readonly tally: SiteTally;
  /**
   * Sums up the captures from which the site's title, picture and main pages are taken. Usually the same object as `tally`.
   * If later captures may show something other than this site, it has only those up to `doubt.goodUntil`.
   */
  readonly described: SiteTally;
  readonly frontState?: ListedSite["frontState"];
  /**
   * The number and the bytes of the site's captures, including hidden ones, by the day on which their files arrived. Empty
   * unless curators have made a record for the site.
   */
  readonly days: Map<string, StoredAmount>;
}

const isTallied = (capture: HostCapture): capture is HostCapture & TalliedCapture => capture.kind !== null;

export class HostTally {
  /** The archive files, by sequence number, that hold captures of sites for which curators have made a record. */
  readonly files = new Map<number, FileFacts>();
  readonly #rest: TalliedSite;
  readonly #prefixes: readonly TalliedSite[];
  readonly #find: (url: string) => TalliedSite | undefined;
  readonly #factsOf: (file: number) => FileFacts;
  #last: { readonly urlkey: string; readonly site: TalliedSite } | undefined;

  constructor(
    host: string,
    records: readonly RecordedSite[],
    scope: AccessScope,
    factsOf: (file: number) => FileFacts,
  ) {
    const begin = (key: string, site: RecordedSite | undefined): TalliedSite => {
      const [tally, record] = [new SiteTally(scope), site?.lacksRecord ? undefined : site];
      const described = site?.goodUntil ? new SiteTally(scope) : tally;
      return { key, record, doubt: site ?? {}, tally, described, days: new Map() };
    };
    const prefixes = records.flatMap((one) => (one.path ? { ...one, site: begin(rowKeyOf(one), one) } : []));
    const find = prefixes.length === 0 ? undefined : siteFinder(prefixes);
    const ofHost = records.find(({ path }) => path === undefined);
    this.#rest = begin(host, ofHost);
    this.#prefixes = prefixes.map(({ site }) => site);
    this.#find = (url) => find?.(url)?.site;
    this.#factsOf = factsOf;
  }

  add(capture: HostCapture): void {
    const { urlkey, url, time, file } = capture;
    if (this.#last?.urlkey !== urlkey) this.#last = { urlkey, site: this.#find(url) ?? this.#rest };
    const { record, doubt, tally, described, days } = this.#last.site;
    if (isTallied(capture)) {
      tally.add(capture);
      if (described !== tally && time <= Number(doubt.goodUntil)) described.add(capture);
    }
    if (record === undefined) return;
    const facts = this.files.get(file) ?? this.#factsOf(file);
    this.files.set(file, facts);
    const { captures = 0, bytes = 0 } = days.get(facts.day) ?? {};
    days.set(facts.day, { captures: captures + 1, bytes: bytes + (capture.bytes || facts.bytesPerCapture) });
  }

  /** The key of the site to which a URL belongs; `undefined` if it is on another host. */
  siteOf(url: string): string | undefined {
    return hostPart(surt(url)) === this.#rest.key ? (this.#find(url) ?? this.#rest).key : undefined;
  }

  /** Returns the totals of the host as a whole, and then of each site with a path. Call this after the last `add`. */
  finish(): readonly TalliedSite[] {
    return [this.#rest, ...this.#prefixes].map((site) => {
      const { tally, described } = site;
      for (const one of [tally, described]) {
        one.finish();
        if (site.record !== undefined) one.useDocument();
      }
      if (described.captures === tally.captures) return site;
      if (described.mainPages.length > 0) return { ...site, frontState: "kept" };
      return { ...site, described: tally, frontState: "doubtful" };
    });
  }
}
