/** Copy maps with their real stores and messages, over catalogs in memory and calls without a network. */

import { hash } from "node:crypto";
import { join } from "node:path";
import type { BlobChanges } from "../../../node/src/archive/archive.ts";
import { FileEvents } from "../../../node/src/archive/storage/file-events.ts";
import type { CopyMap } from "../../../node/src/contract/reports/copy-map.ts";
import { type CollectionConfig, DEFAULT_COLLECTION } from "../../../node/src/contract/settings/collections.ts";
import { type CopyMapComponents, createCopyMap } from "../../../node/src/federation/copy-map/create-copy-map.ts";
import type { CopyMapParts, CopyPolicy } from "../../../node/src/federation/copy-map/parts.ts";
import { CollectionLoop } from "../../../node/src/federation/mirrors/loop/collection-loop.ts";
import type { PeerCall } from "../../../node/src/federation/peers/peer-calls.ts";
import { PeerError } from "../../../node/src/platform/outgoing/errors.ts";
import { COPY_LISTS, type CollectionRef, type ListQuery } from "../../../node/src/protocol/copy-lists.ts";

export const FILE_BYTES = 1_000;
export const hashOf = (file: number): string => hash("sha256", String(file));
const NEVER = new AbortController().signal;

/** An archive with one collection. Files are numbers. */
export class MappedArchive {
  readonly nodeId: string;
  readonly file: string;
  collections: readonly CollectionConfig[];
  policies: readonly CopyPolicy[] = [];
  mirrors: readonly string[] = [];
  /** Negative: the withdrawal of that file. The position is the sequence number. */
  journal: number[] = [];
  epoch = "first";
  receivedMs: number;
  /** Files whose bytes have changed. Only a check or an audit notices it. */
  readonly rotten = new Set<string>();
  readonly freed = new Set<string>();
  readonly refused = new Set<string>();
  /** Files with captures that it hides. */
  readonly hidden = new Set<string>();
  isPlain = false;
  /** It claims to verify, and finds nothing. */
  isCareless = false;
  /** Its checks say nothing about the files. */
  isUnreadable = false;
  /** How it answers every audit. */
  auditOutcome: "absent" | "unclear" | "refused" | undefined;
  /** How it answers the audit of a rotten file. */
  rottenOutcome: "wrong" | "absent" | "unclear" = "wrong";
  #damaged: ReadonlySet<string> = new Set();
  #verified: (hash: string) => void = () => {};
  #running: CopyMapComponents | undefined;
  #loop: CollectionLoop | undefined;
  readonly #events = new FileEvents();
  readonly #network: MappedArchives;

  constructor(network: MappedArchives, name: string, collection: Partial<CollectionConfig>) {
    this.#network = network;
    this.nodeId = hash("sha256", name);
    this.file = join(network.folder, `${name}.db`);
    this.collections = [{ ...DEFAULT_COLLECTION, name: "news", ...collection }];
    this.receivedMs = network.nowMs();
  }

  get collection(): string {
    return this.collections[0]?.name ?? "";
  }

