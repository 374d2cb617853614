/** The peers whose policies have copied this archive's files: what they have last reported, and telling them of changes. */
import { isDeepStrictEqual } from "node:util";
import type { PeerCaller } from "../../../archive/caller.ts";
import { POLICY_HOLDER } from "../../../archive/copies/policy-copies.ts";
import { type CachedEdits, type EditService, internalEdit } from "../../../archive/edits/edits.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { ReconcileQueue, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import { type HolderReport, HolderReportSchema } from "../../../protocol/copy-sources.ts";
import { SYNC_LIMITS } from "../../../protocol/sync-messages.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import type { Statements } from "./statements.ts";

const isReport = lazyValidator(HolderReportSchema);

export interface PolicyHoldersParts {
  readonly edits: Pick<EditService, "write" | "presentId">;
  readonly stored: Pick<CachedEdits, "get" | "all">;
  readonly calls: Pick<PeerCalls, "json">;
  readonly statements: Pick<Statements, "versionOf" | "stampOf">;
  /** The node ids of the trusted peers. */
  readonly partners: () => readonly string[];
  readonly logger: Pick<Logger, "warn">;
}

export interface PolicyHolder {
  readonly nodeId: string;
  /** `undefined` unless it is trusted, and has applied the latest restrictions. */
  readonly report: HolderReport | undefined;
}

const BATCH_MS = 300;
const CALL_MS = 10_000;
/** For each collection. Anyone can become an untrusted peer, so those are neither stored nor unlimited. */
const MAX_UNTRUSTED = 64;

export class PolicyHolders {
  readonly #parts: PolicyHoldersParts;
  /** By collection and node id: the holders that ask for restrictions, with the stamp of those that they know of. */
  readonly #told = new Map<string, Map<string, string | undefined>>();
  readonly queue = new ReconcileQueue({
    keys: () => this.#told.keys(),
    reconcile: (collection, signal) => this.#announce(collection, signal),
    onError: (err) => this.#parts.logger.warn({ err }, "could not tell the holders of copies of a change; will retry"),
  });

  constructor(parts: PolicyHoldersParts) {
    this.#parts = parts;
  }

  /** Call it once the stored values are loaded. */
  load(): void {
    for (const { key, value } of this.#parts.stored.all()) {
      const [collection = "", nodeId = ""] = key.split("/");
      if (isReport(value)) this.#toldOf(collection).set(this.#parts.edits.presentId(nodeId), undefined);
    }
  }

  changed(): void {
    for (const collection of this.#told.keys()) this.queue.add(collection, BATCH_MS);
  }

  async list(collection: string, signal: AbortSignal): Promise<readonly PolicyHolder[]> {
    const { edits, stored, statements, partners } = this.#parts;
    const version = await statements.versionOf(collection, true, signal);
    const trusted = new Set(partners());
    const holders = new Map<string, HolderReport | undefined>();
    for (const { key, value } of stored.all().filter((one) => one.key.startsWith(`${collection}/`))) {
      const nodeId = edits.presentId(key.slice(collection.length + 1));
      const isCurrent = trusted.has(nodeId) && isReport(value) && value.applied === version;
      holders.set(nodeId, isCurrent ? value : holders.get(nodeId));
    }
    return Array.from(holders, ([nodeId, report]) => ({ nodeId, report }));
  }

  /** The trusted holders that have last reported that they show the copies more widely than this archive allows. */
  widening(): readonly { readonly collection: string; readonly nodeId: string }[] {
    const { edits, stored, partners } = this.#parts;
    const widening = stored.all().flatMap(({ key, value }) => {
      const [collection = "", holder = ""] = key.split("/");
      const nodeId = edits.presentId(holder);
      // A report under the present id replaces those under former ones.
      const isReplaced = holder !== nodeId && isReport(stored.get(`${collection}/${nodeId}`)?.value);
      return !isReplaced && isReport(value) && value.widened && partners().includes(nodeId)
        ? { collection, nodeId }
        : [];
    });
    return [...new Map(widening.map((one) => [`${one.collection}/${one.nodeId}`, one])).values()];
  }

  /** Stores that the peer has copies. A full volume must not keep it from getting files, so this never rejects. */
  async note({ nodeId, isTrusted }: PeerCaller, collection: string, report?: HolderReport): Promise<void> {
    const { edits, stored, logger } = this.#parts;
    const key = `${collection}/${nodeId}`;
    const before = stored.get(key)?.value;
    const value = report
      ? { applied: report.applied, overruled: report.overruled, widened: report.widened, keeps: report.keeps }
      : (before ?? {});
    if (!isTrusted || isDeepStrictEqual(value, before)) return;
    await edits
      .write(internalEdit(POLICY_HOLDER, key, value))
      .catch((err: unknown) => logger.warn({ err, collection, peer: nodeId }, "could not note a holder of copies"));
  }

  /** @param stamp - as of before the response that the peer gets */
  asked({ nodeId, isTrusted }: PeerCaller, collection: string, stamp: string): void {
    const told = this.#toldOf(collection);
    const hasRoom = isTrusted || told.has(nodeId) || told.size < this.#parts.partners().length + MAX_UNTRUSTED;
    if (hasRoom) told.set(nodeId, stamp);
    this.queue.add(collection, BATCH_MS);
  }

  #toldOf(collection: string): Map<string, string | undefined> {
    return this.#told.getOrInsert(collection, new Map());
  }

  /** A holder that misses this learns of the change when it next asks. */
  async #announce(collection: string, signal: AbortSignal): Promise<Requeue> {
    const { statements, calls } = this.#parts;
    const stamp = await statements.stampOf(collection, signal);
    const told = this.#toldOf(collection);
    for (const [peer] of [...told].filter(([, known]) => known !== stamp)) {
      told.set(peer, stamp);
      const call = { method: "POST", path: "/sync", body: { collection, have: [], withheld: true } } as const;
      const within = anySignal([signal, AbortSignal.timeout(CALL_MS)]);
      // Not awaited: a holder that is slow must not delay the next change for the others.
      calls.json(peer, call, { maxBytes: SYNC_LIMITS.requestBytes, signal: within }).catch(() => undefined);
    }
    return undefined;
  }
}
