/** What blocking or removing a peer does to the mirrors and policies between the two archives. */

import { isRestricted } from "../../../contract/collections/collection-rules.ts";
import type { TrustDocument } from "../../../contract/documents/documents.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import type { CollectionHolder } from "../../../model/collections/collection-holders.ts";
import type { EffectNote, PartnerEffect } from "../../../model/collections/effects.ts";
import type { Previewed } from "../../../operations/operation.ts";
import { confirmedBy } from "../../curate/takedowns/content-effects.ts";
import type { FeatureNeeds } from "./needs.ts";

type Standing = "blocked" | "refused" | "untrusted" | "unknown";

export async function peerEffects(
  needs: FeatureNeeds,
  change: "block" | "remove",
  anyId: string,
  signal: AbortSignal,
): Promise<Previewed> {
  const { peers, settings, names } = needs.federation;
  peers.check(change, anyId);
  const nodeId = settings.currentId(anyId);
  const name = names.of(nodeId);
  const isPeer = (id: string): boolean => id !== "all" && settings.currentId(id) === nodeId;
  const wasBlocked = peers.list().some(({ node_id, admission }) => isPeer(node_id) && admission === "blocked");
  const standing = change === "block" || wasBlocked ? "blocked" : standingWithoutEntry(settings.current().trust);
  const isRefused = standing === "blocked" || standing === "refused";

  const held: PartnerEffect[] = [];
  for (const entry of needs.collectionList.all()) {
    const holder = needs.collectionHolders.known(entry.name).find((one) => one.nodeId === nodeId);
    const effect = holder && (await atHolder(needs, entry, holder, standing, signal));
    if (holder === undefined || effect === undefined) continue;
    const keepers = needs.copies.keepersOf(entry.name);
    held.push({ nodeId, name, effect: confirmedBy(keepers, holder, effect), collection: entry.name });
  }
  const copied = new Set([
    ...needs.mirrors.followed.all().flatMap(({ owner, setting }) => (isPeer(owner) ? setting.name : [])),
    ...(await needs.policyProgress.list()).flatMap(({ peer, collection }) => (isPeer(peer) ? collection : [])),
  ]);
  const effect = isRefused ? "not-followed" : "unknown";
  const notes: readonly (EffectNote | false)[] = [
    change === "remove" && { code: "entry-removed", subject: name },
    isRefused && { code: "peer-refused", subject: name },
    { code: "copies-kept" },
  ];
  return {
    partners: [...held, ...[...copied].map((collection) => ({ nodeId, name, effect, collection }) as const)],
    notes: notes.filter((note) => note !== false),
    canUndo: true,
  };
}

/** A CA may still vouch for a removed peer, and a public archive still admits it. */
function standingWithoutEntry(trust: TrustDocument | undefined): Standing {
  if (trust?.require === "CA" || trust?.require === "KeyOrCA") return "unknown";
  return trust?.mode === "Public" ? "untrusted" : "refused";
}

/** @returns `undefined` if its mirror goes on as before */
async function atHolder(
  { collectionHolders, withdrawnPages }: FeatureNeeds,
  entry: CollectionConfig,
  { nodeId, state }: CollectionHolder,
  standing: Standing,
  signal: AbortSignal,
): Promise<PartnerEffect["effect"] | undefined> {
  if (state === "closed") return "keeps-copy";
  if (standing === "unknown") return "unknown";
  if (standing === "blocked" || isRestricted(entry) || entry.holders?.includes(nodeId) === false) return "closes";
  if (standing === "untrusted") return withdrawnPages.of(entry.name).length > 0 ? "closes" : undefined;
  return (await collectionHolders.hasWithdrawals(entry.name, signal)) ? "closes" : "stops-following";
}
