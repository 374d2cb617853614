/** Manages existing copies: audits the copies of peers, promises to keep local ones, and frees local ones. */

import type { KeyObject } from "node:crypto";
import type {
  ArchiveServices,
  BlobContents,
  HoldingQueries,
  StoredFiles,
  WaczReceipt,
  WithdrawalService,
} from "../../../archive/archive.ts";
import type { FileHistory } from "../../../archive/history/file-history.ts";
import { collectionOf, isIndexed } from "../../../archive/history/listed-names.ts";
import type { IngestReceipt } from "../../../archive/ingest/ingest-service.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { AUDIT, type AuditFindings } from "../../../protocol/audit.ts";
import { isPromised, RETAIN, type SignedReceipt, signReceipt } from "../../../protocol/receipt.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import { shuffled } from "../../peers/shuffled.ts";
import type { FreedCopy } from "../wanted/calls.ts";
import type { WantedStore } from "../wanted/store.ts";
import type { AuditedFile, AuditOutcome } from "./audit-peer.ts";
import type { AuditResults } from "./audit-results.ts";
import { type AuditPace, Audits } from "./audits.ts";
import type { CopyEvidence } from "./copy-evidence.ts";
import { CopyError } from "./errors.ts";
import { freeCopy } from "./free-copy.ts";
import { Promises } from "./promises.ts";

export interface CopyKeepingParts {
  readonly archive: {
    readonly holdings: Pick<HoldingQueries, "sample" | "heldOf" | "holders" | "withdrawnOf">;
    readonly contents: BlobContents;
    readonly stored: Pick<StoredFiles, "check" | "sourceOf">;
    readonly withdrawals: Pick<WithdrawalService, "withdraw">;
    readonly history: Pick<FileHistory, "states" | "readmit">;
    readonly policyCopies: Pick<ArchiveServices["policyCopies"], "own" | "sourcesOf">;
    readonly edits: Pick<ArchiveServices["edits"], "get" | "list" | "write">;
  };
  readonly store: Pick<WantedStore, "call" | "exists">;
  readonly calls: Pick<PeerCalls, "json">;
  readonly signer: () => { readonly nodeId: string; readonly serviceKey: KeyObject };
  readonly serviceKeyOf: (peer: string) => KeyObject | undefined;
  /** Node ids of the configured peers that are not suspended. */
  readonly peers: () => readonly string[];
  /** Whether the peer is explicitly trusted. */
  readonly isTrusted: (peer: string) => boolean;
  readonly nameOf?: ((peer: string) => string) | undefined;
  readonly auditResults: AuditResults;
  readonly evidence: () => CopyEvidence;
  /** Aborts background work. */
  readonly lifetime: AbortSignal;
  /** The collections whose files are audited. An audit reveals the hash of a local file to the peer. */
  readonly collections: () => readonly string[];
  readonly mayAudit: (peer: string, collection: string) => boolean;
  /** Node ids of the owner and the other holders; `undefined` if the collection is not a mirror. */
  readonly sourcesOf: (collection: string) => readonly string[] | undefined;
  /** Whether other archives mirror a collection of this one. */
  readonly hasMirrors: (collection: string) => boolean;
  /** How many other nodes must hold a file of the collection before this node may free its copy. */
  readonly minCopiesOf: (collection: string) => number;
  readonly audited: (outcome: AuditOutcome) => void;
  readonly logger: Logger;
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
  readonly random: () => number;
}

const CALL_MS = 30_000;
/** Leaves time to respond within `CALL_MS`. */
const CHECK_MS = 20_000;
const MAX_LISTED = 1_000;

export class CopyKeeping {
  readonly #parts: CopyKeepingParts;
  readonly #promises: Promises;
  readonly #audits: Audits;
  readonly #checks = new Semaphore(2);
  /** The collections that are being freed or removed as a whole. */
  readonly #leaving = new Set<{ readonly name: string }>();

