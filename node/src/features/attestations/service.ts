/** What the routes and operations of attestations use. */
import type { AttestationSigner } from "../../protocol/attestation.ts";
import type { Inquiry, KnownCapture, Unknown } from "./capture-inquiry.ts";

export interface AttestationService {
  readonly inquire: (inquiry: Inquiry, signal: AbortSignal) => Promise<KnownCapture | Unknown>;
  readonly signer: () => AttestationSigner;
}
