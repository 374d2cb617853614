/**
 * Asks the holders of a collection for attestations, and checks what they send. This module does not check whether the reader
 * may see the capture: the calling code must do that first.
 */
import { hash } from "node:crypto";
import Value from "typebox/value";
import type { AccessPolicy } from "../../../archive/access.ts";
import type { PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import type { CollectionRecords } from "../../../federation/mirrors/records/interfaces.ts";
import type { KnownPeer, PeerCalls, PeerDirectory } from "../../../federation/peers/peer-calls.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { RecentValues } from "../../../platform/limits/recent-values.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import {
  ATTEST,
  type AttestationRequest,
  type AttestationResponse,
  AttestationResponseSchema,
  attestationFlaw,
  type SignedAttestation,
} from "../../../protocol/attestation.ts";
import { ASFP_LIMITS } from "../../../protocol/limits.ts";
import { CACHE_MS, REQUEST_MS, REQUESTS_AT_ONCE } from "./limits.ts";

export interface AskParts {
  readonly records: Pick<CollectionRecords, "get" | "own">;
  readonly directory: PeerDirectory;
  readonly access: Pick<AccessPolicy, "isPossibleHolder" | "isUnrestricted">;
  readonly calls: Pick<PeerCalls, "json">;
  readonly nodeId: () => string;
  readonly presentId: (nodeId: string) => PresentNodeId;
  /** Aborts when the node stops. */
  readonly lifetime: AbortSignal;
  readonly logger: Logger;
}

/**
 * A holder's response, or why there is none. `unable`: the holder runs a release without attestations. `silent`: the holder
 * sent no valid response in time.
 */
export type Answer = AttestationResponse | "unable" | "silent";

export interface HolderAnswer {
  readonly holder: KnownPeer;
  readonly answer: Answer;
}

const CACHE_BYTES = 4 * 1024 ** 2;
/** The HTTP statuses that mean that a holder does not offer attestations at all. */
const NOT_OFFERED: ReadonlySet<number> = new Set([404, 405, 415, 501]);

export class HolderQuestions {
  readonly #parts: AskParts;
  readonly #asked = new RecentValues<{ readonly untilMs: number; readonly answer: Promise<Answer> }>(CACHE_BYTES);
  readonly #running = new Semaphore(REQUESTS_AT_ONCE);

  constructor(parts: AskParts) {
    this.#parts = parts;
  }

  /**
   * Asks the collection's holders, in parallel, what they have for this URL and time.
   *
   * @param patience - ends the wait. A holder that has not responded by then counts as `silent`, but its request goes on
   */
  ask(
    collection: CollectionConfig,
    { url, timestamp }: Pick<AttestationRequest, "url" | "timestamp">,
    patience: AbortSignal,
  ): Promise<readonly HolderAnswer[]> {
    const { name, mirror } = collection;
    const owner = this.#parts.presentId(mirror?.owner ?? this.#parts.nodeId());
    const request = { owner, collection: mirror?.collection ?? name, url, timestamp };
    return Promise.all(
      this.#holdersOf(collection, owner).map(async (holder) => {
        // A holder's features come from its peer record. An empty list may only mean that the record has not arrived yet, so
        // such a holder is asked anyway.
        const { features = [] } = holder;
        if (features.length > 0 && !features.includes(ATTEST.feature)) return { holder, answer: "unable" };
        return { holder, answer: (await untilAborted(this.#cached(holder.nodeId, request), patience)) ?? "silent" };
      }),
    );
  }

  /**
   * Chooses the holders to ask. A request reveals the capture's URL, so it goes only to partners that the collection record
   * lists as holders, and that the collection's rules allow to hold a copy. The owner is not asked, because it is no
   * independent witness for its own collection.
   */
  #holdersOf({ name, mirror, access: level, copyReaders }: CollectionConfig, owner: string): readonly KnownPeer[] {
    const { records, directory, access, presentId } = this.#parts;
    const record = mirror === undefined ? records.own(name) : records.get(mirror)?.record;
    const listed = new Set<string>(record?.mirrors.map(({ node_id }) => presentId(node_id)));
    const mayHave = (nodeId: string): boolean => {
      const caller = { kind: "peer", nodeId: presentId(nodeId), isTrusted: true } as const;
      if (copyReaders?.includes(caller.nodeId) === false) return false;
      return level === "Private" ? access.isUnrestricted(caller, name) : access.isPossibleHolder(caller, name);
    };
    return directory
      .known()
      .filter(({ nodeId, isTrusted }) => isTrusted && listed.has(nodeId) && nodeId !== owner && mayHave(nodeId));
  }

  #cached(holder: string, request: AttestationRequest): Promise<Answer> {
    const key = hash("sha256", JSON.stringify([holder, request]), "base64");
    const known = this.#asked.get(key);
    if (known !== undefined && performance.now() < known.untilMs) return known.answer;
    const untilMs = performance.now() + CACHE_MS;
    const answer = this.#send(holder, request).then(
      (sent) => {
        this.#asked.set(key, { untilMs, answer }, JSON.stringify(sent).length);
        return sent;
      },
      (err: unknown) => {
        this.#parts.logger.debug({ err, peer: holder }, "a holder sent no valid attestation");
        // A failure is not cached (`untilMs: 0`), so the next reader asks again. The holder may only have been busy with the
        // requests of other readers.
        this.#asked.set(key, { untilMs: 0, answer });
        return "silent" as const;
      },
    );
    this.#asked.set(key, { untilMs, answer });
    return answer;
  }

  async #send(holder: string, request: AttestationRequest): Promise<Answer> {
    const signal = anySignal([this.#parts.lifetime, AbortSignal.timeout(REQUEST_MS)]);
    using _permit = await this.#running.acquire(holder, signal);
    const call = { method: "POST", path: ATTEST.path, body: request } as const;
    const { status, body } = await this.#parts.calls.json(holder, call, { maxBytes: ATTEST.responseBytes, signal });
    if (NOT_OFFERED.has(status)) return "unable";
    if (status !== 200) throw new Error(`the holder responded with status ${status}`);
    if (!Value.Check(AttestationResponseSchema, body)) throw new Error("the response does not have the right shape");
    const flaw = body.attestations.map((one) => flawOf(one, holder, request)).find((found) => found !== undefined);
    if (flaw !== undefined) throw new Error(`an attestation is invalid: ${flaw}`);
    // Only the signed parts and their signatures are kept. Any other JSON field that the holder has added is unsigned, and
    // must not get into the evidence file that readers download.
    const attestations = body.attestations.map(({ attestation, sig, delegation }) => {
      return { attestation, sig, delegation: { delegation: delegation.delegation, sig: delegation.sig } };
    });
    return { attestations, ...(body.incomplete && { incomplete: true }) };
  }
}

/**
 * Says why an attestation is invalid, or returns `undefined` if it is valid. A good signature is not enough, because a holder
 * could pass on an attestation by another archive, one about another capture, or an old one.
 */
function flawOf(signed: SignedAttestation, holder: string, request: AttestationRequest): string | undefined {
  const { node_id: nodeId, url, timestamp, signed_at: signedMs } = signed.attestation;
  if (nodeId !== holder) return "it is by another archive";
  if (url !== request.url || timestamp !== request.timestamp) return "it is about another capture";
  if (Math.abs(signedMs - Date.now()) > ASFP_LIMITS.clockSlackMs) return "it was not signed just now";
  return attestationFlaw(signed);
}
