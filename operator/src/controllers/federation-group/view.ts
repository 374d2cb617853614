/** Collects the state of a FederationGroup at the ArchiveNodes that it gives an entry. Pure. */
import { type ArchiveNode, type FederationGroup, INVITATION_KEY } from "@archivestream/crds";
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import {
  type AdminGroup,
  documentDigest,
  INVITATION_TEXT_PROBLEMS,
  parseInvitation,
} from "@archivestream/node/contract";
import { type ArchiveLoss, lossOf } from "../../model/archive-loss.ts";
import type { FactBoard } from "../../model/facts.ts";
import { type GroupIndex, localNodesOf } from "../../model/group-index.ts";
import { type GroupRefusal, keyIn, type Listing, listingOf, nodeNotFound } from "../../model/group-listing.ts";
import type { Membership } from "../../model/group-memberships.ts";
import { groupReportsOf } from "../../model/group-reports.ts";

export interface AtNode extends ObjectKey {
  readonly refusal: GroupRefusal | undefined;
  readonly silence: "unpolled" | "unavailable" | undefined;
  /** It may be about an earlier entry. */
  readonly report: AdminGroup | undefined;
  /** The report is about the entry that is wanted now. */
  readonly isCurrent: boolean;
}

export interface SecretProblem {
  readonly reason: "SecretNotFound" | "InvitationMistyped";
  readonly message: string;
}

export interface GroupObjectView {
  readonly own: AtNode;
  /** The members that have no object of their own. */
  readonly inline: readonly AtNode[];
  readonly listing: Listing | undefined;
  readonly isInvited: boolean;
  /** Of its own archive, or else of a listed one. */
  readonly loss?: ArchiveLoss | undefined;
  readonly secretProblem?: SecretProblem | undefined;
}

export function groupViewOf(group: FederationGroup, index: GroupIndex, facts: FactBoard): GroupObjectView | undefined {
  const at = (key: ObjectKey): readonly AtNode[] => {
    const membership = index.of(key).find((one) => one.group.metadata.uid === group.metadata.uid);
    return membership === undefined ? [] : [atNode(key, index.around.node(key), membership, facts)];
  };
  const [own, ...inline] = [...new Map(localNodesOf(group).map((key) => [key.name, key])).values()].flatMap(at);
  const found = listingOf(group, index.around);
  const listing = found && "archives" in found ? found : undefined;
  const nodes = [
    index.around.node(keyIn(group, group.spec.nodeRef)),
    ...(listing?.archives ?? []).map(({ node }) => node),
  ];
  return (
    own && {
      own,
      inline,
      isInvited: group.spec.invitationRef !== undefined,
      listing,
      loss: nodes.map(lossOf).find((loss) => loss !== undefined),
    }
  );
}

function atNode(
  key: ObjectKey,
  node: ArchiveNode | undefined,
  { group, entry, refusal }: Membership,
  facts: FactBoard,
): AtNode {
  const unreported = { ...key, refusal, silence: undefined, report: undefined, isCurrent: false };
  if (node === undefined) return { ...unreported, refusal: nodeNotFound(key), silence: "unavailable" };
  const reports = groupReportsOf(facts, node);
  if (typeof reports === "string") return { ...unreported, silence: reports };
  if (entry === undefined) return unreported;
  const report = reports.find(({ name, digest }) => name === entry.name && digest !== undefined);
  const isCurrent = report?.digest === documentDigest(entry);
  // The manifests name each other, so the founder has just not applied its entry yet.
  const isEarly = report?.state === "Refused" && (group.spec.invitationRef ?? group.spec.join?.nodeID) === undefined;
  return { ...unreported, report: isEarly ? { ...report, state: "Joining" } : report, isCurrent };
}

/** @param secret - undefined if it does not exist */
export function secretProblemOf(
  name: string,
  secret: Pick<SecretObject, "data"> | undefined,
): SecretProblem | undefined {
  if (secret === undefined) {
    const message = `Secret ${name} does not exist; create it with the key ${INVITATION_KEY}`;
    return { reason: "SecretNotFound", message };
  }
  const mistyped = (problem: string) =>
    ({ reason: "InvitationMistyped", message: `Secret ${name}: ${problem}` }) as const;
  const encoded = secret.data?.[INVITATION_KEY];
  if (encoded === undefined) return mistyped(`it lacks the key ${INVITATION_KEY}; add it`);
  const parsed = parseInvitation(Buffer.from(encoded, "base64").toString());
  if ("problem" in parsed) return mistyped(INVITATION_TEXT_PROBLEMS[parsed.problem]);
  return parsed.invitation.group
    ? undefined
    : mistyped("this invitation is not for a group; use it in a FederationPeer");
}
