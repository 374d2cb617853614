/**
 * Signatures of reports about copies. A report is text whose last line carries a token. The token signs the SHA-256 of
 * all bytes before that line, so a report of any length is signed while it is streamed, and is checked offline.
 */
import { createHash, type KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { isSignedBy, signValue } from "../contract/cryptography/signature.ts";
import { checkDelegation, type Delegation, DelegationSchema } from "../contract/identity/delegation.ts";

export interface ReportSigner {
  readonly serviceKey: KeyObject;
  readonly delegation: Delegation;
}

const TokenSchema = Type.Object({
  report: Type.Object({
    collection: Type.String({ pattern: "^[-_a-z0-9]{1,63}$" }),
    created: Type.String({ pattern: "^[-0-9T:.]{19,23}Z$" }),
    sha256: Sha256Hex,
  }),
  delegation: DelegationSchema,
  /** base64url Ed25519 signature of the service key over `report`, domain `DOMAINS.copyReport`. */
  sig: Type.String({ maxLength: 128 }),
});
type Token = Static<typeof TokenSchema>;

export type ReportFormat = "html" | "csv";

/** The last line of a report is no longer than this. */
export const SIGNATURE_LINE_BYTES = 64 * 1024;

/** The last line is not signed, so it may contain nothing but the token. */
const SIGNATURE_LINES = [/^<p id="signature">([\w-]+)<\/p>\n$/, /^"signature","([\w-]+)"(?:,"")*\r\n$/];

interface ReportToSign extends Omit<Token["report"], "sha256"> {
  readonly format: ReportFormat;
  /** Of a CSV file, in which all lines have the same number. */
  readonly columns?: number;
}

/**
 * Passes a report on, and appends the line with its signature.
 *
 * @param parts - the last one ends with a line break
 */
export async function* withSignature(
  parts: AsyncIterable<string> | Iterable<string>,
  { collection, created, format, columns = 2 }: ReportToSign,
  { serviceKey, delegation }: ReportSigner,
): AsyncGenerator<string, void> {
  const hash = createHash("sha256");
  for await (const part of parts) {
    const text = part.toWellFormed();
    hash.update(text);
    yield text;
  }
  const report = { collection, created, sha256: hash.digest("hex") };
  const signed: Token = { report, delegation, sig: signValue(DOMAINS.copyReport, report, serviceKey) };
  const token = Buffer.from(JSON.stringify(signed)).toString("base64url");
  yield format === "html"
    ? `<p id="signature">${token}</p>\n`
    : `"signature","${token}"${',""'.repeat(columns - 2)}\r\n`;
}

export type CheckedReport = (Token["report"] & { readonly nodeId: string }) | { readonly refused: string };

/**
 * @param lastLine - with its line break
 * @param sha256 - of the bytes before it, in hex
 */
export function checkReport(lastLine: string, sha256: string): CheckedReport {
  const token = tokenIn(lastLine);
  if (token === undefined) return { refused: "its last line is not a signature; it is incomplete, or was saved again" };
  const checked = checkDelegation(token.delegation);
  if ("refused" in checked) return { refused: `the delegation of its key is invalid: ${checked.refused}` };
  const { report, sig } = token;
  const { delegation, serviceKey } = checked;
  if (!isSignedBy(DOMAINS.copyReport, report, sig, serviceKey)) return { refused: "its signature does not verify" };
  if (report.sha256 !== sha256) return { refused: "it was changed after it was signed" };
  const createdMs = Date.parse(report.created);
  if (!(createdMs >= delegation.not_before && createdMs <= delegation.not_after)) {
    return { refused: "its key was not valid at the date of the report" };
  }
  return { collection: report.collection, created: report.created, sha256, nodeId: delegation.node_id };
}

function tokenIn(line: string): Token | undefined {
  const text = SIGNATURE_LINES.map((pattern) => pattern.exec(line)?.[1]).find((found) => found !== undefined);
  try {
    const value: unknown = JSON.parse(Buffer.from(text ?? "", "base64url").toString());
    return Value.Check(TokenSchema, value) ? value : undefined;
  } catch {
    return undefined;
  }
}
