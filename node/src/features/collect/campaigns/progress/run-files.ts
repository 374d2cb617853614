/** The files of one run: who has reported them, who holds them, and the ids of the outcomes that name them. */
import { NumberList } from "../reports/number-list.ts";
import type { CampaignFile } from "./campaign-files.ts";

export type ReportedFile = Pick<CampaignFile, "hash" | "size" | "crawler">;

type Members = ReadonlySet<string>;

interface KnownFile {
  /** Its crawlers, and the members that have copied it. */
  holders: Members;
  crawlers: Members;
  /** -1: no outcome names it. */
  lastRange: number;
}

const NOBODY: Members = new Set();
/** Many members can form any number of sets. */
const SHARED_SETS = 1_000;

export class RunFiles {
  /** By hash. */
  readonly #files = new Map<string, KnownFile>();
  readonly #reported: ReportedFile[] = [];
  /** Ranges of ids. Those of a file are linked from the last to the first; `previous` is one higher than the index. */
  readonly #ranges = { first: new NumberList(), last: new NumberList(), previous: new NumberList() };
  /** Most files have the same members. */
  readonly #sets = new Map<string, Members>();
  /** A file may belong to any number of sites, and change its holders any number of times. */
  readonly #changed = new Set<KnownFile>();

  /** Once for each crawler, in the order of its reports. */
  get reported(): readonly ReportedFile[] {
    return this.#reported;
  }

  /** Often the same object for files with the same holders. */
  holdersOf(hash: string): Members {
    return this.#files.get(hash)?.holders ?? NOBODY;
  }

  /** @param id - of the crawler's outcome that names it */
  add(crawler: string, { hash, size }: Omit<ReportedFile, "crawler">, id: number): void {
    const file = this.#fileOf(hash);
    this.hold(crawler, hash, true);
    if (!file.crawlers.has(crawler)) {
      file.crawlers = this.#toggled(file.crawlers, crawler);
      this.#reported.push({ hash, size, crawler });
    }
    const { first, last, previous } = this.#ranges;
    if (file.lastRange < 0 || last.get(file.lastRange) !== id - 1) {
      previous.push(file.lastRange + 1);
      file.lastRange = first.push(id);
    }
    last.set(file.lastRange, id);
  }

  /** @returns whether that is a change */
  hold(member: string, hash: string, isHeld: boolean): boolean {
    const file = this.#fileOf(hash);
    if (file.holders.has(member) === isHeld) return false;
    file.holders = this.#toggled(file.holders, member);
    if (file.lastRange >= 0) this.#changed.add(file);
    return true;
  }

  /** The ids of the outcomes whose files have changed their holders since the last call; `undefined` if there are more. */
  takeChanged(most: number): ReadonlySet<number> | undefined {
    const { first, last, previous } = this.#ranges;
    const [files, ids] = [[...this.#changed], new Set<number>()];
    this.#changed.clear();
    for (const { lastRange } of files) {
      for (let range = lastRange; range >= 0; range = previous.get(range) - 1) {
        for (let id = first.get(range); id <= last.get(range); id += 1) if (ids.add(id).size > most) return undefined;
      }
    }
    return ids;
  }

  #fileOf(hash: string): KnownFile {
    const known = this.#files.get(hash);
    if (known !== undefined) return known;
    const file = { holders: NOBODY, crawlers: NOBODY, lastRange: -1 };
    this.#files.set(hash, file);
    return file;
  }

  #toggled(members: Members, member: string): Members {
    const ids = members.has(member) ? [...members].filter((id) => id !== member) : [...members, member].sort();
    const key = ids.join();
    const toggled = this.#sets.get(key) ?? new Set(ids);
    if (this.#sets.size === SHARED_SETS) this.#sets.clear();
    this.#sets.set(key, toggled);
    return toggled;
  }
}
