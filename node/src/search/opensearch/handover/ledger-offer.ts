/** The former primary's side of a handover: as a replica, it keeps its ledger ready until the new primary has taken it. */
import { createReadStream, existsSync } from "node:fs";
import type { Readable } from "node:stream";
import type { LedgerIdentity, OfferedLedger } from "../../../contract/member-api.ts";
import type { OpenSearchConfig } from "../../../contract/opensearch.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { removeDatabase } from "../../index/schema.ts";
import { LedgerThread } from "./ledger-thread.ts";

/** The ledger counts as wanted for this long after a request. A new primary that wants it asks again within this time. */
const INTEREST_MS = 10_000;
const CHECK_EVERY_MS = 10_000;
const CHUNK_BYTES = 1024 ** 2;

interface OfferParts {
  readonly dataDir: string;
  readonly config: OpenSearchConfig;
  /** Node id of the archive. */
  readonly owner: () => string;
  readonly logger: Pick<Logger, "warn">;
}

export class LedgerOffer implements Component {
  readonly name = "offer of the ledger";
  readonly #file: string;
  readonly #catalog: string;
  readonly #parts: OfferParts;
  readonly #stop = new AbortController();
  #checking: Promise<void> | undefined;
  #sealed: Promise<OfferedLedger | undefined> = Promise.resolve(undefined);
  #transfers = 0;
  /** Monotonic time. */
  #wantedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(parts: OfferParts) {
    ({ openSearch: this.#file, catalog: this.#catalog } = dataFiles(parts.dataDir));
    this.#parts = parts;
  }

  /**
   * Begins to seal the ledger in the background, so that the switchover does not wait. Call this before the replica
   * rejoins, which may replace the catalog.
   */
  async start(): Promise<void> {
    if (!existsSync(this.#file)) return;
    this.#wantedUntilMs = performance.now() + INTEREST_MS;
    this.#sealed = this.#seal().catch((err: unknown) => {
      this.#parts.logger.warn({ err }, "cannot offer the ledger of OpenSearch to the new primary");
      return undefined;
    });
    this.#checking = this.#discardOnceSpent();
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#checking;
  }

  /** Whether the new primary is fetching the ledger, or may be about to. */
  get isWanted(): boolean {
    return this.#transfers > 0 || performance.now() < this.#wantedUntilMs;
  }

  async describe(): Promise<OfferedLedger | undefined> {
    const offered = await this.#sealed;
    if (offered !== undefined) this.#wantedUntilMs = performance.now() + INTEREST_MS;
    return offered;
  }

  /** @returns `undefined` unless this ledger is offered */
  async read(id: string, start: number): Promise<Readable | undefined> {
    if ((await this.#sealed)?.id !== id) return undefined;
    this.#transfers += 1;
    const content = createReadStream(this.#file, { start, highWaterMark: CHUNK_BYTES });
    return content.once("close", () => {
      this.#transfers -= 1;
      this.#wantedUntilMs = performance.now() + INTEREST_MS;
    });
  }

  /**
   * Deletes the ledger. It must not stay on a replica, because it has titles and texts of pages, which later withdrawals
   * would not remove.
   */
  async discard(id: string): Promise<void> {
    if ((await this.#sealed)?.id === id) this.#delete();
  }

  #delete(): void {
    this.#sealed = Promise.resolve(undefined);
    this.#wantedUntilMs = Number.NEGATIVE_INFINITY;
    removeDatabase(this.#file);
  }

  /**
   * Deletes the ledger once it can no longer write to its index. This is needed because the new primary sends its release
   * only once, and not at all after a failover.
   */
  async #discardOnceSpent(): Promise<void> {
    const { signal } = this.#stop;
    let ledger: LedgerIdentity | undefined = await this.#sealed;
    while (!signal.aborted && existsSync(this.#file)) {
      try {
        ledger ??= await this.#identity();
        if (ledger === undefined || !(await this.#mayWrite(ledger))) return this.#delete();
      } catch {
        // The node's status already reports that OpenSearch or the volume fails.
      }
      await background.pause(CHECK_EVERY_MS, { signal }).catch(() => undefined);
    }
  }

  /** Reads the identity of a ledger that could not be sealed. `undefined` if it is unreadable. */
  async #identity(): Promise<LedgerIdentity | undefined> {
    await using thread = new LedgerThread();
    return await thread.run("identity", this.#file).catch(() => undefined);
  }

  async #mayWrite(ledger: LedgerIdentity): Promise<boolean> {
    const { config, owner } = this.#parts;
    const [{ OpenSearchClient }, { RemoteIndex }] = await Promise.all([
      import("../client.ts"),
      import("../remote-index.ts"),
    ]);
    await using client = new OpenSearchClient(config);
    const index = new RemoteIndex(client, { ...ledger, config, owner: owner() }, this.#stop.signal);
    return (await index.isWritable()) === true;
  }

  async #seal(): Promise<OfferedLedger> {
    await using thread = new LedgerThread();
    return await thread.run("seal", { file: this.#file, catalog: this.#catalog });
  }
}
