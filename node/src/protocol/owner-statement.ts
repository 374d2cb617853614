/** Checks the versioned statements that an owner signs with its service key, and that others pass on unchanged. Pure. */
import { canonicalSize } from "../contract/cryptography/canonical-json.ts";
import type { Domain } from "../contract/cryptography/domains.ts";
import { isSignedBy } from "../contract/cryptography/signature.ts";
import { checkDelegation, DELEGATION_LIFETIME_MS } from "../contract/identity/delegation.ts";
import { ASFP_LIMITS } from "./limits.ts";

interface OwnerStatement {
  /** Absent: the caller names the signer. */
  readonly owner?: string;
  readonly version: number;
  readonly delegation: Parameters<typeof checkDelegation>[0];
}

interface Expected {
  readonly nowMs: number;
  readonly maxBytes: number;
  /** Node id. Absent: the owner. */
  readonly signer?: string;
}

/** @returns why the statement is invalid; `undefined` if its owner has signed it */
export function ownerStatementFlaw(
  domain: Domain,
  statement: OwnerStatement,
  sig: string,
  { nowMs, maxBytes, signer = statement.owner }: Expected,
): string | undefined {
  if ((canonicalSize(statement) ?? Number.POSITIVE_INFINITY) > maxBytes) return "it is too large or malformed";
  const checked = checkDelegation(statement.delegation);
  if ("refused" in checked) return `its delegation: ${checked.refused}`;
  const { node_id, not_before, not_after } = checked.delegation;
  const slack = ASFP_LIMITS.clockSlackMs;
  if (node_id !== signer) return "its delegation is of another node";
  if (not_after - not_before > DELEGATION_LIFETIME_MS + slack) return "its delegation is valid for more than 90 days";
  // A stolen service key can neither outbid the statements of a later one, nor use up the versions.
  if (statement.version > Math.min(not_after, nowMs) + slack) return "its version is later than its delegation, or now";
  return isSignedBy(domain, statement, sig, checked.serviceKey) ? undefined : "its signature does not verify";
}
