/** What one archive has answered for the sites of a check. It takes 13 bytes for each site, whatever a peer sends. */

import type { SiteSummary } from "../../../archive/services/site-summaries.ts";
import type { ArchiveState } from "./limits.ts";
import type { CheckedArchive } from "./schemas.ts";

const [UNANSWERED, COMPLETE, PARTIAL] = [0, 1, 2];

export class Answers {
  readonly archive: Pick<CheckedArchive, "nodeId" | "name" | "trust" | "protocol">;
  state: ArchiveState = "asking";
  problem: string | undefined;
  readonly #kinds: Uint8Array;
  readonly #pages: Uint32Array;
  readonly #newest: Float64Array;
  #answered = 0;
  #held = 0;

  /** @param sites - 0 for an archive that is not asked */
  constructor(archive: Answers["archive"], sites: number) {
    this.archive = archive;
    this.#kinds = new Uint8Array(sites);
    this.#pages = new Uint32Array(sites);
    this.#newest = new Float64Array(sites);
  }

  get status(): CheckedArchive {
    const { archive, state, problem } = this;
    return { ...archive, state, answered: this.#answered, held: this.#held, ...(problem !== undefined && { problem }) };
  }

  /** Once for each site. @param at - its position in the list */
  set(at: number, { pages, newest = "0", more = false }: SiteSummary): void {
    this.#kinds[at] = more ? PARTIAL : COMPLETE;
    this.#pages[at] = pages;
    this.#newest[at] = Number(newest);
    this.#answered += 1;
    if (pages > 0) this.#held += 1;
  }

  isComplete(at: number): boolean {
    return (this.#kinds[at] ?? UNANSWERED) === COMPLETE;
  }

  pages(at: number): number {
    return this.#pages[at] ?? 0;
  }

  /** 14 digits as a number. */
  newest(at: number): number {
    return this.#newest[at] ?? 0;
  }
}
