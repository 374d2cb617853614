/** The state of the run that a user has requested by annotation. Pure. */
import { archiveNamed, type SyncPolicyStatus } from "@archivestream/crds";
import { isDeferral, NO_LIST, shortId } from "@archivestream/node/contract";
import { listed } from "../../model/copy-conditions.ts";
import { isDryRun, pulls, requestOf } from "../../model/resolved-policies.ts";
import { reasonText } from "./peers.ts";
import type { PolicyAtNode, PolicyView } from "./view.ts";

type RequestedRun = NonNullable<SyncPolicyStatus["requestedRun"]>;
type Outcome = Omit<RequestedRun, "request">;

const MESSAGE_CHARS = 1_024;

/** A result is final. @param nodes - those that have the policy @returns undefined without a request */
export function requestedRunOf(view: PolicyView, nodes: readonly PolicyAtNode[]): RequestedRun | undefined {
  const { object } = view.policy;
  const request = requestOf(object);
  if (request === undefined) return undefined;
  const stored = object.status?.requestedRun;
  if (stored?.request === request && stored.result !== "Running") return stored;
  const refusal = refusalOf(view, nodes);
  const { result, message }: Outcome =
    refusal === undefined ? outcomeOf(request, view, nodes) : { result: "Refused", message: refusal };
  return { request, result, message: message.slice(0, MESSAGE_CHARS) };
}

function refusalOf({ policy }: PolicyView, nodes: readonly PolicyAtNode[]): string | undefined {
  if (policy.mirror !== undefined) return "a mirror has no runs, because it follows its owner continuously";
  if (policy.refused !== undefined) return policy.refused.message;
  if (policy.object.spec.suspend === true) return "the policy is suspended; set spec.suspend to false";
  if (isDryRun(policy)) return "spec.mode is DryRun; set it to Enforce";
  if (!pulls(policy)) return "spec.direction is Announce, so the policy copies nothing; set it to Both";
  return nodes.length === 0 ? "no matched node has a matched peer; see the Ready condition" : undefined;
}

/** The parts of the policy for which no node has a target. */
function partsLeftOut(view: PolicyView, nodes: readonly PolicyAtNode[]): readonly string[] {
  const { unknownCollections, unknownPeers = [], idlePeers = [] } = view;
  return [
    ...unknownCollections.map((name) => `no matched ArchiveNode has collection ${name}`),
    ...nodes.flatMap(({ node, namedMirrors = [] }) =>
      namedMirrors.map((name) => `${name} is a mirror at ${archiveNamed(node)}, into which no policy copies`),
    ),
    ...unknownPeers.map((id) => `no FederationPeer has node id ${id}`),
    ...idlePeers.map((name) => `FederationPeer ${name} is suspended, or no matched node may copy from it`),
  ];
}

function outcomeOf(request: string, view: PolicyView, nodes: readonly PolicyAtNode[]): Outcome {
  const open = nodes.filter(({ history }) => history?.requested?.request !== request);
  const awaited = open.filter(({ obstacle }) => obstacle === undefined);
  if (awaited.length > 0) {
    const names = awaited.map(({ node, isDown }) => `${archiveNamed(node)}${isDown ? ", which is down" : ""}`);
    return { result: "Running", message: `the run at ${listed(names, " and ")}` };
  }
  const failures = nodes
    .filter((at) => !open.includes(at))
    .flatMap(({ node, history }) => history?.requested?.failures.map((failure) => ({ ...failure, node })) ?? []);
  const textsOf = (some: typeof failures) =>
    some.map(({ node, peer, collection, reason }) => {
      const name = view.peerNames?.get(peer) ?? shortId(peer);
      if (reason === NO_LIST)
        return `${name} has no list of its files, so ${archiveNamed(node)} copies only those that it announces`;
      return `${archiveNamed(node)} has not copied all of ${collection} of ${name} (${reasonText(reason)})`;
    });
  const failed = textsOf(failures.filter(({ reason }) => !isDeferral(reason) && reason !== NO_LIST));
  const skipped = [
    ...open.map(({ node, obstacle }) => `${archiveNamed(node)} ${obstacle}`),
    ...partsLeftOut(view, nodes),
    ...textsOf(failures.filter(({ reason }) => reason === NO_LIST)),
  ];
  if (failed.length > 0) return { result: "Failed", message: listed([...failed, ...skipped], "; ") };
  if (skipped.length > 0) return { result: "Refused", message: listed(skipped, "; ") };
  if (failures.length > 0) return { result: "Deferred", message: listed(textsOf(failures), "; ") };
  if (nodes.every(({ history }) => history?.peers.length === 0)) {
    const message = "the policy applies to no collection of an active peer; see the conditions Ready and Conflicted";
    return { result: "Refused", message };
  }
  return { result: "Succeeded", message: "no file is left to copy" };
}
