/** Keeps one index-only mirror complete: fetches the index of each file that its owner has signed. */
import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { IndexProgress } from "../../../contract/reports/copy-map.ts";
import { type MissingReason, shortageIn } from "../../../contract/reports/federation-reports.ts";
import type { MirrorHolder } from "../../../contract/reports/mirror-status.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import { Throttle } from "../../../platform/limits/throttle.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { type CollectionRef, recordRules } from "../../../protocol/collection-record.ts";
import { FILE_INDEX } from "../../../protocol/file-index.ts";
import type { PeerCalls, PeerDirectory } from "../../peers/peer-calls.ts";
import { missingReasonOf } from "../../sync/errors.ts";
import type { MirrorFiles } from "../../sync/mirrors/mirror-source.ts";
import type { ExposedFiles } from "../../sync/policies/exposed-files.ts";
import type { FollowedMirror, FollowedMirrors } from "../follow/mirrors.ts";
import type { CollectionLoop } from "../loop/collection-loop.ts";
import type { CollectionRecords } from "../records/interfaces.ts";
import { fetchIndex } from "./fetch-index.ts";
import type { IndexFiles } from "./index-files.ts";

export interface IndexRunParts {
  readonly services: Pick<ArchiveServices, "intake" | "history" | "withdrawnPages" | "stored">;
  readonly records: Pick<CollectionRecords, "get" | "listedFiles" | "signedFiles">;
  readonly followed: Pick<FollowedMirrors, "get" | "noteShortage">;
  readonly loop: CollectionLoop;
  readonly indexFiles: IndexFiles;
  readonly exposed: ExposedFiles;
  readonly calls: Pick<PeerCalls, "json">;
  readonly directory: PeerDirectory;
  /** Folder for temporary files. The next start removes those that a crash leaves. */
  readonly spoolFolder: string;
  /** Of one index. */
  readonly maxBytes: number;
  readonly logger: Pick<Logger, "warn">;
}

export class IndexRun {
  readonly #parts: IndexRunParts;
  readonly #name: string;
  readonly #ref: CollectionRef;
  readonly #throttle: Throttle;
  /** Files whose index is missing or damaged, or may have more captures now. */
  readonly #wanted = new Set<string>();
  /** Sources and files whose index could not be used. Each costs its sender an extraction, so they wait for a renewal. */
  readonly #unusable = new Set<string>();
  #stored: Awaited<ReturnType<IndexFiles["of"]>> = new Map();
  /** The record whose files were last compared with the stored ones. */
  #listed: { readonly version: number; readonly head: string | undefined } | undefined;
  #restrictions = "";
  #renewalDueMs = 0;
  #isRecheckDue = false;
  /** Set with each renewal, because an earlier attempt may have reached only sources of version 1. */
  #isUpgradeDue = false;
  /** Why the last pass left files missing. */
  #reason: MissingReason | undefined;

