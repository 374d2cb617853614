/** What the manual promises about a mirrored collection whose rules change, written without any code of the node. Pure. */

/** Each is the only page of a file. */
export const RULED_PAGES = [0, 1, 2, 3, 4, 5] as const;

export interface Rules {
  readonly access: "Public" | "Private";
  readonly excluded: readonly number[];
}

export class RuleModel {
  #byRules: ReadonlySet<number> = new Set();
  #withdrawn = new Set<number>();
  /** Hidden when the archives last settled and ever since, so the holders can remind an owner that forgets it. */
  #known = { byRules: this.#byRules, withdrawn: new Set<number>() };
  /** Hidden at some time since the holders last consented. */
  #touched = new Set<number>();
  /** Archives that were blocked, or went back to an older state, since then. */
  readonly #disturbed = new Set<number>();

  /** The owner must hide these. */
  get hidden(): ReadonlySet<number> {
    return new Set([...this.#byRules, ...this.#withdrawn]);
  }

  set({ access, excluded }: Rules): void {
    this.#byRules = new Set(access === "Private" ? RULED_PAGES : excluded);
    this.#known.byRules = new Set([...this.#known.byRules].filter((page) => this.#byRules.has(page)));
    for (const page of this.#byRules) this.#touched.add(page);
  }

  withdraw(page: number): void {
    this.#withdrawn.add(page);
    this.#touched.add(page);
  }

  disturb(at: number): void {
    this.#disturbed.add(at);
  }

  rollBackOwner(): void {
    this.#byRules = this.#known.byRules;
    this.#withdrawn = new Set(this.#known.withdrawn);
  }

  /** The pages that a holder must show without anybody's consent: a restriction concerns nothing else. */
  unaffected(owner: number, holder: number): readonly number[] {
    if (this.#disturbed.has(owner) || this.#disturbed.has(holder)) return [];
    return RULED_PAGES.filter((page) => !this.#touched.has(page));
  }

  /** @param agreeing - the archives that now show exactly the pages `shown` */
  settle(shown: readonly number[], agreeing: readonly number[]): void {
    if (agreeing.length > 1) this.#known = { byRules: this.#byRules, withdrawn: new Set(this.#withdrawn) };
    this.#touched = new Set(RULED_PAGES.filter((page) => !shown.includes(page)));
    for (const at of agreeing) this.#disturbed.delete(at);
  }
}
