/** Audits a sample of the files that each holder claims: once a day, sooner after a doubt, and after "Verify now". */

import type { HolderState } from "../../contract/reports/copy-map.ts";
import { TokenBuckets } from "../../platform/limits/token-buckets.ts";
import { background } from "../../platform/scheduling/background.ts";
import type { AuditOutcome } from "../sync/replication/audit-peer.ts";
import type { Holding } from "./holder-exchange.ts";
import type { CopyMapParts } from "./parts.ts";
import { VALID_MS } from "./plan.ts";
import type { AuditResult, SizedFile } from "./store/calls.ts";

const AUDITED: readonly HolderState[] = ["current", "unproven"];
const UNANSWERED: readonly AuditOutcome[] = ["late", "offline", "unclear"];
/** Half of what a peer allows, because freeing a copy needs audits too. */
const RATE = { perSecond: 0.5, burst: 5 };

interface AuditsParts
  extends Pick<CopyMapParts, "audit" | "isWithheld" | "nodeId" | "nowMs" | "monotonicMs" | "logger"> {
  readonly signal: AbortSignal;
}

export class HolderAudits {
  readonly #parts: AuditsParts;
  readonly #rates: TokenBuckets;

  constructor(parts: AuditsParts) {
    this.#parts = parts;
    this.#rates = new TokenBuckets(RATE, parts.monotonicMs);
  }

  /** Monotonic. */
  dueMs({ holder }: Holding): number {
    const nowMs = this.#parts.monotonicMs();
    const { verification: run } = holder;
    const isVerifying = run?.state === "running" || (run?.state === "waiting" && run.starts_at === undefined);
    return AUDITED.includes(holder.stateAt(nowMs)) ? holder.audits.dueMs(isVerifying) : Number.POSITIVE_INFINITY;
  }

  /** Never fails. */
  async run(holding: Holding): Promise<void> {
    const { monotonicMs, logger, signal } = this.#parts;
    const { collection, holder } = holding;
    const at = { collection: collection.name, peer: holder.peer };
    holder.audits.begin(monotonicMs());
    try {
      const query = { ...at, disputed: collection.disputedAt(holder.peer), validSinceMs: this.#validSinceMs };
      const files = await collection.call("auditSample", query);
      collection.noteStored();
      for (const file of files) await this.#audit(holding, file, signal);
    } catch (error) {
      if (!signal.aborted) logger.warn({ ...at, err: error }, "could not audit a holder");
    }
  }

  /** Stores what an audit has proven, whichever part of the node asked for it. */
  async record(holding: Holding, hash: string, outcome: AuditOutcome): Promise<void> {
    const result = await this.#resultOf(holding, hash, outcome);
    if (result !== undefined) await this.#store(holding, hash, result);
  }

  async #resultOf(
    { collection, holder }: Holding,
    hash: string,
    outcome: AuditOutcome,
  ): Promise<AuditResult | undefined> {
    const { nodeId, isWithheld, signal } = this.#parts;
    if (outcome === "passed") return "passed";
    if (outcome === "wrong") return "failed";
    if (outcome === "absent") return "absent";
    if (outcome !== "refused") return undefined;
    // A mirror serves every file to its owner.
    if (collection.owner === nodeId() && !holder.isSameName) return "refused";
    return (await isWithheld(collection.config, hash, signal)) ? "exempt" : "refused";
  }

  get #validSinceMs(): number {
    return this.#parts.nowMs() - VALID_MS;
  }

  /** Only these audits keep to the holder's rate limit, so only here is a missing answer held against it. */
  async #audit(holding: Holding, file: SizedFile, signal: AbortSignal): Promise<void> {
    const { peer } = holding.holder;
    for (let waitMs = this.#rates.take(peer); waitMs > 0; waitMs = this.#rates.take(peer))
      await background.pause(waitMs, { signal, ref: false });
    const outcome = await this.#parts.audit(peer, { ...file, collection: holding.collection.name }, signal);
    if (UNANSWERED.includes(outcome)) await this.#store(holding, file.hash, "unanswered");
  }

  async #store({ collection, holder }: Holding, hash: string, result: AuditResult): Promise<void> {
    const { nowMs, monotonicMs, logger } = this.#parts;
    const at = { collection: collection.name, peer: holder.peer, hash };
    if (!(await collection.call("recordAudit", { ...at, result, atMs: nowMs() }))) return;
    collection.noteStored();
    if (result === "unanswered") holder.audits.unanswered(monotonicMs());
    if (result !== "failed" && result !== "absent" && result !== "refused") return;
    holder.audits.failed(monotonicMs());
    const verb = result === "refused" ? result : "failed";
    logger.warn(at, `a copy no longer counts, because its holder ${verb} an audit of it`);
  }
}
