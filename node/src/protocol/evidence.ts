/**
 * Checks evidence without any network access. Evidence is three files: the content of one capture, the attestations that
 * archives have signed about it, and a summary page for people. Pure.
 */
import Type from "typebox";
import Value from "typebox/value";
import { canonicalJson } from "../contract/cryptography/canonical-json.ts";
import {
  type Attestation,
  attestationFlaw,
  isSameContent,
  type SignedAttestation,
  SignedAttestationSchema,
} from "./attestation.ts";

export const EVIDENCE_FILES = { content: "content", summary: "summary.html", list: "attestations.json" } as const;
export const MAX_LIST_BYTES = 64 * 1024 ** 2;

const ListSchema = Type.Array(SignedAttestationSchema, { minItems: 1, maxItems: 1_000 });

/**
 * The text of `attestations.json`: canonical JSON and a line feed. The check accepts no other way of writing the same list.
 * Otherwise a file could, for example by repeating a key, show another JSON parser values that the signatures do not cover.
 */
export const listText = (list: readonly unknown[]): string => `${canonicalJson(list)}\n`;

export interface ReadEvidence {
  readonly list: Uint8Array;
  /** The SHA-256 of the file `content` in hexadecimal. `summarySha256` is the same for `summary.html`. */
  readonly contentSha256: string;
  readonly summarySha256: string;
}

export type CheckedEvidence =
  /** Valid evidence gives its attestations, beginning with that of the archive that wrote `summary.html`. */
  { readonly attestations: readonly [Attestation, ...Attestation[]] } | { readonly refused: string };

/**
 * Checks that all attestations are valid and describe the same capture, and that the content and the summary are the signed
 * ones.
 *
 * @param nodeIds - the archives whose attestations the caller requires. The evidence is refused if one of them is missing
 */
export function checkEvidence(evidence: ReadEvidence, nodeIds: readonly string[]): CheckedEvidence {
  const list = listIn(evidence.list);
  if (list?.[0] === undefined)
    return { refused: `${EVIDENCE_FILES.list} is damaged, or was saved again by another program` };
  const issued = list[0].attestation;
  const signers = new Set<string>();
  for (const signed of list) {
    const { node_id: nodeId } = signed.attestation;
    const flaw =
      attestationFlaw(signed) ??
      (isSameContent(signed.attestation, issued) ? undefined : "it describes another capture than the first one") ??
      (signers.has(nodeId) ? "that archive is listed twice" : undefined);
    if (flaw !== undefined) return { refused: `the attestation by ${nodeId} is invalid: ${flaw}` };
    signers.add(nodeId);
  }
  if (issued.sha256 !== evidence.contentSha256)
    return { refused: `${EVIDENCE_FILES.content} is not what was attested` };
  if (issued.summary_sha256 !== evidence.summarySha256)
    return { refused: `${EVIDENCE_FILES.summary} was changed after it was signed` };
  const lacking = nodeIds.find((nodeId) => !signers.has(nodeId));
  if (lacking !== undefined) return { refused: `it has no attestation by ${lacking}` };
  return { attestations: [issued, ...list.slice(1).map(({ attestation }) => attestation)] };
}

function listIn(bytes: Uint8Array): readonly SignedAttestation[] | undefined {
  try {
    const list: unknown = JSON.parse(Buffer.from(bytes).toString());
    if (!Value.Check(ListSchema, list) || !Buffer.from(listText(list)).equals(bytes)) return undefined;
    return list;
  } catch {
    return undefined;
  }
}
