/** Decides whether a primary expects the ledger of OpenSearch from its predecessor, and connects it to that member. */
import { readTerm } from "../archive/promotion/term-file.ts";
import type { NodeConfig } from "../contract/config-schema.ts";
import type { PrimaryAssignment } from "../contract/primary-assignment.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import { MemberConnection } from "../platform/outgoing/member-connection.ts";
import { certificateKey } from "../platform/outgoing/spki.ts";
import type { FormerPrimary } from "../search/opensearch/handover/fetch-ledger.ts";
import { forgetPrimary, formerPrimary, rememberPrimary } from "../search/opensearch/handover/former-primary.ts";
import { memberCredentials } from "./control/member-proof.ts";

export interface AwaitedLedger {
  /** The address of the former primary. */
  readonly url: string;
  /** False if this member has been the primary of this term before. */
  readonly isFirstStart: boolean;
}

/**
 * Records which primary this replica follows, so that it knows where to fetch the ledger if it is promoted. Call this at
 * the start of a replica.
 */
export async function followLedger(config: NodeConfig, { state, url }: PrimaryAssignment): Promise<void> {
  // A failure is ignored, so that a replica with a full volume still serves. Without the record, its promotion rebuilds the
  // index.
  if (config.openSearch !== undefined && state === "Active")
    await rememberPrimary(config.dataDir, url).catch(() => undefined);
}

/** Says from which member the ledger is expected, if any. Call this at the start of a primary, before it records its term. */
export async function expectLedger(
  { dataDir, openSearch }: NodeConfig,
  assignment: PrimaryAssignment,
): Promise<AwaitedLedger | undefined> {
  const url = await formerPrimary(dataDir);
  const { joined } = await readTerm(dataDir);
  // Without the operator, a term is active at once, and nothing says whether the promotion was planned. So that does not
  // count as a failover.
  const isFailover = joined !== assignment.term && assignment.state === "Starting" && assignment.isLossless !== true;
  if (openSearch !== undefined && url !== undefined && url !== assignment.url && !isFailover)
    return { url, isFirstStart: joined !== assignment.term };
  await forgetPrimary(dataDir);
  return undefined;
}

export function connectToFormer(
  { primary }: NodeConfig,
  url: string,
  identity: NodeIdentity,
): FormerPrimary & AsyncDisposable {
  const connection = new MemberConnection(url, () => certificateKey(identity.keys().tls.cert));
  const credentials = memberCredentials(identity);
  return {
    url,
    isMember: primary?.replicas?.includes(url) !== false,
    request: async (method, path, signal) => connection.request({ method, path, headers: await credentials() }, signal),
    [Symbol.asyncDispose]: () => connection.close(),
  };
}
