/** What blocking or removing a peer does to the mirrors and policies between the two archives. */
import { isRestricted } from "../../contract/collection-rules.ts";
import type { EffectNote, PartnerEffect } from "../../contract/effects.ts";
import type { Previewed } from "../../operations/operation.ts";
import type { FeatureOptions } from "../options.ts";

export type PeerEffectNeeds = Pick<
  FeatureOptions,
  "collectionHolders" | "collectionList" | "federation" | "mirrors" | "policyProgress" | "withdrawnPages"
>;

export async function peerEffects(
  needs: PeerEffectNeeds,
  change: "block" | "remove",
  anyId: string,
): Promise<Previewed> {
  const { peers, settings, names } = needs.federation;
  peers.check(change, anyId);
  const nodeId = settings.currentId(anyId);
  const name = names.of(nodeId);
  const isPeer = (id: string): boolean => id !== "all" && settings.currentId(id) === nodeId;
  const { mode, require = "Key" } = settings.current().trust ?? {};
  // Without its entry, a public archive still admits it, and a CA may still vouch for it.
  const mayBeVouched = change === "remove" && (require === "CA" || require === "KeyOrCA");
  const isRefused = change === "block" || (mode !== "Public" && !mayBeVouched);

  const held = needs.collectionList.all().flatMap((entry): PartnerEffect[] => {
    const holder = needs.collectionHolders.known(entry.name).find((one) => one.nodeId === nodeId);
    if (holder === undefined) return [];
    const at = (effect: PartnerEffect["effect"]) => [{ nodeId, name, effect, collection: entry.name }];
    if (holder.state === "closed") return at("keeps-copy");
    if (mayBeVouched) return at("unknown");
    const isLimited = isRestricted(entry) || entry.holders?.some(isPeer) === false;
    if (change === "block" || isLimited || needs.withdrawnPages.of(entry.name).length > 0) return at("closes");
    return isRefused ? at("stops-following") : [];
  });
  const copied = new Set([
    ...needs.mirrors.followed.all().flatMap(({ owner, setting }) => (isPeer(owner) ? setting.name : [])),
    ...(await needs.policyProgress.list()).flatMap(({ peer, collection }) => (isPeer(peer) ? collection : [])),
  ]);
  const effect = isRefused ? "not-followed" : "unknown";
  const wasBlocked = peers.list().some(({ node_id, admission }) => isPeer(node_id) && admission === "blocked");
  const notes: readonly (EffectNote | false)[] = [
    change === "remove" && { code: "entry-removed", subject: name },
    change === "remove" && wasBlocked && { code: "block-lifted", subject: name },
    isRefused && { code: "peer-refused", subject: name },
    { code: "copies-kept" },
  ];
  return {
    partners: [...held, ...[...copied].map((collection) => ({ nodeId, name, effect, collection }) as const)],
    notes: notes.filter((note) => note !== false),
    canUndo: true,
  };
}
