/**
 * Runs on a former primary that has become a replica. It offers its ledger, the SQLite database of what OpenSearch holds,
 * for download until the new primary has taken it. The new primary then need not index everything again.
 */
import { createReadStream, existsSync } from "node:fs";
import type { Readable } from "node:stream";
import type { OpenSearchConfig } from "../../../contract/config/opensearch.ts";
import type { LedgerIdentity, OfferedLedger } from "../../../model/replicas/member-api.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { removeDatabase } from "../../index/schema.ts";
import { LedgerThread } from "./ledger-thread.ts";

/**
 * After each request for the ledger (the database of what OpenSearch holds), the former primary expects another one for this
 * long, and delays a shutdown. A new primary that still wants the ledger asks again within this time.
 */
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
  /** Until this time of `performance.now()`, another download request from the new primary is expected. */
  #wantedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(parts: OfferParts) {
    ({ openSearch: this.#file, catalog: this.#catalog } = dataFiles(parts.dataDir));
    this.#parts = parts;
  }

  /**
   * Begins to prepare the ledger (the database of what OpenSearch holds) for download, by adding the catalog's list of files
   * to it. That runs in the background, so that the change of primary does not wait. Call this before this process starts to
   * follow the new primary, which may replace the catalog.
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

  /** Whether the new primary is downloading the ledger (the database of what OpenSearch holds), or may be about to. */
  get isWanted(): boolean {
    return this.#transfers > 0 || performance.now() < this.#wantedUntilMs;
  }

  async describe(): Promise<OfferedLedger | undefined> {
    const offered = await this.#sealed;
    if (offered !== undefined) this.#wantedUntilMs = performance.now() + INTEREST_MS;
    return offered;
  }

  /**
   * Streams the ledger (the database of what OpenSearch holds) from the byte offset `start`.
   *
   * @returns `undefined` if no ledger with this id is on offer
   */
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
   * Deletes the ledger (the database of what OpenSearch holds) if it has this id. It must not stay on a replica, because it
   * has titles and texts of pages, which later withdrawals would not remove.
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
   * Checks regularly whether this ledger (the database of what OpenSearch holds) may still write to its index there, and
   * deletes it when it may not, usually because the new primary has taken over. The new primary's request to delete it is
   * not enough: that is sent only once, and not at all after a failover.
   */
  async #discardOnceSpent(): Promise<void> {
    const { signal } = this.#stop;
    let ledger: LedgerIdentity | undefined = await this.#sealed;
    while (!signal.aborted && existsSync(this.#file)) {
      try {
        ledger ??= await this.#identity();
        if (ledger === undefined || !(await this.#mayWrite(ledger))) return this.#delete();
      } catch {
        // The check is repeated after the pause. Nothing is logged, because the node's status already reports that
        // OpenSearch or the volume fails.
      }
      await background.pause(CHECK_EVERY_MS, { signal }).catch(() => undefined);
    }
  }

  /**
   * Reads from the ledger (the database of what OpenSearch holds) which index it belongs to. Needed only if preparing the
   * ledger for download has failed, which otherwise gives the same facts. `undefined` if the ledger is unreadable.
   */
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
