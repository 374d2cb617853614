/**
 * Lets a newly promoted primary continue the former primary's index in OpenSearch, instead of rebuilding it. That needs the
 * ledger, the primary's database of what OpenSearch must hold. The new primary fetches the ledger, compares it with the
 * index, converts its file numbers to those of its own catalog, and makes itself the only writer of the index.
 *
 * Meanwhile the archive accepts changes, but nothing writes to the index. After a crash, the next start repeats some of the
 * steps. Import this file lazily.
 */
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { rename } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "../../../contract/coded-error.ts";
import type { OpenSearchConfig } from "../../../contract/config/opensearch.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import type { LedgerIdentity, OfferedLedger } from "../../../model/replicas/member-api.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { syncFolder } from "../../../platform/files/folder-sync.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import type { ExportOptions } from "../../index/indexer.ts";
import { removeDatabase } from "../../index/schema.ts";
import { OpenSearchClient } from "../client.ts";
import { type Fault, faultOf, OpenSearchError } from "../errors.ts";
import { ledgerSource, RemoteIndex } from "../remote-index.ts";
import { HandoverError } from "./errors.ts";
import { type FetchParts, fetchLedger, releaseLedger } from "./fetch-ledger.ts";
import { forgetPrimary } from "./former-primary.ts";
import { LedgerThread } from "./ledger-thread.ts";

export interface TakeOverParts extends Pick<FetchParts, "former" | "checkRoom" | "onOffer" | "onWaiting"> {
  readonly dataDir: string;
  readonly config: OpenSearchConfig;
  /** Node id of the archive. */
  readonly owner: string;
  /** Identifies how this process's catalog numbers its files. The epoch changes when the catalog is rebuilt. */
  readonly epoch: string;
  readonly captures: number;
  readonly whenWritable: () => Promise<void>;
  /** Called with the fault after each failed request to OpenSearch, and with `undefined` when OpenSearch works again. */
  readonly onFault: (fault: Fault | undefined) => void;
}

export interface HandoverResult extends Pick<ExportOptions, "servingGeneration"> {
  /** Why the former primary's index cannot be continued, so that a new one is built. Absent if it is continued. */
  readonly refusal?: string;
}

/**
 * How long the new primary waits for the former primary's ledger (its database of what OpenSearch holds). The limit grows
 * with the number of captures, so that it is about as long as a rebuild of the index would take.
 */
const PATIENCE = { msPerCapture: 1, minMs: 5 * 60_000, maxMs: DAY_MS } as const;
const RETRY = { firstMs: 500, maxMs: 15_000 } as const;
const RELEASE_MS = 2_000;

/**
 * Continues the former primary's index in OpenSearch if possible. Otherwise the result has a `refusal`, and this primary has
 * no ledger (database of what OpenSearch holds), so it will fill a new index from the start.
 *
 * @throws only when `signal` aborts
 */
export async function takeOverIndex(parts: TakeOverParts, signal: AbortSignal): Promise<HandoverResult> {
  await using takeOver = new TakeOver(parts, signal);
  const result = await takeOver.run().catch((error: unknown) => {
    signal.throwIfAborted();
    return { refusal: messageOf(error) };
  });
  // Delete the saved address of the former primary, which marks the takeover as unfinished. A failure is ignored: if the
  // volume cannot be written, the address stays, and the next start only repeats the attempt.
  await forgetPrimary(parts.dataDir).catch(() => undefined);
  await takeOver.release();
  return result;
}

class TakeOver implements AsyncDisposable {
  readonly #parts: TakeOverParts;
  readonly #signal: AbortSignal;
  readonly #client: OpenSearchClient;
  readonly #thread = new LedgerThread();
  readonly #source: string;
  #offered: OfferedLedger | undefined;

  constructor(parts: TakeOverParts, signal: AbortSignal) {
    this.#parts = parts;
    this.#signal = signal;
    this.#client = new OpenSearchClient(parts.config, parts.whenWritable);
    this.#source = ledgerSource(parts.config, parts.epoch);
  }

