/** Decides which entry an invitation gives a peer, and hands such entries over to the operator. */
import type { ArchiveServices } from "../../archive/archive.ts";
import { INVITATION_LIMITS } from "../../contract/identity/invitation.ts";
import type { InvitedPeer } from "../../contract/reports/federation-reports.ts";
import type { PeerSetting } from "../../contract/settings/peers.ts";
import type { Trust } from "../peers/trust.ts";
import type { FederationSettings } from "../settings/federation-settings.ts";

export interface InvitedEntriesParts {
  readonly services: Pick<ArchiveServices, "settings" | "invitationStore">;
  readonly settings: Pick<FederationSettings, "allowsUserEntries" | "current" | "nameOf">;
  readonly trust: Pick<Trust, "admits" | "isNamed">;
}

export type EntryDecision =
  /** Without an entry, another owner already trusts the peer. */
  { readonly entry: PeerSetting | undefined } | { readonly refusal: "BLOCKED" | "NOT_ADMITTED" | "FORBIDDEN" };

const MAX_REPORTED = 256;

/**
 * Blocks, suspensions and conditions of trust stay.
 *
 * @param addresses - only those that a person has seen, because the address filter does not apply to them
 */
export function entryFor(parts: InvitedEntriesParts, nodeID: string, addresses: readonly string[]): EntryDecision {
  const { services, settings, trust } = parts;
  const admission = trust.admits(nodeID);
  const isTrusted = trust.isNamed(nodeID);
  if (admission.kind === "refused" && !isTrusted && admission.reason !== "authority") {
    return { refusal: admission.reason === "revoked" ? "BLOCKED" : "NOT_ADMITTED" };
  }
  const { owner, value } = writtenEntry(services.settings, nodeID);
  if (owner !== "user") return isTrusted ? { entry: undefined } : { refusal: "NOT_ADMITTED" };
  if (!settings.allowsUserEntries) return isTrusted ? { entry: undefined } : { refusal: "FORBIDDEN" };
  const { trust: conditions = [], endpoints = [], ...others }: PeerSetting = value;
  const all = [...new Set([...addresses, ...endpoints])].slice(0, INVITATION_LIMITS.addresses);
  return { entry: { ...others, endpoints: all, ...(conditions.length === 0 ? {} : { trust: conditions }) } };
}

/** Not that of a group, because the trust must outlast a group that both are in. */
function writtenEntry(settings: InvitedEntriesParts["services"]["settings"], nodeID: string) {
  const entry = settings.get("peers", nodeID);
  return entry === undefined || entry.owner === "group" ? { owner: "user", value: { nodeID } } : entry;
}

/** The entries that the operator has to take over. */
export function invitedPeers({ services, settings }: InvitedEntriesParts): InvitedPeer[] {
  const entries = services.settings.of("user", "peers");
  const { trust, federation } = settings.current();
  const blocked = new Set(trust?.revoked);
  const takenOver = new Set(federation?.takenOver);
  const invited = services.invitationStore.marks.flatMap(({ id, nodeId }) => {
    const entry = entries?.get(nodeId);
    if (entry === undefined || blocked.has(nodeId) || takenOver.has(id) || !settings.allowsUserEntries) return [];
    if (hasOwnSettings(entry)) return [];
    const name = settings.nameOf(nodeId);
    return { id, nodeID: nodeId, ...(name === undefined ? {} : { name }), endpoints: entry.endpoints ?? [] };
  });
  return invited.slice(0, MAX_REPORTED);
}

/** A suspension, pins or conditions would be lost in the hand-over, so such an entry stays with the archive. */
function hasOwnSettings({ nodeID: _id, name: _name, endpoints: _endpoints, ...others }: PeerSetting): boolean {
  return Object.values(others).some((value) => value !== false);
}

/**
 * Deletes the entries that the operator has taken over, so that trust ends when its own entry does. Also deletes the
 * marks of peers that users have removed.
 *
 * @throws {StorageError}
 */
export async function deleteTakenOver({ services, settings }: InvitedEntriesParts): Promise<void> {
  const entries = services.settings.of("user", "peers");
  const takenOver = new Set(settings.current().federation?.takenOver);
  const { invitationStore: store } = services;
  await store.deletePeers(store.marks.filter(({ id, nodeId }) => takenOver.has(id) || !entries?.has(nodeId)));
}
