/** Connects incoming and outgoing withdrawal requests to the archive's contents. */
import { AccessPolicy } from "../archive/access.ts";
import type { ArchiveServices } from "../archive/archive.ts";
import type { WithdrawalService } from "../archive/services/withdrawal-service.ts";
import { isAmong } from "../contract/identity/present-id.ts";
import type { CollectionConfig } from "../contract/settings/collections.ts";
import type { Peering } from "../federation/create-peering.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import type { PeerDirectory } from "../federation/peers/peer-calls.ts";
import { serviceKeyOf } from "../federation/peers/signed-calls.ts";
import { ReceivedRequests } from "../federation/withdrawals/received-requests.ts";
import { collectionsReached, isHeld, pageOf } from "../federation/withdrawals/requested-content.ts";
import { SentRequests } from "../federation/withdrawals/sent-requests.ts";
import type { WriteFence } from "../platform/lifecycle/write-fence.ts";
import type { Logger } from "../platform/observability/logging.ts";

export interface WithdrawalRequestParts {
  readonly services: Pick<
    ArchiveServices,
    "edits" | "history" | "holdings" | "withdrawnPages" | "trash" | "withdrawals" | "collectionList"
  >;
  readonly withdraw: WithdrawalService["withdraw"];
  readonly collections: () => readonly CollectionConfig[];
  readonly identity: NodeIdentity;
  readonly peers: Peering;
  readonly directory: PeerDirectory;
  readonly fence: WriteFence;
  readonly logger: Logger;
}

export interface WithdrawalRequests {
  readonly received: ReceivedRequests;
  readonly sent: SentRequests;
}

const REASON_CHARS = 500;

export function createWithdrawalRequests(parts: WithdrawalRequestParts): WithdrawalRequests {
  const { services, identity, peers, directory, logger } = parts;
  const access = new AccessPolicy(parts.collections);
  // The former owner and holders of an adopted collection know it, even if it is private.
  const knows = (nodeId: string, { name }: CollectionConfig): boolean => {
    const { adoptions = [], gathering } = services.collectionList.handovers.of(name);
    const former = [...adoptions.map(({ owner }) => owner), ...(gathering?.members ?? [])];
    return isAmong(former, services.edits.presentId)(nodeId);
  };
  const shownTo = (nodeId: string) => [
    ...access.allReadable({ kind: "peer", nodeId, isTrusted: true }),
    ...parts.collections().filter((entry) => knows(nodeId, entry)),
  ];
  return {
    received: new ReceivedRequests({
      edits: services.edits,
      self: () => identity.keys().nodeId,
      serviceKeyOf: (peer) => serviceKeyOf(peers.table, peer, Date.now()),
      isHeld: (peer, request, signal) => isHeld(request, shownTo(peer), services, signal),
      execute: async (request, author, signal) => {
        const { file, reason } = request;
        const requested = `${peers.names.of(request.from)} asked for it: ${reason}`.slice(0, REASON_CHARS);
        for (const collection of await collectionsReached(request, parts.collections(), services, signal)) {
          if (file !== undefined) {
            await parts.withdraw(collection, file, signal, {
              cause: "takedown",
              evenIfUnknown: true,
              withVersions: "requested",
            });
            await services.withdrawals.reasons.note({ collection, hash: file }, { reason: requested, author }, false);
          } else {
            await services.withdrawnPages.withdraw(collection, { ...pageOf(request), reason: requested }, author);
          }
        }
      },
    }),
    sent: new SentRequests({
      edits: services.edits,
      calls: peers.links,
      peers: () => directory.known().flatMap(({ nodeId, isTrusted }) => (isTrusted ? [nodeId] : [])),
      signer: identity.keys,
      fence: parts.fence,
      logger,
      nowMs: () => Date.now(),
    }),
  };
}
