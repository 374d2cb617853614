/**
 * Moves the peers and policies that commands of earlier releases wrote to the documents in the data folder into the
 * journal. A document is marked when it has been emptied, so what is written to it later stays its author's.
 */
import type { ArchiveServices } from "../../archive/archive.ts";
import type { FederationDocument, TrustDocument } from "../../contract/documents/documents.ts";
import type { PeerSetting } from "../../contract/settings/peers.ts";
import type { DocumentHolder } from "../identity/sequenced-document.ts";
import { peersIn, policiesIn } from "./document-entries.ts";

interface Holders {
  readonly trust: DocumentHolder<TrustDocument>;
  readonly federation: DocumentHolder<FederationDocument>;
}

/**
 * Can be repeated after a crash: the journal is written first, and its entries are never replaced.
 *
 * @throws {SettingsError} an entry that was written by hand is invalid
 * @throws {StorageError}
 * @throws {IdentityError}
 */
export async function migrateDocuments(
  holders: Holders,
  { settings, peerMarks }: Pick<ArchiveServices, "settings" | "peerMarks">,
): Promise<void> {
  const [trust, federation] = [unmigrated(holders.trust.current), unmigrated(holders.federation.current)];
  const peers = peersIn({ trust, federation });
  const blocked = peers.filter((peer) => peer.blocked === true);
  await Promise.all(blocked.map(({ nodeID }) => peerMarks.setBlocked(nodeID, true, "")));
  const isNew = (kind: "peers" | "policies", key: string) => settings.get(kind, key) === undefined;
  // Their position keeps their precedence, also over policies that are created later.
  const policies = policiesIn(federation).map((policy, position) => ({ ...policy, createdMs: position + 1 }));
  await Promise.all([
    ...peers
      .flatMap((peer) => (isNew("peers", peer.nodeID) ? (withoutBlock(peer) ?? []) : []))
      .map((peer) => settings.save("peers", peer, "")),
    ...policies.filter(({ name }) => isNew("policies", name)).map((policy) => settings.save("policies", policy, "")),
  ]);
  const now = new Date();
  if (trust !== undefined) {
    await holders.trust.edit((held) => ({ ...held, entries: [], conditional: [], revoked: [], migrated: true }), now);
  }
  if (federation !== undefined) {
    const emptied = { peers: [], policies: [], announcements: [], dryRuns: [], migrated: true };
    await holders.federation.edit((held) => ({ ...held, ...emptied }), now);
  }
}

function unmigrated<T extends { readonly migrated?: boolean }>(document: T | undefined): T | undefined {
  return document?.migrated === true ? undefined : document;
}

/** `peer block` also suspended the peer. @returns `undefined` if the block is all that is known of it */
function withoutBlock(peer: PeerSetting): PeerSetting | undefined {
  const { blocked, suspend: _suspend, ...rest } = peer;
  if (blocked !== true) return peer;
  return rest.endpoints === undefined ? undefined : rest;
}
