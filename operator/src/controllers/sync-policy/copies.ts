/** The conditions of a SyncPolicy about the number of copies, restrictions at peers, and consent. Pure. */
import { shortId } from "@archivestream/node/contract";
import { consentVerdict, copiesVerdict, keptIfStored, listed } from "../../model/copy-conditions.ts";
import type { Kept, Verdict } from "../../model/kstatus.ts";
import type { PolicyAtNode, PolicyView } from "./view.ts";

type Type = "CopiesSufficient" | "CopyingStopped" | "ConsentPending";
type Decision = Verdict<Type> | Kept<Type>;

/** @param nodes - those that have the policy */
export function copyConditions(view: PolicyView, nodes: readonly PolicyAtNode[]): readonly Decision[] {
  const { spec, status } = view.policy.object;
  const mirrors = nodes.flatMap(({ node, mirror }) => (mirror === undefined ? [] : { ...mirror, node }));
  const kept = (type: Type, isAwaited: (at: PolicyAtNode) => boolean) =>
    nodes.some((at) => isAwaited(at) && !at.isDown) ? keptIfStored([type], status?.conditions)[0] : undefined;
  return [
    spec.mirror === undefined && spec.replication === undefined ? undefined : copiesCondition(view, nodes),
    kept("CopyingStopped", ({ runs }) => runs === undefined) ?? stoppedVerdict(nodes, view.peerNames),
    kept("ConsentPending", (at) => at.hasMirror === true && !at.mirror) ?? consentVerdict(mirrors),
  ].filter((one) => one !== undefined);
}

function copiesCondition({ policy }: PolicyView, nodes: readonly PolicyAtNode[]): Decision | undefined {
  const stored = policy.object.status?.conditions?.filter(({ type }) => type === "CopiesSufficient") ?? [];
  const counted = copiesVerdict(nodes.flatMap(({ node, copies = [] }) => copies.map((one) => ({ ...one, node }))));
  const silent = nodes.filter(({ copies }) => copies === undefined);
  const [kept] = keptIfStored(["CopiesSufficient"], stored);
  if (kept === undefined || silent.length === 0) return counted;
  // Nobody counts at a node that is down, so the stored condition is no evidence.
  if (silent.some(({ isDown }) => isDown)) return counted ?? kept.keep;
  // A node that has not reported yet must not hide a new problem at another one.
  return counted?.status === "False" && stored[0]?.status !== "False" ? counted : kept;
}

function stoppedVerdict(nodes: readonly PolicyAtNode[], names: PolicyView["peerNames"]): Verdict<Type> | undefined {
  const stopped = nodes
    .flatMap(({ runs = [] }) => runs.filter(({ isRestricted }) => isRestricted))
    .map(({ peer, collection }) => `${collection} of ${names?.get(peer) ?? shortId(peer)}`);
  if (stopped.length === 0) return undefined;
  const message = `restrictions stop copying ${listed(stopped.toSorted())}; ask the peer to add this archive to custodians of the collection, and convert the policy to a mirror with spec.mirror.takeOver, which copies nothing again`;
  return { type: "CopyingStopped", status: "True", reason: "Restricted", message };
}
