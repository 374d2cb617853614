/** Requests the lists of holders, and starts their verification. All responses are validated. */
import Value from "typebox/value";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import {
  COPY_LISTS,
  type CollectionRef,
  CopyListsResponseSchema,
  type ListEntry,
  type ListQuery,
  type ListResult,
  type Verification,
  VerificationSchema,
} from "../../protocol/copy-lists.ts";
import {
  ChangeSchema,
  ChangesResponseSchema,
  SYNC_LIMITS,
  WithdrawnChangeSchema,
} from "../../protocol/sync-messages.ts";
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

  /** @returns one result for each query; `undefined` if the peer lacks the feature @throws {PeerError} */
  async lists(peer: string, collections: readonly ListQuery[]): Promise<readonly ListResult[] | undefined> {
    const call = { method: "POST", path: COPY_LISTS.path, body: { collections } } as const;
    const { status, body } = await this.#send(peer, call, LIST_MS);
    if (status === 404) return undefined;
    if (status === 501) return collections.map(() => ABSENT);
    if (status !== 200) throw statusError(status);
    if (Value.Check(CopyListsResponseSchema, body) && body.collections.length === collections.length)
      return body.collections;
    throw new PeerError("BAD_ANSWER", { reason: "an invalid list of copies" });
  }

  /** Reads the change feed of a released node, whose files are all unverified. @throws {PeerError} */
  async releasedList(peer: string, { collection, since, same_name }: ListQuery): Promise<ListResult> {
    if (same_name !== true) return ABSENT;
    const query = new URLSearchParams({ collection, limit: String(SYNC_LIMITS.items), ...(since && { since }) });
    const { status, body } = await this.#send(
      peer,
      { method: "GET", path: `/sync/changes?${query.toString()}` },
      LIST_MS,
    );
    if (status === 410 && since !== undefined) return this.releasedList(peer, { owner: peer, collection, same_name });
    if (status === 404 || status === 501) return ABSENT;
    if (status !== 200) throw statusError(status);
    if (!Value.Check(ChangesResponseSchema, body))
      throw new PeerError("BAD_ANSWER", { reason: "an invalid list of files" });
    const entries = body.items.flatMap((item): readonly ListEntry[] => {
      if (Value.Check(ChangeSchema, item)) return [{ hash: item.hash, size: item.size, state: "held" }];
      return Value.Check(WithdrawnChangeSchema, item) ? [{ hash: item.hash, size: 0, state: "withdrawn" }] : [];
    });
    const { next, more } = body;
    return { status: "held", name: collection, same_name, reset: since === undefined, entries, next, more, head: "" };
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

function statusError(status: number): PeerError {
  return new PeerError("BAD_ANSWER", { reason: `status ${status}` });
}
