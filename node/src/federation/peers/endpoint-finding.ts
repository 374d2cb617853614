/**
 * The response to a peer that asks whether this node can reach its advertised address. An untrusted peer learns only
 * that its identity was not verified there. With more detail, it could use this node to scan for open ports and resolve
 * internal names.
 */
import { isIP } from "node:net";
import type { PeerFailure } from "../../contract/reports/federation-reports.ts";
import type { PeerEntry } from "./peer-table.ts";

export interface EndpointFinding {
  readonly code: "endpoint-unreachable" | "endpoint-forbidden";
  /** As in reports for a trusted peer; `Unproven` for others. */
  readonly reason: PeerFailure["reason"] | "Unproven";
  readonly detail: string;
}

/** Any other failure means that the peer was reached. */
const NOT_FOUND: readonly PeerFailure["reason"][] = ["DialFailed", "TLSFailed", "IdentityMismatch", "PinMismatch"];
const FORBIDDEN = "this node only calls public addresses with port 443, 8443 or 8445: name one in your peer record";
const UNPROVEN =
  "no node proved your identity at the address in your peer record: correct it, or open its port to this node";

/** @returns `undefined` if no problem with the address is known, or it has not been tried yet */
export function endpointFinding(
  { failure, signed }: Pick<PeerEntry, "failure" | "signed">,
  isTrusted: boolean,
): EndpointFinding | undefined {
  if (failure === undefined) return undefined;
  const { reason, message } = failure;
  if (reason === "AddressForbidden" && (isTrusted || namesAddress(signed?.record.endpoint))) {
    return { code: "endpoint-forbidden", reason, detail: FORBIDDEN };
  }
  if (reason !== "AddressForbidden" && !NOT_FOUND.includes(reason)) return undefined;
  if (isTrusted) return { code: "endpoint-unreachable", reason, detail: message };
  return { code: "endpoint-unreachable", reason: "Unproven", detail: UNPROVEN };
}

/** For an IP address, the result reveals nothing about name resolution. */
function namesAddress(endpoint = ""): boolean {
  return URL.canParse(endpoint) && isIP(new URL(endpoint).hostname.replace(/^\[|\]$/g, "")) !== 0;
}
