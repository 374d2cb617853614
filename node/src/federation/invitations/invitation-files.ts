/**
 * Accepts the invitations that entries of peers name in `invitationFile`. Results are kept in memory only: repeating
 * the request after a restart is harmless, and shows whether the inviter still trusts this node.
 */
import { createReadStream } from "node:fs";
import { text as readText } from "node:stream/consumers";
import type { FederationPeerEntry } from "../../contract/documents/documents.ts";
import { INVITATION_LIMITS, type Invitation } from "../../contract/identity/invitation.ts";
import type { InvitationResult } from "../../contract/reports/federation-reports.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import { InvitationError, isTemporary, readPeerInvitation } from "./errors.ts";

export interface FileOutcome {
  readonly invitation: InvitationResult;
  readonly invitationMessage?: string;
}

interface InvitationFilesParts {
  /** The entries of all owners. Blocked peers are suspended there. */
  readonly peers: () => readonly FederationPeerEntry[];
  /** Resolves if the inviter trusts this node. @throws {InvitationError} */
  readonly accept: (invitation: Invitation, peer: FederationPeerEntry, signal: AbortSignal) => Promise<void>;
  readonly logger: Pick<Logger, "warn">;
  readonly nowMs: () => number;
}

interface Attempt {
  /** What was tried. A change starts a new attempt at once. */
  readonly input: string;
  readonly outcome: FileOutcome;
  readonly failures: number;
  readonly retryAtMs: number;
}

/** How often files are read again while one is not accepted. */
const CHECK_MS = 1_000;
/** An accepted one may be replaced by a new invitation, after the inviter has removed this node. */
const ACCEPTED_CHECK_MS = 10_000;
const RETRY = { firstMs: 2_000, maxMs: 60_000, jitter: 0.2 };
/** After a refusal, only a change at the inviter helps. */
const REFUSED_RETRY_MS = 300_000;
const RESULTS: Partial<Record<InvitationError["code"], InvitationResult>> = {
  USED: "used",
  REMOVED: "used",
  EXPIRED: "expired",
  REVOKED: "revoked",
  CANCELLED: "revoked",
  UNKNOWN: "unknown",
};

export class InvitationFiles {
  readonly #parts: InvitationFilesParts;
  readonly #attempts = new Map<string, Attempt>();

  constructor(parts: InvitationFilesParts) {
    this.#parts = parts;
  }

  /** By node id, for each entry that has a file. */
  outcomes(): ReadonlyMap<string, FileOutcome> {
    const pending = { invitation: "pending" } as const;
    return new Map(this.#withFile().map(({ nodeID }) => [nodeID, this.#attempts.get(nodeID)?.outcome ?? pending]));
  }

  /** @returns when to run again, in milliseconds; `undefined` if no entry has a file */
  async run(signal: AbortSignal): Promise<number | undefined> {
    const peers = this.#withFile().filter(({ suspend }) => suspend !== true);
    const wanted = new Set(peers.map(({ nodeID }) => nodeID));
    for (const nodeId of this.#attempts.keys()) if (!wanted.has(nodeId)) this.#attempts.delete(nodeId);
    await Promise.all(peers.map((peer) => this.#attempt(peer, signal)));
    if (peers.length === 0) return undefined;
    const areAccepted = [...this.#attempts.values()].every(({ outcome }) => outcome.invitation === "accepted");
    return areAccepted ? ACCEPTED_CHECK_MS : CHECK_MS;
  }

  #withFile(): readonly FederationPeerEntry[] {
    return this.#parts.peers().filter(({ invitationFile }) => invitationFile !== undefined);
  }

  async #attempt(peer: FederationPeerEntry, signal: AbortSignal): Promise<void> {
    const { logger, nowMs } = this.#parts;
    const text = await readInvitationFile(peer.invitationFile ?? "");
    const input = JSON.stringify([text, peer.endpoints]);
    const last = this.#attempts.get(peer.nodeID);
    const isSame = last?.input === input;
    if (isSame && nowMs() < last.retryAtMs) return;
    // The file may be deleted once it has served its purpose.
    if (text === undefined && last?.outcome.invitation === "accepted") return;
    const outcome = await this.#outcomeOf(text, peer, signal);
    const failures = isSame ? last.failures + 1 : 1;
    this.#attempts.set(peer.nodeID, { input, outcome, failures, retryAtMs: nowMs() + delayMs(outcome, failures) });
    const reason = outcome.invitationMessage;
    if (reason !== undefined && reason !== last?.outcome.invitationMessage) {
      logger.warn({ peer: peer.nodeID, reason }, "the invitation of a peer is not accepted");
    }
  }

  async #outcomeOf(text: string | undefined, peer: FederationPeerEntry, signal: AbortSignal): Promise<FileOutcome> {
    if (text === undefined) return { invitation: "pending", invitationMessage: "its invitationFile cannot be read" };
    try {
      const invitation = readPeerInvitation(text);
      if (invitation.node_id !== peer.nodeID) {
        return { invitation: "refused", invitationMessage: `the invitation is of another node, ${invitation.node_id}` };
      }
      await this.#parts.accept(invitation, peer, signal);
      return { invitation: "accepted" };
    } catch (error) {
      if (!(error instanceof InvitationError)) throw error;
      const invitation = isTemporary(error.code) ? "pending" : (RESULTS[error.code] ?? "refused");
      return { invitation, invitationMessage: error.message.slice(0, 1024) };
    }
  }
}

/** @returns `undefined` if the file cannot be read */
export function readInvitationFile(path: string): Promise<string | undefined> {
  return readText(createReadStream(path, { end: INVITATION_LIMITS.textChars })).catch(() => undefined);
}

function delayMs({ invitation }: FileOutcome, failures: number): number {
  if (invitation === "accepted") return Number.POSITIVE_INFINITY;
  return invitation === "pending" ? backoffMs(RETRY, failures) : REFUSED_RETRY_MS;
}
