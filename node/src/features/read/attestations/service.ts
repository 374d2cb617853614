/** The interface through which routes and operations get the facts about a capture, and the key that signs attestations. */
import type { AttestationSigner } from "../../../protocol/attestation.ts";
import type { Inquiry, KnownCapture, Unknown } from "./capture-inquiry.ts";

export interface AttestationService {
  readonly inquire: (inquiry: Inquiry, signal: AbortSignal) => Promise<KnownCapture | Unknown>;
  readonly signer: () => AttestationSigner;
}