  constructor(parts: CopyKeepingParts) {
    this.#parts = parts;
    const { archive, store, nowMs } = parts;
    const holds = async (hash: string) =>
      (await archive.holdings.holders(hash, AbortSignal.timeout(CALL_MS))).some(
        ({ collection, blob }) =>
          blob.fault === undefined &&
          isIndexed(collection) &&
          ![...this.#leaving].some(({ name }) => name === collectionOf(collection)),
      );
    this.#promises = new Promises({ edits: archive.edits, store, nowMs, holds });
    // Picked individually: at run time `archive` has more properties than this type, including a different
    // `collections`.
    const { holdings, contents, stored } = archive;
    const record: CopyEvidence["record"] = (...audit) => parts.evidence().record(...audit);
    this.#audits = new Audits({ ...parts, holdings, contents, stored, record });
  }

  /** Audits peers until the signal aborts. */
  async run(pace: AuditPace, signal: AbortSignal): Promise<void> {
    await this.#parts.auditResults.load();
    await this.#audits.run(pace, signal);
  }

  readonly audit: Audits["ask"] = (...audit) => this.#audits.ask(...audit);

  /** A peer's audit results. */
  findings(peer: string): AuditFindings {
    return this.#parts.auditResults.of(peer);
  }

  /**
   * Verifies a file, and promises a peer to keep it.
   *
   * @returns `undefined` if the file is not stored here, is damaged or is being freed
   * @throws {StorageError}
   */
  async retain(hash: string, peer: string, days: number): Promise<SignedReceipt | undefined> {
    const { nodeId, serviceKey } = this.#parts.signer();
    const isIntact = await this.#checkInTime(hash);
    if (isIntact === false) return undefined;
    const times = await this.#promises.give(hash, days);
    const signed = times && signReceipt({ hash, holder: nodeId, for: peer, ...times }, serviceKey);
    return signed && { ...signed, ...(isIntact && { verified: true }) };
  }

  /** @returns `undefined` if it takes too long. The check then continues, and its result reaches the copy map */
  async #checkInTime(hash: string): Promise<boolean | undefined> {
    const { archive, lifetime } = this.#parts;
    const deadline = AbortSignal.timeout(CHECK_MS);
    try {
      const permit = await this.#checks.acquire("", deadline);
      return await unlessAborted(archive.stored.check(hash, lifetime, true).finally(permit.release), deadline);
    } catch (error) {
      if (deadline.aborted) return undefined;
      throw error;
    }
  }

  /**
   * Deletes the local copy once enough peers promise to keep the file. A replication policy copies it back if too few
   * copies remain.
   *
   * @param maxCopies - set when an excess copy is removed automatically: this many peers must keep the file, and files
   * ingested here are never freed. If absent, the policies' `minCopies` applies
   * @returns the node ids of these peers; `undefined` if the collection does not hold the file
   * @throws {CopyError} {@link StorageError} the signal's reason
   */
  async free(
    collection: string,
    hash: string,
    signal: AbortSignal,
    maxCopies?: number,
  ): Promise<readonly string[] | undefined> {
    const { archive, store, peers, isTrusted, random, nowMs } = this.#parts;
    const minCopies = maxCopies ?? this.#parts.minCopiesOf(collection);
    const size = await this.freeableBytes(collection, hash, signal);
    if (size === undefined) return undefined;
    const sources = this.#parts.sourcesOf(collection);
    const parts = {
      promises: this.#promises,
      peers: () => shuffled(sources ?? peers(), random),
      isTrusted,
      nameOf: this.#parts.nameOf,
      obtainPromise: (peer: string) => this.#obtainPromise(peer, { collection, hash, size }, signal),
      deleteCopy: async (holders: readonly string[]) => {
        // Recorded first, so that a crash between the two steps does not lose track of who keeps the file.
        const copy = { collection, hash, size, atMs: nowMs(), holders, onlyCopy: maxCopies !== undefined };
        if (!(await store.call("freed", copy))) throw new CopyError("SENT_HERE", { hash });
        await archive.withdrawals.withdraw(collection, hash, signal, { cause: "freed" });
      },
    };
    return freeCopy(parts, { hash, minCopies }, signal);
  }

