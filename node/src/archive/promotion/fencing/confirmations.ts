/**
 * Renews the primary's permission to write, by regularly asking its successor to confirm that it is still the primary. The
 * successor is the replica that the operator has chosen to replace it in a failover. Work that has paused for lack of a
 * confirmation continues when one arrives. See docs/internals/fencing.md.
 */

import type { ConfirmationRequest, ConfirmationResponse, Fencing } from "../../../contract/admin/fencing.ts";
import type { PrimaryAssignment } from "../../../contract/admin/primary-assignment.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { MEMBER_PATHS, type MemberCredentials } from "../../../model/replicas/member-api.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { Deadline, SYSTEM_CLOCK } from "../../../platform/lifecycle/deadline.ts";
import { aborted, unlessAborted, untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { FenceError, type WriteFence } from "../../../platform/lifecycle/write-fence.ts";
import type { MemberConnection } from "../../../platform/outgoing/member-connection.ts";
import { background } from "../../../platform/scheduling/background.ts";
import type { PrimaryLease, Standing } from "./primary-lease.ts";
import type { SuccessorAnswer } from "./successor.ts";

interface ConfirmationsParts {
  readonly lease: PrimaryLease;
  readonly connect: (url: string) => Pick<MemberConnection, "request" | "close">;
  readonly credentials: MemberCredentials;
  /** Aborts when the node begins to stop. */
  readonly draining: () => AbortSignal;
}

const PERIOD_MS = 5_000;
const RETRY_MS = 1_000;
const TIMEOUT_MS = 5_000;
const ANSWERS: Readonly<Record<number, SuccessorAnswer>> = { 204: "confirmed", 410: "replaced" };

export class Confirmations implements Component, WriteFence {
  readonly name = "confirmations of the primary";
  readonly #parts: ConfirmationsParts;
  readonly #stopped = new AbortController();
  #successorChanged = new AbortController();
  #writable = Promise.withResolvers<void>();
  /** Aborts when work waits for an answer to a question that was not asked yet. */
  #wanted = new AbortController();
  #running: Promise<void> | undefined;
  #failure: string | undefined;

  constructor(parts: ConfirmationsParts) {
    this.#parts = parts;
  }

  get standing(): Standing {
    return this.#parts.lease.standing;
  }

  /**
   * Why the last request to the successor (the replica that would replace this primary) did not confirm that this primary may
   * write. `undefined` if it did, or none was made yet.
   */
  get failure(): string | undefined {
    return this.#failure;
  }

  readonly mayWrite = (): boolean => this.#parts.lease.mayWrite;

  readonly check = (): void => {
    if (!this.mayWrite()) throw new FenceError("NOT_CONFIRMED", {});
  };

  readonly whenWritable = async (signal?: AbortSignal): Promise<void> => {
    const draining = this.#parts.draining();
    while (!this.mayWrite()) {
      signal?.throwIfAborted();
      if (draining.aborted) throw new FenceError("NOT_CONFIRMED", {});
      await untilAborted(this.#writable.promise, signal === undefined ? draining : anySignal([signal, draining]));
    }
  };

  readonly whenConfirmedAgain = async (signal: AbortSignal): Promise<void> => {
    const { lease } = this.#parts;
    const since = lease.now();
    while (!lease.mayWriteSince(since)) {
      this.#wanted.abort();
      await unlessAborted(this.#writable.promise, signal);
    }
  };

  assign(next: PrimaryAssignment): void {
    const { lease } = this.#parts;
    if (next.fencing?.choice !== lease.assignment.fencing?.choice) this.#successorChanged.abort();
    lease.assign(next);
    this.#resumeWork();
  }

  readonly fromOperator = (request: ConfirmationRequest): ConfirmationResponse => {
    const response = this.#parts.lease.fromOperator(request);
    this.#resumeWork();
    return response;
  };

  /**
   * Lets the primary write on an administrator's word, when neither the operator nor a replica confirms that it is still the
   * primary. See {@link PrimaryLease.override}.
   */
  override(): void {
    this.#parts.lease.override();
    this.#resumeWork();
  }

  async start(): Promise<void> {
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#running;
  }

  #resumeWork(): void {
    if (!this.mayWrite()) return;
    this.#writable.resolve();
    this.#writable = Promise.withResolvers<void>();
  }

  async #run(): Promise<void> {
    while (!this.#stopped.signal.aborted) {
      this.#successorChanged = new AbortController();
      this.#failure = undefined;
      const signal = anySignal([this.#stopped.signal, this.#successorChanged.signal]);
      const { term, fencing } = this.#parts.lease.assignment;
      await (fencing === undefined ? aborted(signal) : this.#keepAsking(term, fencing.successor, signal));
    }
  }

  async #keepAsking(term: number, { name, url }: Fencing["successor"], signal: AbortSignal): Promise<void> {
    const { lease, connect, credentials } = this.#parts;
    const connection = connect(url);
    const path = `${MEMBER_PATHS.confirmation}?term=${term}&successor=${encodeURIComponent(name)}`;
    while (!signal.aborted) {
      this.#wanted = new AbortController();
      const askedAt = lease.now();
      try {
        using deadline = new Deadline(SYSTEM_CLOCK, TIMEOUT_MS, signal);
        const request = { method: "GET", path, headers: await credentials() };
        const { status, body } = await connection.request(request, deadline.signal);
        await body.dump();
        const answer = ANSWERS[status] ?? "unknown";
        lease.fromSuccessor(answer, askedAt);
        this.#failure = answer === "confirmed" ? undefined : `${name} responded with status ${status}`;
      } catch (error) {
        this.#failure = `${name}: ${messageOf(error)}`;
      }
      this.#resumeWork();
      const pause =
        this.#failure === undefined
          ? background.pause(PERIOD_MS, { signal: anySignal([signal, this.#wanted.signal]) })
          : background.pause(RETRY_MS, { signal });
      await pause.catch(() => undefined);
    }
    await connection.close();
  }
}
