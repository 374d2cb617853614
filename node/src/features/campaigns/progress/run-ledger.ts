/** The outcomes and files that members have reported of one run, indexed by site and by file. */
import type { CampaignFile } from "./campaign-files.ts";
import type { SiteOutcome } from "./facts.ts";
import { Pace } from "./pace.ts";

interface KnownFile {
  /** Its crawlers, and the members that have copied it. */
  readonly holders: Set<string>;
  readonly sites: Set<string>;
}

type OutcomeName = Pick<SiteOutcome, "site" | "crawler" | "endedMs">;

const rejectionKey = (member: string, { site, crawler, endedMs }: OutcomeName): string =>
  `${member} ${site} ${crawler} ${endedMs}`;

const NONE: ReadonlySet<string> = new Set();

export class RunLedger {
  readonly run: number;
  readonly pace = new Pace();
  /** The last one of each crawler, by site. */
  readonly #outcomes = new Map<string, readonly SiteOutcome[]>();
  readonly #files = new Map<string, KnownFile>();
  /** By crawler and hash. */
  readonly #reported = new Map<string, Omit<CampaignFile, "holders">>();
  readonly #rejections = new Set<string>();
  #changed = new Set<string>();
  /** A file may belong to any number of sites, and change its holders any number of times. */
  readonly #changedFiles = new Set<KnownFile>();
  #revision = 0;

  constructor(run: number) {
    this.run = run;
  }

  /** Increases with every change. */
  get revision(): number {
    return this.#revision;
  }

  add(outcome: SiteOutcome): void {
    const { site, crawler, files, endedMs } = outcome;
    this.#outcomes.set(
      site,
      this.outcomesOf(site)
        .filter((one) => one.crawler !== crawler)
        .concat(outcome),
    );
    this.#changed.add(site);
    for (const { hash, size } of files) {
      this.hold(crawler, hash);
      this.#file(hash).sites.add(site);
      const key = crawler + hash;
      if (!this.#reported.has(key)) this.#reported.set(key, { hash, size, crawler, run: this.run });
    }
    this.pace.add(endedMs);
    this.#revision += 1;
  }

  /** A copy may be reported before the outcome that names the file arrives. */
  hold(member: string, hash: string, isHeld = true): void {
    const file = this.#file(hash);
    const { holders } = file;
    if (holders.has(member) === isHeld) return;
    if (isHeld) holders.add(member);
    else holders.delete(member);
    this.#changedFiles.add(file);
    this.#revision += 1;
  }

  /** The rejection may arrive before the outcome. */
  reject(member: string, outcome: OutcomeName): void {
    this.#rejections.add(rejectionKey(member, outcome));
    this.#changed.add(outcome.site);
    this.#revision += 1;
  }

  isRejectedBy(member: string, outcome: OutcomeName): boolean {
    return this.#rejections.size > 0 && this.#rejections.has(rejectionKey(member, outcome));
  }

  get siteCount(): number {
    return this.#outcomes.size;
  }

  sites(): Iterable<string> {
    return this.#outcomes.keys();
  }

  outcomesOf(site: string): readonly SiteOutcome[] {
    return this.#outcomes.get(site) ?? [];
  }

  holdersOf(hash: string): ReadonlySet<string> {
    return this.#files.get(hash)?.holders ?? NONE;
  }

  /** Those of one crawler are in the order of its reports. */
  files(): Iterable<Omit<CampaignFile, "holders">> {
    return this.#reported.values();
  }

  /** The sites whose outcomes or holders have changed since the last call. */
  takeChanged(): ReadonlySet<string> {
    const changed = this.#changed;
    for (const { sites } of this.#changedFiles) for (const site of sites) changed.add(site);
    this.#changedFiles.clear();
    this.#changed = new Set();
    return changed;
  }

  #file(hash: string): KnownFile {
    const file = this.#files.get(hash) ?? { holders: new Set(), sites: new Set() };
    this.#files.set(hash, file);
    return file;
  }
}
