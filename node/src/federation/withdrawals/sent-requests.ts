/**
 * Asks peers to withdraw what was withdrawn here, repeating each request until the peer has decided. An accepted request
 * is repeated daily, because a peer that is put back to an older copy of its data has the content again.
 */

import { type KeyObject, randomBytes } from "node:crypto";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import type { CachedEdits, EditService } from "../../archive/edits/edits.ts";
import { messageOf } from "../../contract/coded-error.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { WriteFence } from "../../platform/lifecycle/write-fence.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";
import {
  SignedWithdrawalRequestSchema,
  signWithdrawalRequest,
  WITHDRAWAL_REQUESTS,
  type WithdrawalRequest,
  type WithdrawalResponse,
  WithdrawalResponseSchema,
} from "../../protocol/withdrawal-request.ts";
import type { PeerCalls } from "../peers/peer-calls.ts";

const StoredSchema = Type.Object({
  request: SignedWithdrawalRequestSchema.properties.request,
  /** Absent until the peer has answered. */
  answer: Type.Optional(WithdrawalResponseSchema),
});

export interface SentRequest extends Static<typeof StoredSchema> {
  readonly author: string;
  /** Why the last attempt failed. */
  readonly lastError: string | undefined;
}

/** What to withdraw, and why. */
export type RequestedWithdrawal = Pick<WithdrawalRequest, "file" | "address" | "since" | "until" | "reason">;

export interface SentRequestsParts {
  readonly edits: Pick<EditService, "write" | "cached" | "presentId">;
  readonly calls: Pick<PeerCalls, "json">;
  /** The trusted peers. */
  readonly peers: () => readonly string[];
  readonly signer: () => { readonly nodeId: string; readonly serviceKey: KeyObject };
  readonly fence?: WriteFence;
  readonly logger: Logger;
  readonly nowMs: () => number;
}

const KIND = "sent-withdrawal-request";
/** Between two attempts while the primary is unconfirmed. */
const PAUSED_MS = 2_000;
const CALL_MS = 30_000;
const CONFIRM_MS = 24 * 3_600_000;
/** A request is no longer repeated after this time. */
const EXPIRY_MS = 180 * 24 * 3_600_000;
/** Status codes that mean the peer does not support the endpoint. */
const UNSUPPORTED: ReadonlySet<number> = new Set([404, 405, 415, 501]);
const isStored = lazyValidator(StoredSchema);

export class SentRequests implements Component {
  readonly name = "withdrawal requests";
  readonly #parts: SentRequestsParts;
  readonly #kept: CachedEdits;
  readonly #errors = new Map<string, string>();
  /** When the peer last answered in this run, by request id. */
  readonly #answeredMs = new Map<string, number>();
  readonly #stopped = new AbortController();
  readonly #repeats = new Scheduler({
    schedule: { intervalMs: WITHDRAWAL_REQUESTS.repeatMs },
    run: () => this.sendAll().then(() => undefined),
    onError: () => undefined,
  });
  #round: Promise<void> = Promise.resolve();

  /** @param parts - `edits` of an archive that has not started */
  constructor(parts: SentRequestsParts) {
    this.#parts = parts;
    this.#kept = parts.edits.cached(KIND);
  }

  async start(): Promise<void> {
    this.#repeats.start();
    void this.sendAll();
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#repeats.stop();
    await this.#round;
  }

  /** Newest first. */
  all(): readonly SentRequest[] {
    return this.#kept
      .all()
      .flatMap(({ value, author }) =>
        isStored(value) ? [{ ...value, author, lastError: this.#errors.get(value.request.id) }] : [],
      )
      .toSorted((one, other) => other.request.at - one.request.at);
  }

  /** Durable when it resolves; the peers are asked afterwards. @returns how many are asked */
  async send(withdrawal: RequestedWithdrawal, author: string, peers = this.recipients()): Promise<number> {
    const { edits, signer, nowMs } = this.#parts;
    const requests = peers.map((to) => {
      const request = { id: randomBytes(16).toString("hex"), from: signer().nodeId, to, at: nowMs(), ...withdrawal };
      return { kind: KIND, key: request.id, value: { request }, author };
    });
    if (requests.length > 0) await edits.write(...requests);
    void this.sendAll();
    return requests.length;
  }

  /** The node ids of the peers that `send` asks. */
  recipients(): readonly string[] {
    return this.#parts.peers();
  }

  /** Polls all due requests sequentially. Never rejects. */
  sendAll(): Promise<void> {
    this.#round = this.#round.then(() => this.#sendDue());
    return this.#round;
  }

  async #sendDue(): Promise<void> {
    // Confirmations must not delay new requests by waiting for the same peer again and again.
    const failing = new Set<string>();
    for (const sent of this.all()) {
      if (this.#stopped.signal.aborted) return;
      if (this.#parts.fence?.mayWrite() === false) return this.#repeats.runBy(Date.now() + PAUSED_MS);
      const { id, to } = sent.request;
      if (sent.answer?.state === "accepted" && failing.has(to)) continue;
      if (isDue(sent, this.#answeredMs.get(id), this.#parts.nowMs()) && !(await this.#send(sent))) failing.add(to);
    }
  }

  /** @returns whether the peer answered */
  async #send({ request, author, answer: before }: SentRequest): Promise<boolean> {
    const { calls, signer, edits, logger, nowMs } = this.#parts;
    const { id } = request;
    const to = edits.presentId(request.to);
    const wasAccepted = before?.state === "accepted";
    const { nodeId, serviceKey } = signer();
    const signal = anySignal([this.#stopped.signal, AbortSignal.timeout(CALL_MS)]);
    try {
      // Either identity may have moved since, and a peer refuses a request that names its former one.
      const body = signWithdrawalRequest({ ...request, from: nodeId, to }, serviceKey);
      const call = { method: "POST", path: WITHDRAWAL_REQUESTS.path, body } as const;
      const answered = await calls.json(to, call, { maxBytes: WITHDRAWAL_REQUESTS.responseBytes, signal });
      const answer = responseIn(answered);
      this.#errors.delete(id);
      // A peer forgets old requests, and then no longer has their content.
      const isSame = (wasAccepted && answer.state === "not-held") || JSON.stringify(answer) === JSON.stringify(before);
      if (!isSame) await edits.write({ kind: KIND, key: id, value: { request, answer }, author });
      this.#answeredMs.set(id, nowMs());
      return true;
    } catch (error) {
      if (this.#stopped.signal.aborted || wasAccepted) return false;
      this.#errors.set(id, messageOf(error));
      logger.info({ peer: to, err: error }, "a withdrawal request has no response yet");
      return false;
    }
  }
}

function isDue({ request, answer }: SentRequest, answeredMs: number | undefined, nowMs: number): boolean {
  if (request.at <= nowMs - EXPIRY_MS) return false;
  if (answer?.state === "accepted") return answeredMs === undefined || nowMs - answeredMs >= CONFIRM_MS;
  return answer === undefined || answer.state === "received";
}

/** @throws {Error} that explains why the response is unusable */
function responseIn({ status, body }: { readonly status: number; readonly body: unknown }): WithdrawalResponse {
  if (UNSUPPORTED.has(status)) throw new Error("its version does not support withdrawal requests");
  if (status !== 200 || !Value.Check(WithdrawalResponseSchema, body)) throw new Error(`it answers ${status}`);
  return { state: body.state, ...(body.note === undefined ? {} : { note: body.note }) };
}
