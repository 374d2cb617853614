/** Requests the lists of holders, and starts their verification. All responses are validated. */
import Value from "typebox/value";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import {
  COPY_LISTS,
  type CollectionRef,
  CopyListsResponseSchema,
  type ListQuery,
  type ListResult,
  type Verification,
  VerificationSchema,
} from "../../protocol/copy-lists.ts";
import type { PeerCall, PeerCalls } from "../peers/peer-calls.ts";

const LIST_MS = 30_000;
const VERIFY_MS = 10_000;
const ABSENT = { status: "absent" } as const;

export class HolderClient {
  readonly #calls: Pick<PeerCalls, "json">;
  readonly #signal: AbortSignal;

  constructor(calls: Pick<PeerCalls, "json">, signal: AbortSignal) {
    this.#calls = calls;
    this.#signal = signal;
  }

  /** @returns one result for each query @throws {PeerError} */
  async lists(peer: string, collections: readonly ListQuery[]): Promise<readonly ListResult[]> {
    const call = { method: "POST", path: COPY_LISTS.path, body: { collections } } as const;
    const { status, body } = await this.#send(peer, call, LIST_MS);
    if (status === 404 || status === 501) return collections.map(() => ABSENT);
    if (status !== 200) throw new PeerError("BAD_ANSWER", { reason: `status ${status}` });
    if (Value.Check(CopyListsResponseSchema, body) && body.collections.length === collections.length)
      return body.collections;
    throw new PeerError("BAD_ANSWER", { reason: "an invalid list of copies" });
  }

  /** @returns `undefined` if the peer does not accept the request @throws {PeerError} */
  async verify(peer: string, ref: CollectionRef): Promise<Verification | undefined> {
    const { status, body } = await this.#send(
      peer,
      { method: "POST", path: COPY_LISTS.verifyPath, body: ref },
      VERIFY_MS,
    );
    return status === 202 && Value.Check(VerificationSchema, body) ? body : undefined;
  }

  #send(peer: string, call: PeerCall, timeoutMs: number): ReturnType<PeerCalls["json"]> {
    const signal = anySignal([this.#signal, AbortSignal.timeout(timeoutMs)]);
    return this.#calls.json(peer, call, { maxBytes: COPY_LISTS.responseBytes, signal });
  }
}