  /** Throws what `free` throws before it asks peers. @returns `undefined` if the collection does not hold the file */
  async freeableBytes(collection: string, hash: string, signal: AbortSignal): Promise<number | undefined> {
    const { archive, store } = this.#parts;
    const held = (await archive.holdings.holders(hash, signal)).find((one) => one.collection === collection);
    if (held === undefined) return undefined;
    const source = await archive.stored.sourceOf(hash);
    if (source !== undefined) throw new CopyError("IN_PLACE", { hash, source });
    if (this.#parts.hasMirrors(collection)) {
      const copies = await archive.policyCopies.sourcesOf({ collection, hashes: [hash] }, signal);
      if (copies.get(hash) !== undefined) throw new CopyError("HAS_SOURCE", { hash });
    }
    const sources = this.#parts.sourcesOf(collection);
    if (sources && (await store.call("originalsAmong", { collection, hashes: [hash] })).length > 0) {
      throw new CopyError("HAS_ORIGINALS", { hash });
    }
    await this.#promises.checkUnpromised(hash);
    return held.blob.size;
  }

  readonly openPromises: Promises["open"] = (signal) => this.#promises.open(signal);

  /** The promise for a file of the collection that ends last, if any still binds. @throws {StorageError} */
  async lastPromiseIn(collection: string, signal: AbortSignal): Promise<{ hash: string; until: string } | undefined> {
    const open = [...(await this.#promises.open(signal))].sort(([, a], [, b]) => b - a);
    for (let at = 0; at < open.length; at += MAX_LISTED) {
      const page = open.slice(at, at + MAX_LISTED);
      const held = await this.#parts.archive.holdings.heldOf(
        collection,
        page.map(([hash]) => hash),
        signal,
      );
      const found = page.find(([hash]) => held.has(hash));
      if (found !== undefined) return { hash: found[0], until: new Date(found[1]).toISOString() };
    }
    return undefined;
  }

  /** Gives no promises for the files of a collection until the result is disposed. Call it before reading the open ones. */
  stopPromising(name: string): Disposable {
    const entry = { name };
    this.#leaving.add(entry);
    return { [Symbol.dispose]: () => void this.#leaving.delete(entry) };
  }

  /**
   * Wraps the services for uploads, crawls and sources. Files ingested through them are owned by this archive: they
   * follow no source and are never freed by a policy, even if a policy had copied them earlier.
   */
  owning({
    uploads,
    intake,
  }: Pick<ArchiveServices, "uploads" | "intake">): Pick<ArchiveServices, "uploads" | "intake"> {
    return {
      uploads: {
        upload: async (body, options, signal) =>
          this.#own(options.collection, await uploads.upload(body, options, signal)),
      },
      intake: {
        ...intake,
        take: async (file, options) => this.#own(options.collection, await intake.take(file, options)),
        takeInPlace: async (file, options, signal) =>
          this.#own(options.collection, await intake.takeInPlace(file, options, signal)),
        ingestWacz: async (file, options, signal) =>
          this.#own(options.collection, await intake.ingestWacz(file, options, signal)),
      },
    };
  }

  async #own<R extends IngestReceipt | Pick<WaczReceipt, "files">>(collection: string, receipt: R): Promise<R> {
    const { store } = this.#parts;
    const files: readonly IngestReceipt[] = "files" in receipt ? receipt.files : [receipt];
    // Only files that already existed can be known to policies.
    const hashes = files.flatMap(({ hash, created }) => (created ? [] : hash));
    if (hashes.length === 0) return receipt;
    await this.#parts.archive.policyCopies.own(collection, hashes);
    if (store.exists) await store.call("own", { collection, hashes });
    return receipt;
  }

  /** Also forgets that a policy has copied or freed the file. See `WithdrawalService`. */
  readonly withdraw: WithdrawalService["withdraw"] = async (collection, hash, signal, options) => {
    const { archive, store } = this.#parts;
    if (store.exists) await store.call("forgetFreed", { collection, hash });
    return archive.withdrawals.withdraw(collection, hash, signal, options);
  };

  /** Early releases listed freed copies only on the volume. Call it before anything reports withdrawals to peers. */
  async journalEarlyFreed(): Promise<void> {
    const { archive, store, logger } = this.#parts;
    if (!store.exists) return;
    try {
      for (
        let page = await store.call("earlyFreed", undefined);
        page.length > 0;
        page = await store.call("earlyFreed", page.at(-1))
      ) {
        for (const [collection, files] of Map.groupBy(page, (file) => file.collection)) {
          const hashes = files.map(({ hash }) => hash);
          const states = await archive.history.states(collection, hashes);
          await archive.history.readmit(
            collection,
            hashes.filter((hash) => states.get(hash)?.isCauseUnknown),
          );
        }
      }
    } catch (error) {
      logger.warn({ err: error }, "cannot record the copies that an early release freed, so they count as withdrawn");
    }
  }

  /** Freed copies that have not been copied back, newest first. @throws {StorageError} */
  async freed(signal: AbortSignal): Promise<readonly FreedCopy[]> {
    const { store, archive } = this.#parts;
    const all = await store.call("listFreed", MAX_LISTED);
    const gone = new Map<string, ReadonlySet<string>>();
    for (const [collection, copies] of Map.groupBy(all, (copy) => copy.collection)) {
      const hashes = copies.map(({ hash }) => hash);
      gone.set(collection, await archive.holdings.withdrawnOf(collection, hashes, signal));
    }
    return all.filter(({ collection, hash }) => gone.get(collection)?.has(hash));
  }

  /** See `FreeCopyParts`. */
  async #obtainPromise(peer: string, file: AuditedFile, signal: AbortSignal): Promise<boolean> {
    const { calls, serviceKeyOf, signer, nowMs } = this.#parts;
    const outcome = await this.#audits.ask(peer, file, signal);
    if (outcome === "absent") return false;
    if (outcome !== "passed") throw new Error(AUDIT_FAILURES[outcome]);
    const evidence = (await this.#parts.evidence().of(file.collection, [file.hash])).get(file.hash);
    if (evidence?.unreliable.has(peer)) throw new Error("it has failed audits, or does not verify its copies");
    const call = { method: "POST", path: `/blob/${file.hash}/retain`, body: { until_days: RETAIN.days } } as const;
    const waiting = anySignal([signal, AbortSignal.timeout(CALL_MS)]);
    const { status, body } = await calls.json(peer, call, { maxBytes: RETAIN.responseBytes, signal: waiting });
    if (status !== 200) throw new Error(`it does not promise to keep it (${status})`);
    const expected = { hash: file.hash, holder: peer, for: signer().nodeId, days: RETAIN.days, nowMs: nowMs() };
    const key = serviceKeyOf(peer);
    if (key === undefined || !isPromised(body, expected, key)) {
      throw new Error("its promise has an invalid signature, or the clocks differ by days");
    }
    // An audit is only a sample, unless the file is smaller than its range.
    if (file.size <= AUDIT.rangeBytes || body.verified === true || evidence?.verified.has(peer)) return true;
    throw new Error("its copy is not verified: see the copy map");
  }
}

const AUDIT_FAILURES: Readonly<Record<Exclude<AuditOutcome, "passed" | "absent">, string>> = {
  wrong: "its copy differs",
  late: "it did not respond in time",
  offline: "it cannot be reached",
  refused: "it does not let this archive read the file",
  unclear: "it could not prove that it has it",
};
