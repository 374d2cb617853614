/** Withdrawal requests from peers, stored until a user of this archive decides on them. */
import type { KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import type { CachedEdits, EditService } from "../../archive/edits/edits.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import {
  isSignedRequest,
  type SignedWithdrawalRequest,
  SignedWithdrawalRequestSchema,
  type WithdrawalRequest,
  type WithdrawalResponse,
  WithdrawalResponseSchema,
} from "../../protocol/withdrawal-request.ts";

const StoredSchema = Type.Object({
  ...SignedWithdrawalRequestSchema.properties,
  ...WithdrawalResponseSchema.properties,
});

export interface ReceivedRequest extends Static<typeof StoredSchema> {
  /** Who decided; empty if undecided or if no name was given. */
  readonly author: string;
}

export interface ReceivedRequestsParts {
  readonly edits: Pick<EditService, "write" | "cached">;
  readonly self: () => string;
  readonly serviceKeyOf: (peer: string) => KeyObject | undefined;
  /** Whether this archive has the requested content, among what the peer may read. */
  readonly isHeld: (peer: string, request: WithdrawalRequest, signal: AbortSignal) => Promise<boolean>;
  /** Withdraws it from all collections that have it. */
  readonly execute: (request: WithdrawalRequest, author: string, signal: AbortSignal) => Promise<void>;
}

const KIND = "withdrawal-request";
/** Limit per peer. The oldest decided request is evicted for a new one; if all are undecided, new ones are refused. */
const MAX_PER_PEER = 200;
const isStored = lazyValidator(StoredSchema);

export type Refusal = "not-for-us" | "bad-signature" | "too-many";

export class ReceivedRequests {
  readonly #parts: ReceivedRequestsParts;
  readonly #kept: CachedEdits;

  /** @param parts - `edits` of an archive that has not started */
  constructor(parts: ReceivedRequestsParts) {
    this.#parts = parts;
    this.#kept = parts.edits.cached(KIND);
  }

  /** Undecided ones first, then the newest. */
  all(): readonly ReceivedRequest[] {
    const requests = this.#kept.all().flatMap(({ value, author }) => (isStored(value) ? [{ ...value, author }] : []));
    const rank = ({ state, request }: ReceivedRequest) => (state === "received" ? 1e15 : 0) + request.at;
    return requests.toSorted((one, other) => rank(other) - rank(one));
  }

  /** @param peer - has proved its key */
  async receive(
    peer: string,
    signed: SignedWithdrawalRequest,
    signal: AbortSignal,
  ): Promise<WithdrawalResponse | Refusal> {
    const { request } = signed;
    if (request.from !== peer || request.to !== this.#parts.self()) return "not-for-us";
    if ((request.file === undefined) === (request.address === undefined)) return "not-for-us";
    const serviceKey = this.#parts.serviceKeyOf(peer);
    if (serviceKey === undefined || !isSignedRequest(signed, serviceKey)) return "bad-signature";
    const known = this.#find(peer, request.id);
    if (known !== undefined) return answerOf(known);
    if (!(await this.#parts.isHeld(peer, request, signal))) return { state: "not-held" };
    const before = this.all().filter((one) => one.request.from === peer);
    const decided = before.findLast(({ state }) => state !== "received");
    if (before.length >= MAX_PER_PEER && decided === undefined) return "too-many";
    const forgotten = before.length >= MAX_PER_PEER && decided !== undefined ? [decided] : [];
    await this.#parts.edits.write(
      ...forgotten.map((one) => ({ kind: KIND, key: keyOf(one.request), value: null, author: "" })),
      { kind: KIND, key: keyOf(request), value: { ...signed, state: "received" }, author: "" },
    );
    return { state: "received" };
  }

  /** @returns the request; `undefined` when there is none, or it is already decided */
  async decide(
    { peer, id }: { readonly peer: string; readonly id: string },
    { isAccepted, note, author }: { readonly isAccepted: boolean; readonly note: string; readonly author: string },
    signal: AbortSignal,
  ): Promise<WithdrawalRequest | undefined> {
    const found = this.#find(peer, id);
    if (found?.state !== "received") return undefined;
    const { request, sig } = found;
    // Withdraw first: otherwise a failure would leave the request marked as accepted but not carried out.
    if (isAccepted) await this.#parts.execute(request, author, signal);
    const response: WithdrawalResponse = {
      state: isAccepted ? "accepted" : "rejected",
      ...(note === "" ? {} : { note }),
    };
    await this.#parts.edits.write({ kind: KIND, key: keyOf(request), value: { request, sig, ...response }, author });
    return request;
  }

  #find(peer: string, id: string): ReceivedRequest | undefined {
    const edit = this.#kept.get(keyOf({ from: peer, id }));
    return edit !== undefined && isStored(edit.value) ? { ...edit.value, author: edit.author } : undefined;
  }
}

function keyOf({ from, id }: Pick<WithdrawalRequest, "from" | "id">): string {
  return `${from}/${id}`;
}

function answerOf({ state, note }: ReceivedRequest): WithdrawalResponse {
  return { state, ...(note === undefined ? {} : { note }) };
}