  async run(): Promise<HandoverResult> {
    const { dataDir, config, captures } = this.#parts;
    const { openSearch: own, ledgerHandover: folder, catalog } = dataFiles(dataDir);
    const [received, adopted] = [join(folder, "received.db"), join(folder, "adopted.db")];
    // The received ledger database has this name while its file numbers are converted to those of this catalog. A
    // half-converted database can look intact, so a leftover is recognised by this name, and deleted.
    const translating = join(folder, "translating.db");
    removeDatabase(translating);
    // Nothing needs to be fetched if this process already has a usable ledger database. That happens after a crash late in
    // the takeover, or if it was the primary before and no other primary has taken the index over since.
    const kept = (await this.#continued(own)) ?? (await this.#continued(adopted));
    if (kept !== undefined) return kept;

    if (!existsSync(received)) {
      const patienceMs = Math.min(PATIENCE.maxMs, Math.max(PATIENCE.minMs, captures * PATIENCE.msPerCapture));
      const onOffer = (offered: OfferedLedger): void => {
        this.#offered = offered;
        this.#parts.onOffer(offered);
      };
      const fetching = { ...this.#parts, folder, patienceMs, onOffer, nowMs: () => performance.now() };
      await fetchLedger(fetching, received, this.#signal);
    }

    const ledger = await this.#thread.run("check", received, this.#signal);
    if (ledger.source !== ledgerSource(config, ledger.epoch)) throw new HandoverError("OTHER_SOURCE", {});
    const index = this.#indexOf(ledger);
    await this.#patiently(async () => {
      const isWritable = await index.isWritable();
      if (isWritable === undefined) throw new HandoverError("NO_INDEX", { index: index.name });
      if (!isWritable) throw new HandoverError("OTHER_WRITER", { index: index.name });
      const found = await index.totals(ledger.pending);
      if (found.documents === ledger.totals.documents && found.checksum === ledger.totals.checksum) return;
      const counts = { expected: ledger.totals.documents, found: found.documents };
      throw new HandoverError("DIFFERENT", { index: index.name, ...counts });
    });

    const writer = randomBytes(6).toString("hex");
    await rename(received, translating);
    await this.#thread.run("adopt", { file: translating, catalog, source: this.#source, writer }, this.#signal);
    await rename(translating, adopted);
    await syncFolder(folder);
    await this.#patiently(async () => {
      // If the response to an earlier attempt was lost, the right to write has already moved to the new `writer`. The index
      // is then no longer writable under the former one, and nothing is left to do.
      if (await index.isWritable()) await index.passOn(writer);
    });
    const result = await this.#continued(adopted);
    if (result === undefined) throw new HandoverError("OTHER_WRITER", { index: index.name });
    return result;
  }

  /**
   * Tells the former primary to delete its copy of the ledger database. If the request fails, the former primary deletes the
   * copy by itself once the index in OpenSearch is taken over or replaced.
   */
  async release(): Promise<void> {
    if (this.#offered === undefined) return;
    const limit = anySignal([this.#signal, AbortSignal.timeout(RELEASE_MS)]);
    await releaseLedger(this.#parts.former, this.#offered.id, limit).catch(() => undefined);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#thread[Symbol.asyncDispose]();
    await this.#client[Symbol.asyncDispose]();
  }

  /**
   * Makes `file` this primary's ledger (database of what OpenSearch holds), if it was made for this catalog and
   * configuration, and OpenSearch still accepts it as the writer of its index. Otherwise deletes the file, and returns
   * `undefined`.
   */
  async #continued(file: string): Promise<HandoverResult | undefined> {
    const ledger = existsSync(file)
      ? await this.#thread.run("identity", file, this.#signal).catch(() => undefined)
      : undefined;
    this.#signal.throwIfAborted();
    const index = ledger?.source === this.#source ? this.#indexOf(ledger) : undefined;
    const isWritable = await this.#patiently(async () => index?.isWritable());
    if (ledger === undefined || index === undefined || isWritable !== true) {
      removeDatabase(file);
      return undefined;
    }
    const isServing = await this.#patiently(() => index.isServing());
    await rename(file, dataFiles(this.#parts.dataDir).openSearch);
    await syncFolder(this.#parts.dataDir);
    return isServing ? { servingGeneration: ledger.generation } : {};
  }

  #indexOf(ledger: LedgerIdentity): RemoteIndex {
    const request = async <T>(...sent: Parameters<OpenSearchClient["request"]>): Promise<T> => {
      await unlessAborted(this.#parts.whenWritable(), this.#signal);
      return this.#client.request<T>(...sent);
    };
    return new RemoteIndex({ request }, { ...this.#parts, ...ledger }, this.#signal);
  }

  /**
   * Repeats `work` as long as it fails with an error of OpenSearch. There is no limit, because the alternative, rebuilding
   * the index, would need OpenSearch too.
   */
  async #patiently<T>(work: () => Promise<T>): Promise<T> {
    for (let failures = 1; ; failures += 1) {
      try {
        const result = await work();
        this.#parts.onFault(undefined);
        return result;
      } catch (error) {
        if (!(error instanceof OpenSearchError)) throw error;
        this.#parts.onFault(faultOf(error));
      }
      await background.pause(backoffMs(RETRY, failures), { signal: this.#signal });
    }
  }
}
