/** Gives each capture of a host to the longest site that has it, in the order of the catalog. Pure. */
import type { AccessScope } from "../../archive/catalog/access.ts";
import type { ListedSite, StoredAmount } from "../../archive/services/site-list.ts";
import { siteFinder } from "../../contract/site-address.ts";
import { type RecordedSite, rowKeyOf } from "./site-layout.ts";
import { SiteTally, type TalliedCapture } from "./site-tally.ts";

export interface HostCapture extends Omit<TalliedCapture, "kind"> {
  /** `null` for a capture that only takes space. */
  readonly kind: TalliedCapture["kind"] | null;
  /** The sequence of its file. */
  readonly file: number;
  /** 0 if it was compressed together with other records. */
  readonly bytes: number;
}

export interface FileFacts {
  /** When the file arrived, as 8 digits. */
  readonly day: string;
  readonly bytesPerCapture: number;
}

export interface TalliedSite {
  readonly key: string;
  readonly record: RecordedSite | undefined;
  readonly doubt: Pick<RecordedSite, "goodUntil" | "detourSince">;
  readonly tally: SiteTally;
  /** The captures that the title, the picture and the main pages come from. */
  readonly described: SiteTally;
  readonly frontState?: ListedSite["frontState"];
  /** What a site with a record stores, including hidden captures, by the day of arrival. */
  readonly days: Map<string, StoredAmount>;
}

const isTallied = (capture: HostCapture): capture is HostCapture & TalliedCapture => capture.kind !== null;

export class HostTally {
  /** The files that have captures of sites with a record. */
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

  /** Call it after the last capture. */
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
