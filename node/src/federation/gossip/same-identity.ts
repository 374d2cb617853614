/**
 * Detects another process that runs with this node's identity, for example after a data folder or a machine was cloned.
 * Peers keep one record per identity, so they reach sometimes one process and sometimes the other. Their peer lists then
 * contain a newer record of this node that it did not issue.
 */
import type { Report } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { checkPeerRecord } from "../../protocol/peer-record.ts";
import type { PeersPage } from "../../protocol/peers-page.ts";
import type { OwnRecordAccess } from "./gossip-parts.ts";

export interface SameIdentityParts {
  readonly own: Pick<OwnRecordAccess, "current">;
  readonly checkRecord: typeof checkPeerRecord;
  readonly nowMs: () => number;
  readonly logger: Pick<Logger, "error">;
  /** Sets a human-readable status message. */
  readonly note: Report;
}

const REMEDY =
  "Stop one of them, or give the copy its own identity: stop it and remove the folder keys/ and the file peer-record.json from its data folder";

export class SameIdentity {
  readonly #parts: SameIdentityParts;
  /** Earlier records are from a previous run of this node, even if its folder was restored from an older copy. */
  readonly #startedMs: number;
  /** The newest record checked so far. Peers repeat it in each of their lists. */
  #newestSeq = 0;
  #endpoint: string | undefined;

  constructor(parts: SameIdentityParts) {
    this.#parts = parts;
    this.#startedMs = parts.nowMs();
  }

  /** Never throws. */
  readonly onOwnRecord = (entry: PeersPage["peers"][number]): void => {
    const seq = (entry.record as { readonly seq?: unknown }).seq;
    if (typeof seq !== "number" || seq <= this.#newestSeq) return;
    this.#check(entry).catch(() => undefined);
  };

  async #check({ record, sig }: PeersPage["peers"][number]): Promise<void> {
    const { own, checkRecord, nowMs, logger, note } = this.#parts;
    const checked = checkRecord({ record, sig }, nowMs());
    if ("refused" in checked) return;
    const { seq, issued_at: issuedMs, endpoint } = checked.record;
    const mine = (await own.current()).record;
    if (checked.record.node_id !== mine.node_id) return;
    this.#newestSeq = Math.max(this.#newestSeq, seq);
    if (seq <= mine.seq || issuedMs < this.#startedMs || endpoint === this.#endpoint) return;
    this.#endpoint = endpoint;
    logger.error({ endpoint, own: mine.endpoint }, `another node runs with the same identity. ${REMEDY}`);
    note(`another node runs with the same identity, at ${endpoint}: peers may reach either of them. ${REMEDY}`);
  }
}