  constructor(parts: IndexRunParts, name: string, ref: CollectionRef) {
    this.#parts = parts;
    this.#name = name;
    this.#ref = ref;
    this.#throttle = new Throttle(
      () => parts.followed.get(name)?.setting.bandwidth,
      () => performance.now(),
    );
  }

  /** `undefined` until the files of the record in force are known. */
  get progress(): IndexProgress | undefined {
    const version = this.#listed?.version;
    if (version === undefined || version !== this.#current?.version) return undefined;
    return { version, files: this.#stored.size, missingFiles: this.#wanted.size };
  }

  get files(): MirrorFiles {
    const counts = { missingFiles: this.#wanted.size, missingBytes: 0, filesElsewhere: 0, sources: [] };
    if (this.progress === undefined) return { ...counts, state: "Pending" };
    if (this.#wanted.size === 0) return { ...counts, state: "Synced" };
    const reason = this.#reason;
    return reason === undefined ? { ...counts, state: "Syncing" } : { ...counts, state: "Incomplete", reason };
  }

  /** Makes the next pass compare all files again, for example because a withdrawal has ended. */
  recheck(): void {
    this.#isRecheckDue = true;
  }

  /** @returns whether files are still missing that it has tried to fetch @throws {IngestError} @throws {StorageError} */
  async pass(signal: AbortSignal): Promise<boolean> {
    try {
      this.#reason = await this.#fetchWanted(signal);
      return this.#reason !== undefined;
    } catch (error) {
      this.#reason = missingReasonOf(error);
      if (signal.aborted) return false;
      throw error;
    } finally {
      this.#parts.followed.noteShortage(this.#name, shortageIn(this.#reason));
    }
  }

  get #current(): FollowedMirror | undefined {
    const mirror = this.#parts.followed.get(this.#name);
    return mirror?.isCurrent === true && mirror.getsFiles ? mirror : undefined;
  }

  async #fetchWanted(signal: AbortSignal): Promise<MissingReason | undefined> {
    await this.#list(signal);
    this.#addDamaged();
    this.#addOutdated();
    const failed = new Set<string>();
    let reason: MissingReason = "no-holder";
    for (const original of this.#wanted) {
      const mirror = this.#current;
      if (mirror === undefined || mirror.setting.suspend === true) return undefined;
      const sources = this.#sourcesOf(mirror).filter(({ nodeID }) => !failed.has(nodeID));
      if (sources.length === 0) return "holder-offline";
      if (await this.#isExposed(original, signal)) reason = "access-wider";
      else await this.#fetch(original, { owner: mirror.owner, sources, failed }, signal);
      await this.#list(signal);
    }
    if (this.#wanted.size === 0) return undefined;
    return failed.size > 0 ? "holder-offline" : reason;
  }

  /** Brings the wanted files up to date with the record in force. */
  async #list(signal: AbortSignal): Promise<void> {
    const { records, loop, indexFiles } = this.#parts;
    const stored = records.get(this.#ref);
    if (this.#current === undefined || stored === undefined) return;
    const { version, feed } = stored.record;
    const isRenewalDue = performance.now() >= this.#renewalDueMs;
    if (version === this.#listed?.version && !this.#isRecheckDue && !isRenewalDue) return;
    using _turn = await loop.queue.turn(this.#name, signal);
    if (this.#isRecheckDue) this.#listed = undefined;
    this.#isRecheckDue = false;
    this.#stored = await indexFiles.of(this.#name, signal);
    await this.#addListed(signal);
    this.#renewPartial(JSON.stringify(recordRules(stored.record)), isRenewalDue);
    const signed = await records.signedFiles(this.#ref, [...this.#wanted], signal);
    for (const file of this.#wanted) if (!signed.has(file)) this.#wanted.delete(file);
    this.#listed = { version, head: feed?.head };
  }

  async #addListed(signal: AbortSignal): Promise<void> {
    for await (const files of this.#parts.records.listedFiles(this.#ref, this.#listed?.head, signal)) {
      for (const file of files) if (!this.#stored.has(file)) this.#wanted.add(file);
    }
  }

  /** No peer has the bytes of an index file, so the repair of stored files cannot fetch them. */
  #addDamaged(): void {
    const { damaged } = this.#parts.services.stored;
    if (damaged.size === 0) return;
    for (const [file, { hash }] of this.#stored) if (damaged.has(hash)) this.#wanted.add(file);
  }

  /** Replaces the stored indexes of version 1. */
  #addOutdated(): void {
    const mirror = this.#current;
    if (!this.#isUpgradeDue || mirror === undefined || this.#sourcesOf(mirror).length === 0) return;
    this.#isUpgradeDue = false;
    for (const [file, { version }] of this.#stored) if (version === 1) this.#wanted.add(file);
  }

  /** What was hidden may be shown after a change of the rules or the withdrawn pages, and embargoes end with time. */
  #renewPartial(rules: string, isDue: boolean): void {
    const pages = this.#parts.services.withdrawnPages.of(this.#name).map(({ id }) => id);
    const restrictions = `${rules} ${pages.join()}`;
    if (restrictions === this.#restrictions && !isDue) return;
    this.#restrictions = restrictions;
    this.#renewalDueMs = performance.now() + DAY_MS;
    this.#unusable.clear();
    this.#isUpgradeDue = true;
    for (const [file, { isPartial }] of this.#stored) if (isPartial) this.#wanted.add(file);
  }

  /** An index cannot be checked against the signed hash, so holders other than the owner must be trusted. */
  #sourcesOf({ holders, owner }: FollowedMirror): readonly MirrorHolder[] {
    const known = new Map(this.#parts.directory.known().map((peer) => [peer.nodeId, peer]));
    return holders.filter(({ nodeID }) => {
      const { features = [], isTrusted = false } = known.get(nodeID) ?? {};
      return features.includes(FILE_INDEX.version2Feature) && (isTrusted || nodeID === owner);
    });
  }

  /** @param from.failed - gets the sources that are not asked again in this pass */
  async #fetch(
    original: string,
    from: { readonly owner: string; readonly sources: readonly MirrorHolder[]; readonly failed: Set<string> },
    signal: AbortSignal,
  ): Promise<void> {
    const { services, loop, indexFiles, spoolFolder, logger } = this.#parts;
    if (!(await this.#isAccepted(original, signal))) return void this.#wanted.delete(original);
    const stored = { collection: this.#name, sha256: this.#stored.get(original)?.hash };
    const checkRoom = (bytes: number) =>
      services.intake.checkRoom(bytes, { ...stored, origin: { kind: "peer", via: "mirror" } });
    const parts = { ...this.#parts, throttle: this.#throttle, checkRoom };
    const path = join(spoolFolder, `${randomUUID()}.spool`);
    await using _removed = { [Symbol.asyncDispose]: () => rm(path, { force: true }) };
    for (const source of from.sources) {
      const key = `${source.nodeID} ${original}`;
      if (this.#unusable.has(key)) continue;
      const wanted = { source, original, isOwner: source.nodeID === from.owner, path };
      const file = await fetchIndex(parts, wanted, signal).catch((error: unknown) => {
        if (signal.aborted || !isOfPeer(error)) throw error;
        logger.warn({ err: error, mirror: this.#name, peer: source.nodeID }, "could not fetch the index of a file");
        from.failed.add(source.nodeID);
        return undefined;
      });
      if (file === "unusable") this.#unusable.add(key);
      if (typeof file !== "object") continue;
      using _turn = await loop.queue.turn(this.#name, signal);
      if (!(await this.#mayStore(original, signal))) return;
      if (await this.#isAccepted(original, signal)) await indexFiles.store(this.#name, file, signal);
      this.#wanted.delete(original);
      return;
    }
  }

  /** Rules and withdrawals may have changed during the transfer. */
  async #mayStore(hash: string, signal: AbortSignal): Promise<boolean> {
    return !(await this.#isExposed(hash, signal)) && this.#current !== undefined;
  }

  async #isExposed(hash: string, signal: AbortSignal): Promise<boolean> {
    return !this.#stored.has(hash) && (await this.#parts.exposed(this.#name, [hash], signal)).has(hash);
  }

  /** A withdrawal that the owner has ended still applies until the holder consents. */
  async #isAccepted(hash: string, signal: AbortSignal): Promise<boolean> {
    const { records, services } = this.#parts;
    if (!(await records.signedFiles(this.#ref, [hash], signal)).has(hash)) return false;
    return (await services.history.state({ collection: this.#name, hash }, signal)).mayCopyHere;
  }
}

const isOfPeer = (error: unknown): boolean =>
  error instanceof Error && (error.name === "PeerError" || error.name === "TimeoutError");
