/** Audits peers in the background, one file at a time. An audit reads only a few bytes on either side. */

import { randomBytes } from "node:crypto";
import type { HoldingQueries } from "../../../archive/archive.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";
import type { AuditChallenge } from "../../../protocol/audit.ts";
import { shuffled } from "../../peers/shuffled.ts";
import { type AuditedFile, type AuditOutcome, type AuditParts, auditPeer, challengeOf } from "./audit-peer.ts";
import type { AuditResults, Verdict } from "./audit-results.ts";
import type { CopyEvidence } from "./copy-evidence.ts";

export interface AuditsParts extends AuditParts {
  readonly holdings: Pick<HoldingQueries, "sample">;
  readonly collections: () => readonly string[];
  /** Absent: every peer may copy all of `collections`. */
  readonly mayAudit?: (peer: string, collection: string) => boolean;
  /** Node ids of the peers that may be audited. */
  readonly peers: () => readonly string[];
  readonly auditResults: AuditResults;
  readonly audited: (outcome: AuditOutcome) => void;
  readonly record: CopyEvidence["record"];
  readonly logger: Pick<Logger, "warn" | "error">;
}

export interface AuditPace {
  /** Delay before the first audit. */
  readonly restMs: number;
  /** Mean interval between audits. */
  readonly pauseMs: number;
}

/** 144 audits a day: enough for each of 30 peers to pass a hundred in three weeks. */
export const AUDIT_PACE: AuditPace = { restMs: 10 * 60_000, pauseMs: 10 * 60_000 };
/** Maximum number of peers tried until one has the file. */
const MAX_PEERS_PER_FILE = 5;

interface Challenge {
  readonly peer: string;
  readonly file: AuditedFile;
  readonly challenge: AuditChallenge;
}

export class Audits {
  readonly #parts: AuditsParts;
  /** Challenges that timed out, by peer. Each is repeated once before it counts as a fault. */
  readonly #timedOut = new Map<string, Challenge>();

  constructor(parts: AuditsParts) {
    this.#parts = parts;
  }

  /** Runs until the signal aborts. */
  async run({ restMs, pauseMs }: AuditPace, signal: AbortSignal): Promise<void> {
    const { random, logger } = this.#parts;
    try {
      await background.pause(restMs, { signal, ref: false });
      for (;;) {
        await this.#auditNext(signal).catch((error: unknown) => {
          if (!signal.aborted) logger.error({ err: error }, "could not audit peers; will retry");
        });
        await background.pause(pauseMs * (0.5 + random()), { signal, ref: false });
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  /** Audits a peer for one file, and adds the outcome to the evidence. @throws as `auditPeer` */
  async ask(peer: string, file: AuditedFile, signal: AbortSignal): Promise<AuditOutcome> {
    return this.#audit({ peer, file, challenge: challengeOf(file, this.#parts.random) }, signal);
  }

  async #auditNext(signal: AbortSignal): Promise<void> {
    const { peers, random, auditResults, mayAudit } = this.#parts;
    const [retry] = this.#timedOut.values();
    if (retry !== undefined) return void (await this.#audit(retry, signal));
    // Each wrong response makes this node read its whole copy, so a peer that failed is skipped for a day.
    const eligible = peers().filter((peer) => !auditResults.wasWrong(peer));
    const file = eligible.length === 0 ? undefined : await this.#randomFile(signal);
    if (file === undefined) return;
    const allowed = eligible.filter((peer) => mayAudit?.(peer, file.collection) !== false);
    const requested = shuffled(allowed, random).slice(0, MAX_PEERS_PER_FILE);
    for (const peer of requested) if ((await this.ask(peer, file, signal)) !== "absent") return;
  }

  async #randomFile(signal: AbortSignal): Promise<AuditedFile | undefined> {
    const { holdings, random } = this.#parts;
    const collections = this.#parts.collections();
    const collection = collections[Math.floor(random() * collections.length)] ?? "";
    const from = randomBytes(32).toString("hex");
    const found = (await holdings.sample(collection, from, signal)) ?? (await holdings.sample(collection, "", signal));
    return found && { collection, ...found };
  }

  async #audit(requested: Challenge, signal: AbortSignal): Promise<AuditOutcome> {
    const { audited, logger } = this.#parts;
    const { peer, file } = requested;
    const isRepeated = this.#timedOut.get(peer) === requested;
    // Removed first: if the local file has become unreadable, this challenge would otherwise block all others.
    if (isRepeated) this.#timedOut.delete(peer);
    const outcome = await auditPeer(this.#parts, requested, signal);
    audited(outcome);
    if (outcome === "late" && !isRepeated) this.#timedOut.set(peer, requested);
    else if (outcome === "passed" || outcome === "wrong" || outcome === "late") {
      await this.#record(peer, outcome, file.hash);
      if (outcome === "wrong") {
        const message = "a peer failed an audit because its copy differs: notify its operator";
        logger.warn({ peer, hash: file.hash }, message);
      }
    }
    await this.#parts.record(peer, file, outcome);
    return outcome;
  }

  /** A full volume must not prevent freeing space, which starts with an audit. */
  async #record(peer: string, verdict: Verdict, hash: string): Promise<void> {
    const { auditResults, peers, logger } = this.#parts;
    await auditResults.note(peer, verdict, hash, peers()).catch((error: unknown) => {
      logger.error({ err: error }, "could not save an audit result; it is kept in memory until the node stops");
    });
  }
}
