/** Remembers the peers that are trusted only because a rebuild has named them, so that a restart ends that trust. */
import type { NewEdit } from "../../../archive/edits/edits.ts";
import { isAmong } from "../../../contract/identity/present-id.ts";
import { knownHolders } from "../../../protocol/collection-record.ts";
import type { RestorerParts } from "./collection-restorer.ts";

const KIND = "rebuild-peer";
/** Each command names one. */
const MAX_PEERS = 500;

export function namedPeerEdit(peer: string, isNamed: boolean): NewEdit {
  return { kind: KIND, key: peer, value: isNamed || null, collection: "", author: "" };
}

/** A holder outside a group stays trusted, as it does after a finished rebuild. */
export async function removeNamedPeers({ services, store, peerEditor, current }: RestorerParts): Promise<void> {
  for (const { key, value } of await services.edits.list({ kind: KIND, limit: MAX_PEERS })) {
    if (value !== true) continue;
    const partners = store.allOwn().flatMap(({ record }) => (record.placement ? [] : knownHolders(record)));
    // Removing only the entry keeps a block.
    if (peerEditor.entryOf(key)?.owner === "user" && !isAmong(partners, current)(key))
      await services.settings.remove("peers", key, "");
    await services.edits.write(namedPeerEdit(key, false));
  }
}
