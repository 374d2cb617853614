/** Audits a sample of the files that each holder claims: once a day, sooner after a doubt, and after "Verify now". */

import type { HolderState } from "../../contract/copy-map.ts";
import { TokenBuckets } from "../../platform/limits/token-buckets.ts";
import { background } from "../../platform/scheduling/background.ts";
import type { Holding } from "./holder-exchange.ts";
import type { CopyMapParts } from "./parts.ts";
import { VALID_MS } from "./plan.ts";
import type { SizedFile } from "./store/calls.ts";

const SAMPLE_FILES = 3;
const AUDITED: readonly HolderState[] = ["current", "unverified", "unproven"];
/** Half of what a peer allows, because freeing a copy needs audits too. */
const RATE = { perSecond: 0.5, burst: 5 };

type AuditsParts = Pick<CopyMapParts, "audit" | "nodeId" | "nowMs" | "monotonicMs" | "logger">;

export class HolderAudits {
  readonly #parts: AuditsParts;
  readonly #rates: TokenBuckets;

  constructor(parts: AuditsParts) {
    this.#parts = parts;
    this.#rates = new TokenBuckets(RATE, parts.monotonicMs);
  }

  isDue({ holder }: Holding): boolean {
    const nowMs = this.#parts.monotonicMs();
    const { verification: run } = holder;
    const isVerifying = run?.state === "running" || (run?.state === "waiting" && run.starts_at === undefined);
    return holder.audits.isDue(nowMs, isVerifying) && AUDITED.includes(holder.stateAt(nowMs));
  }

  /** Never fails. */
  async run(holding: Holding, signal: AbortSignal): Promise<void> {
    const { monotonicMs, logger } = this.#parts;
    const { collection, holder } = holding;
    const at = { collection: collection.name, peer: holder.peer };
    holder.audits.begin(monotonicMs());
    try {
      const results: (boolean | undefined)[] = [];
      for (const file of await collection.call("auditSample", { ...at, limit: SAMPLE_FILES }))
        results.push(await this.#audit(holding, file, signal));
      const count = (result: boolean) => results.filter((one) => one === result).length;
      holder.audits.end({ files: results.length, passed: count(true), failed: count(false) }, monotonicMs());
      await collection.call("setDoubts", { ...at, ...holder.audits.doubts });
    } catch (error) {
      if (!signal.aborted) logger.warn({ ...at, err: error }, "could not audit a holder");
    }
  }

  /** @returns whether it passed; `undefined` if that was inconclusive */
  async #audit({ collection, holder }: Holding, file: SizedFile, signal: AbortSignal): Promise<boolean | undefined> {
    const { audit, nodeId, nowMs, logger } = this.#parts;
    const { peer } = holder;
    const at = { collection: collection.name, peer };
    for (let waitMs = this.#rates.take(peer); waitMs > 0; waitMs = this.#rates.take(peer))
      await background.pause(waitMs, { signal, ref: false });
    const outcome = await audit(peer, { ...file, collection: collection.name }, signal);
    // A mirror serves every file to its owner. To others, a holder may deny a file that it has.
    const isOwed = collection.owner === nodeId() && !holder.isSameName;
    if (outcome !== "passed" && outcome !== "wrong" && !(outcome === "absent" && isOwed)) return undefined;
    const isPassed = outcome === "passed";
    if (!isPassed) logger.warn({ ...at, hash: file.hash }, "a holder failed an audit: notify its operator");
    await collection.call("recordAudit", { ...at, ...file, isPassed, atMs: nowMs(), validSinceMs: nowMs() - VALID_MS });
    collection.revision += 1;
    return isPassed;
  }
}