  get service(): CopyMapComponents["service"] {
    return (this.#running as CopyMapComponents).service;
  }

  /** The archives on whose copy of a file placement does not rely. */
  async unreliable(file: number): Promise<readonly string[]> {
    const evidence = await this.#running?.evidence.of(this.collection, [hashOf(file)]);
    return [...(evidence?.get(hashOf(file))?.unreliable ?? [])];
  }

  async map(): Promise<CopyMap> {
    return (await this.service.map(this.collection, NEVER)) as CopyMap;
  }

  add(files: Iterable<number>): this {
    for (const file of files) this.journal.push(file);
    this.#events.notify();
    return this;
  }

  repair(file: number): void {
    this.rotten.delete(hashOf(file));
    this.#damaged = new Set([...this.#damaged].filter((one) => one !== hashOf(file)));
    this.#verified(hashOf(file));
  }

  async start(): Promise<void> {
    this.#loop = new CollectionLoop({ warn: () => {} });
    this.#running = createCopyMap(this.#parts(this.#loop));
    await this.#loop.start();
    await this.#running.component.start(NEVER);
  }

  async stop(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    await running?.component.stop(NEVER);
    await this.#loop?.stop();
  }

  /** Stands in for the timers that would have fired in skipped time. */
  wake(): void {
    this.#events.notify();
    this.#loop?.queue.add(this.collection);
  }

  async respond(caller: string, { path, body }: PeerCall): Promise<{ status: number; body: unknown }> {
    if (this.#running === undefined) throw new PeerError("UNREACHABLE", { endpoint: path, reason: "it is stopped" });
    const { responder } = this.#running;
    const from = { nodeId: caller, isTrusted: true, mayCopy: () => !this.refused.has(caller) };
    if (path === COPY_LISTS.verifyPath)
      return { status: 202, body: await responder.verify(from, body as CollectionRef, NEVER) };
    const { collections } = body as { collections: readonly ListQuery[] };
    return { status: 200, body: { collections: await responder.lists(from, collections, NEVER) } };
  }

  #changes({ after, limit, epoch = this.epoch }: { after: number; limit: number; epoch?: string | undefined }) {
    if (epoch !== this.epoch) return { epoch: this.epoch, blobs: undefined };
    const page = this.journal.slice(after, after + limit);
    const withdrawn = page.filter((file) => file < 0);
    const receivedAt = new Date(this.receivedMs).toISOString();
    const held = page.filter((file) => file > 0 && !withdrawn.includes(-file));
    return {
      epoch,
      blobs: held.map((file) => ({ hash: hashOf(file), size: FILE_BYTES, receivedAt })),
      withdrawn: withdrawn.map((file) => ({ hash: hashOf(-file) })),
      next: after + page.length,
      more: after + page.length < this.journal.length,
    } as unknown as BlobChanges;
  }

  #parts(loop: CollectionLoop): CopyMapParts {
    const network = this.#network;
    const damaged = Object.defineProperty({ snapshot: this.#damaged }, "snapshot", { get: () => this.#damaged });
    return {
      file: this.file,
      collections: () => this.collections,
      policiesOf: () => this.policies,
      mirrorsOf: () => this.mirrors,
      loop,
      isInDoubt: () => false,
      onPeerChange: () => {},
      onPlanChange: () => {},
      mayCopy: (peer) => !this.refused.has(peer),
      isWithheld: async (_collection, file) => this.hidden.has(file),
      nodeId: () => this.nodeId,
      currentId: (nodeId) => nodeId,
      nameOf: (nodeId) => nodeId,
      peerOf: (peer) => ({
        isConfigured: true,
        isTrusted: true,
        answers: network.answers(peer),
        isPlain: network.get(peer).isPlain,
      }),
      calls: { json: (peer, call) => network.call(this.nodeId, peer, call) },
      audit: async (peer, file) => {
        const holder = network.get(peer);
        const outcome = holder.auditOutcome ?? (holder.rotten.has(file.hash) ? holder.rottenOutcome : "passed");
        await this.#running?.evidence.record(peer, file, outcome);
        return outcome;
      },
      holdings: {
        changes: async (_collection, page) => this.#changes(page),
        nextChange: () => this.#events.next,
        withdrawnOf: async () => new Set(this.journal.flatMap((file) => (file < 0 ? hashOf(-file) : []))),
        filesOf: async () => [],
      },
      stored: {
        damaged,
        total: async () => ({ files: 0, bytes: 0 }),
        onVerified: (listener) => {
          this.#verified = listener;
        },
        check: async (file) => {
          if (this.isUnreadable) throw new Error("the storage does not respond");
          const isIntact = this.isCareless || !this.rotten.has(file);
          if (isIntact) this.#verified(file);
          else this.#damaged = new Set([...this.#damaged, file]);
          if (!isIntact) this.#events.notify();
          return isIntact;
        },
      },
      history: { freedOf: async () => this.freed },
      nowMs: network.nowMs,
      monotonicMs: () => performance.now() + network.skippedMs,
      logger: { debug: () => {}, warn: () => {}, error: () => {} },
    };
  }
}

export class MappedArchives implements AsyncDisposable {
  readonly folder: string;
  /** Each request, with the bytes of both bodies and the number of entries in the response. */
  readonly traffic: { readonly from: string; readonly to: string; readonly bytes: number; readonly entries: number }[] =
    [];
  /** The archives that the others know to be down. */
  readonly dead = new Set<string>();
  #skippedMs = 0;
  readonly #archives = new Map<string, MappedArchive>();

  constructor(folder: string) {
    this.folder = folder;
  }

  /** Added to both clocks of all archives. */
  get skippedMs(): number {
    return this.#skippedMs;
  }

  set skippedMs(ms: number) {
    this.#skippedMs = ms;
    for (const archive of this.#archives.values()) archive.wake();
  }

  readonly nowMs = (): number => Date.now() + this.skippedMs;

  create(name: string, collection: Partial<CollectionConfig> = {}): MappedArchive {
    const archive = new MappedArchive(this, name, collection);
    this.#archives.set(archive.nodeId, archive);
    return archive;
  }

  /** Its collection has the archive's name. */
  mirror(name: string, owner: MappedArchive): MappedArchive {
    return this.create(name, { name, mirror: { owner: owner.nodeId, collection: owner.collection, custodians: [] } });
  }

  get(nodeId: string): MappedArchive {
    return this.#archives.get(nodeId) as MappedArchive;
  }

  answers(nodeId: string): boolean {
    return !this.dead.has(nodeId);
  }

  async start(): Promise<void> {
    await Promise.all([...this.#archives.values()].map((archive) => archive.start()));
  }

  async call(from: string, to: string, call: PeerCall) {
    const { status, body } = await this.get(to).respond(from, call);
    const text = JSON.stringify(body ?? null);
    const bytes = JSON.stringify(call.body ?? "").length + text.length;
    this.traffic.push({ from, to, bytes, entries: text.split('"hash"').length - 1 });
    return { status, headers: {}, body: JSON.parse(text) as unknown };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#archives.values()].map((archive) => archive.stop()));
  }
}
