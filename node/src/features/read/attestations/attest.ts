/** Answers a peer's request for attestations: signs what this archive's mirror of a collection contains for a URL and a time. */
import type { AccessPolicy } from "../../../archive/access.ts";
import type { PeerCaller } from "../../../archive/caller.ts";
import type { HeldCaptureService } from "../../../archive/services/held-captures.ts";
import { localView } from "../../../archive/services/view.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import {
  ATTEST,
  type AttestationRequest,
  type AttestationResponse,
  type AttestationSigner,
  isAttestable,
  isSameContent,
  signAttestation,
} from "../../../protocol/attestation.ts";
import { type OwnCopy, readCopies } from "./own-copies.ts";

export interface AttestParts {
  readonly collections: () => readonly CollectionConfig[];
  readonly presentId: (nodeId: string) => string;
  readonly access: Pick<AccessPolicy, "isReadable" | "isCopyable" | "watchRestrictions">;
  readonly heldCaptures: Pick<HeldCaptureService, "at">;
  readonly observedSinceMs: () => number;
  readonly signer: () => AttestationSigner;
}

/**
 * Signs one attestation for each different content that the mirror has for the requested URL and second. If only one were
 * attested, an owner could hide the real capture by adding a forged one with the same URL and time.
 */
export async function attest(
  parts: AttestParts,
  caller: PeerCaller,
  request: AttestationRequest,
  signal: AbortSignal,
): Promise<AttestationResponse> {
  const name = mirrorFor(parts, caller, request);
  if (name === undefined) return { attestations: [] };
  const hasNewRestriction = parts.access.watchRestrictions([name]);
  const copies: OwnCopy[] = [];
  let [read, isIncomplete] = [0, false];
  const held = parts.heldCaptures.at(localView(name), request, signal);
  for await (const copy of readCopies(held, parts.observedSinceMs(), signal)) {
    read += 1;
    if (copy !== "unreadable" && isAttestable(copy.content)) copies.push(copy);
    else isIncomplete = true;
    if (read === ATTEST.captures) break;
  }
  if (hasNewRestriction() || mirrorFor(parts, caller, request) !== name) return { attestations: [], incomplete: true };
  const attestations = copies
    .sort((one, other) => one.sinceMs - other.sinceMs)
    .filter((one, at) => copies.findIndex(({ content }) => isSameContent(content, one.content)) === at)
    .map(({ content, sinceMs }) =>
      signAttestation({ ...content, held_since: sinceMs, signed_at: Date.now() }, parts.signer()),
    );
  return { attestations, ...((isIncomplete || read === ATTEST.captures) && { incomplete: true }) };
}

/**
 * Finds this archive's mirror of the requested collection, and returns its local name. Returns `undefined` if there is none,
 * if it is index-only, or if the caller may neither read nor copy it.
 */
function mirrorFor(
  { collections, presentId, access }: AttestParts,
  caller: PeerCaller,
  { owner, collection }: AttestationRequest,
): string | undefined {
  const name = collections().find(
    ({ mirror }) =>
      mirror?.collection === collection && mirror.isIndexOnly !== true && presentId(mirror.owner) === presentId(owner),
  )?.name;
  return name !== undefined && (access.isReadable(caller, name) || access.isCopyable(caller, name)) ? name : undefined;
}
