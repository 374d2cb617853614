/** The names of peers. What a peer calls itself is untrusted text, so a local name comes first. Pure. */
import { type AdminPeers, cleanName, shortId } from "@archivestream/node/contract";
import type { Finding } from "./peer-finding.ts";
import type { ResolvedPeer } from "./resolved-peers.ts";

/**
 * @param discovered - the name in a pod's report of discoveries
 * @returns undefined if the peer has no name but the generated one of its object
 */
export function displayNameOf(
  peer: ResolvedPeer,
  findings: readonly Finding[],
  discovered?: string,
): string | undefined {
  const { metadata, spec, status } = peer.object;
  const [shown] = findings.flatMap((one) => (one.state === "unknown" ? [] : (shownName(peer, one.report) ?? [])));
  // The stored name applies until the pods have reported, as after a restart of the operator. They never report a blocked
  // peer, so a discovered one, whose name does not come from its spec, keeps it through a decision.
  const isStoredValid =
    peer.origin === "Discovered" ||
    (findings.some(({ state }) => state === "unknown") && status?.observedGeneration === metadata.generation);
  const stored = isStoredValid ? status?.displayName : undefined;
  const authored = peer.origin === "Authored" ? cleanName(metadata.name) : undefined;
  return spec.displayName ?? shown ?? oneLine(discovered) ?? stored ?? status?.invitation?.name ?? authored;
}

/**
 * The name on the archive's pages: that which its administrators gave, else the announced one, marked if it imitates
 * another. For a peer without either, the pod reports a host or an id, which is not a name.
 */
function shownName(peer: ResolvedPeer, { nodeID, name = "", advertised, endpoint }: AdminPeers["peers"][number]) {
  if (advertised?.name !== undefined) return oneLine(name) ?? cleanName(advertised.name);
  const urls = [endpoint ?? "", ...peer.endpoints, ...(advertised?.endpoints ?? [])];
  const fallbacks = [shortId(nodeID), ...urls.flatMap((url) => cleanName(URL.parse(url)?.host) ?? [])];
  return fallbacks.some((fallback) => name.startsWith(fallback)) ? undefined : oneLine(name);
}

/** A name from a pod, as the API accepts it. */
export function oneLine(name: string | undefined): string | undefined {
  return name?.replace(/\p{Cc}/gu, "") || undefined;
}
