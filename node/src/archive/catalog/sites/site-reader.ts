/** Summarises sites in a thread of its own, so that a long list does not delay the look-ups of readers. */
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { ThreadPool } from "../../../platform/threads/thread-pool.ts";
import type { SiteSummary, SiteSummaryRequest } from "../../services/site-summaries.ts";
import type { Audience } from "../../services/view.ts";
import type { PageWithdrawalService } from "../../services/withdrawal-service.ts";
import type { HiddenCaptures } from "../../withdrawals/hidden-captures.ts";
import { showsWholeFiles } from "../../withdrawals/withheld.ts";
import { ruleSetOf } from "../rule-set.ts";
import type { RestrictedSitesInput } from "./restricted-sites.ts";

export interface SummariesInput extends Omit<SiteSummaryRequest, "collections"> {
  readonly collections: readonly {
    readonly config: CollectionConfig;
    readonly withdrawn: readonly HiddenCaptures[] | undefined;
  }[];
}

// A type, not an interface: it must fit the index signature of the calls.
export type SiteCalls = {
  readonly summaries: (input: SummariesInput) => readonly SiteSummary[];
  readonly restricted: (input: RestrictedSitesInput) => readonly boolean[];
};

export interface SiteReaderDeps {
  /** The file of the catalog. */
  readonly database: string;
  readonly collections: () => Promise<readonly CollectionConfig[]>;
  readonly withdrawnPages: Pick<PageWithdrawalService, "hidden" | "hiddenWithConversions">;
}

const THREAD = { name: "site summaries", threads: 1, queue: 16, idleMs: 30_000 };
const LIMIT_MS = 30_000;

/** Its methods throw `ThreadError` and `StorageError`. */
export class SiteReader {
  readonly #deps: SiteReaderDeps;
  readonly #thread: ThreadPool<SiteCalls>;

  constructor(deps: SiteReaderDeps) {
    this.#deps = deps;
    const url = new URL("./sites.worker.ts", import.meta.url);
    this.#thread = new ThreadPool({ ...THREAD, url, workerData: deps.database });
  }

  /** Of the first sites, at least one: as many as fit into the time and size of one call. */
  async of(
    { collections: names, ...request }: SiteSummaryRequest,
    signal: AbortSignal,
  ): Promise<readonly SiteSummary[]> {
    // An index preserves nothing, so it does not make a site archived.
    const collections = (await this.#deps.collections())
      .filter(({ name, mirror }) => names.includes(name) && mirror?.isIndexOnly !== true)
      .map((config) => ({ config, withdrawn: this.#deps.withdrawnPages.hiddenWithConversions(config.name)?.ranges() }));
    return this.#thread.run("summaries", { ...request, collections }, { signal, limitMs: LIMIT_MS });
  }

  /** For each site, whether this archive may withhold captures of peers from the audience (`withheld.ts`). */
  async restricted(keys: readonly string[], audience: Audience, signal: AbortSignal): Promise<readonly boolean[]> {
    const all = await this.#deps.collections();
    const now = new Date();
    const hidings = [...this.#deps.withdrawnPages.hidden, ...all.map((one) => ruleSetOf(one, now))];
    const hidden = hidings.flatMap((hiding) => hiding.ranges());
    const closed = all.filter((one) => !showsWholeFiles(one, audience)).map(({ name }) => name);
    return this.#thread.run("restricted", { keys, hidden, closed }, { signal, limitMs: LIMIT_MS });
  }

  close(): Promise<void> {
    return this.#thread.close();
  }
}
