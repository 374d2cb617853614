/**
 * Decides whether a new primary should fetch the ledger from the former primary, and opens the connection for that. The
 * ledger is the primary's database of what OpenSearch must hold. Without it, the index in OpenSearch has to be rebuilt.
 */
import { readTerm } from "../archive/promotion/term-file.ts";
import type { PrimaryAssignment } from "../contract/admin/primary-assignment.ts";
import type { NodeConfig } from "../contract/config/config-schema.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import { MemberConnection } from "../platform/outgoing/member-connection.ts";
import { certificateKey } from "../platform/outgoing/spki.ts";
import type { FormerPrimary } from "../search/opensearch/handover/fetch-ledger.ts";
import { forgetPrimary, formerPrimary, rememberPrimary } from "../search/opensearch/handover/former-primary.ts";
import { memberCredentials } from "./control/member-proof.ts";

export interface AwaitedLedger {
  /** The address of the former primary. */
  readonly url: string;
  /** True at the first start after the promotion. False if this process has restarted as the primary since then. */
  readonly isFirstStart: boolean;
}

/**
 * Saves the address of the primary that this replica follows. If the replica is promoted, it fetches the ledger (the database
 * of what OpenSearch holds) from there. Call this at the start of a replica.
 */
export async function followLedger(config: NodeConfig, { state, url }: PrimaryAssignment): Promise<void> {
  // A failure to save the primary's address is ignored, so that a replica with a full volume still serves. If that replica is
  // promoted, it rebuilds the index in OpenSearch instead of continuing it.
  if (config.openSearch !== undefined && state === "Active")
    await rememberPrimary(config.dataDir, url).catch(() => undefined);
}

/**
 * Returns the former primary from which this one should fetch the ledger (the database of what OpenSearch holds), or
 * `undefined` if there is none, as after a failover. Call this at the start of a primary, before it stores the number of its
 * promotion (the term), because the stored number shows whether this is its first start.
 */
export async function expectLedger(
  { dataDir, openSearch }: NodeConfig,
  assignment: PrimaryAssignment,
): Promise<AwaitedLedger | undefined> {
  const url = await formerPrimary(dataDir);
  const { joined } = await readTerm(dataDir);
  // A failover is recognised by a new term (the number of the promotion) that is `Starting` and may have lost changes.
  // Without the operator, a promotion is `Active` at once, and nothing says whether it was planned. It does not count as a
  // failover, so the new primary still tries to fetch from the former one.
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
