/** Asks the holders of a collection for attestations, and checks what they send. The caller has checked the reader's access. */
import { hash } from "node:crypto";
import Value from "typebox/value";
import type { AccessPolicy } from "../../archive/access.ts";
import type { PresentNodeId } from "../../contract/present-id.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { CollectionRecords } from "../../federation/mirrors/records/interfaces.ts";
import type { KnownPeer, PeerCalls, PeerDirectory } from "../../federation/peers/peer-calls.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { RecentValues } from "../../platform/limits/recent-values.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import {
  ATTEST,
  type AttestationRequest,
  type AttestationResponse,
  AttestationResponseSchema,
  attestationFlaw,
  type SignedAttestation,
} from "../../protocol/attestation.ts";
import { ASFP_LIMITS } from "../../protocol/limits.ts";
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

/** `unable`: its release lacks the feature. `silent`: it sent no valid response in time. */
export type Answer = AttestationResponse | "unable" | "silent";

export interface HolderAnswer {
  readonly holder: KnownPeer;
  readonly answer: Answer;
}

const CACHE_BYTES = 4 * 1024 ** 2;
/** How a node says that it does not offer a call. */
const NOT_OFFERED: ReadonlySet<number> = new Set([404, 405, 415, 501]);

export class HolderQuestions {
  readonly #parts: AskParts;
  readonly #asked = new RecentValues<{ readonly untilMs: number; readonly answer: Promise<Answer> }>(CACHE_BYTES);
  readonly #running = new Semaphore(REQUESTS_AT_ONCE);

  constructor(parts: AskParts) {
    this.#parts = parts;
  }

  /** @param patience - holders that have not responded when it aborts count as silent */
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
        // A peer whose record is not known yet lists no features at all.
        const { features = [] } = holder;
        if (features.length > 0 && !features.includes(ATTEST.feature)) return { holder, answer: "unable" };
        return { holder, answer: (await untilAborted(this.#cached(holder.nodeId, request), patience)) ?? "silent" };
      }),
    );
  }

  /** The question reveals the address, so only trusted holders that may have the capture are asked. The owner is no witness. */
  #holdersOf({ name, mirror, access: level }: CollectionConfig, owner: string): readonly KnownPeer[] {
    const { records, directory, access, presentId } = this.#parts;
    const record = mirror === undefined ? records.own(name) : records.get(mirror)?.record;
    const listed = new Set<string>(record?.mirrors.map(({ node_id }) => presentId(node_id)));
    const mayHave = (nodeId: string): boolean => {
      const caller = { kind: "peer", nodeId: presentId(nodeId), isTrusted: true } as const;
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
        // A failure is not cached, because other readers' requests may have caused it.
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
    // Members outside the signatures must not get into evidence.
    const attestations = body.attestations.map(({ attestation, sig, delegation }) => {
      return { attestation, sig, delegation: { delegation: delegation.delegation, sig: delegation.sig } };
    });
    return { attestations, ...(body.incomplete && { incomplete: true }) };
  }
}

/** A holder could otherwise pass on the attestation of another archive, or of another page. */
function flawOf(signed: SignedAttestation, holder: string, request: AttestationRequest): string | undefined {
  const { node_id: nodeId, url, timestamp, signed_at: signedMs } = signed.attestation;
  if (nodeId !== holder) return "it is by another archive";
  if (url !== request.url || timestamp !== request.timestamp) return "it is about another capture";
  if (Math.abs(signedMs - Date.now()) > ASFP_LIMITS.clockSlackMs) return "it was not signed just now";
  return attestationFlaw(signed);
}
