/** The conditions of a FederationGroup. Pure. */

import type { FederationGroupConditionType, FederationGroupReason } from "@archivestream/crds";
import { archiveNamed } from "@archivestream/crds";
import { type AdminGroup, adoptionCommand } from "@archivestream/node/contract";
import { serviceUrl } from "../../cluster/peer-address.ts";
import { sizeText } from "../../model/amounts.ts";
import { afterLoss } from "../../model/archive-loss.ts";
import type { Verdict } from "../../model/kstatus.ts";
import type { AtNode, GroupObjectView } from "./view.ts";

type GroupVerdict = Verdict<FederationGroupConditionType>;
type Member = AdminGroup["members"][number];

const NAMES_SHOWN = 5;
/** What another object of the same `kubectl apply` may still resolve does not stall a deployment. */
const AWAITED: readonly string[] = ["NodeNotFound", "NotMutual", "SecretNotFound"];

function verdict<T extends FederationGroupConditionType>(
  type: T,
  holds: boolean | undefined,
  reason: FederationGroupReason<T>,
  message: string,
): GroupVerdict {
  return {
    type,
    status: holds === undefined ? "Unknown" : holds ? "True" : "False",
    reason: reason as string,
    message,
  };
}

/** On an empty volume, the founder founds a second group of the same name. @returns a member of its first group */
function leftBehind({ own: { report: own }, inline }: GroupObjectView): AtNode | undefined {
  if (own?.state !== "Member") return undefined;
  const founder = own.members.find(({ isSelf }) => isSelf)?.nodeID;
  return inline.find(
    ({ report }) =>
      report?.state === "Member" &&
      report.id !== own.id &&
      report.members.some(({ nodeID, departure }) => nodeID === founder && departure === undefined),
  );
}

/** While its own archive is down or has lost the group, another one of the object knows the group too. */
export function anyReport(view: GroupObjectView): AdminGroup | undefined {
  const { own, inline } = view;
  return leftBehind(view)?.report ?? own.report ?? inline.find(({ report }) => report?.state === "Member")?.report;
}

export function groupVerdicts(view: GroupObjectView): readonly GroupVerdict[] {
  const accepted = acceptedOf(view);
  const ready =
    accepted.status === "True" ? readyOf(view.own) : verdict("Ready", false, "NotAccepted", accepted.message);
  const report = anyReport(view);
  const decision = [view.own, ...view.inline].flatMap(decisionsAt).slice(0, 1);
  return [
    accepted,
    ready,
    afterLoss(rejoinNeeded(view) ?? membersOf(view, report), view.loss),
    afterLoss(copiesOf(report), view.loss),
    ...decision,
    ...progressOf(view, accepted, ready),
  ];
}

function acceptedOf({ own, secretProblem }: GroupObjectView): GroupVerdict {
  // A membership outlasts its invitation.
  const needsInvitation = ["Joining", "Refused"].includes(own.report?.state ?? own.silence ?? "Joining");
  const problem = own.refusal ?? (needsInvitation ? secretProblem : undefined);
  if (problem === undefined) return verdict("Accepted", true, "Accepted", "the spec is accepted");
  return verdict("Accepted", false, problem.reason, problem.message);
}

const STATES = {
  Joining: "waits for the list of members",
  Refused: "is refused by the coordinator",
  Member: "is a member",
  Leaving: "waits until its copies are verified elsewhere",
  Left: "has left the group",
  Removed: "was removed by the coordinator",
} as const;

function readyOf({ name, silence, report, isCurrent }: AtNode): GroupVerdict {
  const archive = archiveNamed(name);
  if (silence === "unavailable")
    return verdict("Ready", false, "Unavailable", `${archive} is not running or responding`);
  if (report === undefined || !isCurrent)
    return verdict("Ready", false, "Pending", `${archive} has not applied the spec yet`);
  const { state, message } = report;
  const text = `${archive} ${STATES[state]}${message === undefined ? "" : `: ${message}`}`;
  return verdict("Ready", state === "Member" || state === "Left", state, text);
}

function progressOf(
  { isInvited }: GroupObjectView,
  accepted: GroupVerdict,
  { status, reason, message }: GroupVerdict,
): readonly GroupVerdict[] {
  if (status === "True") return [];
  const isStalled = accepted.status === "False" && !AWAITED.includes(accepted.reason);
  if (isStalled) return [verdict("Stalled", true, "NotAccepted", message)];
  // Without an invitation, the coordinator may list the archive later.
  if ((reason === "Refused" && isInvited) || reason === "Removed") return [verdict("Stalled", true, reason, message)];
  return [verdict("Reconciling", true, "Progressing", message)];
}

function listText(items: readonly string[]): string {
  const more = items.length > NAMES_SHOWN ? ` and ${items.length - NAMES_SHOWN} more` : "";
  return `${items.slice(0, NAMES_SHOWN).join(", ")}${more}`;
}

/** Quoted, because members choose their names. */
const namesOf = (members: readonly Member[]): string => listText(members.map(({ name }) => JSON.stringify(name)));

const isIn = (report: AdminGroup | undefined): report is AdminGroup =>
  report !== undefined && !["Joining", "Refused", "Left"].includes(report.state);

function rejoinNeeded(view: GroupObjectView): GroupVerdict | undefined {
  const member = leftBehind(view);
  if (member === undefined) return undefined;
  const { name } = view.own;
  const command = `kubectl archive collection ${name} restore ${new URL(serviceUrl(member)).origin}`;
  const message = `ArchiveNode ${name} has lost its list of members; to bring it back into the group, run: ${command}`;
  return verdict("MembersReady", false, "RejoinNeeded", message);
}

function membersOf({ inline, listing }: GroupObjectView, report: AdminGroup | undefined): GroupVerdict {
  const type = "MembersReady";
  const listed = listing?.archives.slice(1) ?? [];
  const [refusal] = [...listed, ...inline].flatMap((one) => one.refusal ?? []);
  if (refusal !== undefined) return verdict(type, false, refusal.reason, refusal.message);
  if (!isIn(report)) return verdict(type, undefined, "Pending", "the members are not known");
  const having = (health: Member["health"]) => report.members.filter((one) => one.health === health && !one.departure);
  const [lost, away] = [having("lost"), having("away")];
  if (lost.length > 0) return verdict(type, false, "Lost", `away for longer than the grace period: ${namesOf(lost)}`);
  if (away.length > 0) return verdict(type, false, "Away", `not responding: ${namesOf(away)}`);
  const awaited = new Set([
    ...listed.filter(({ nodeID }) => nodeID === undefined).map(({ name }) => `ArchiveNode ${name}`),
    ...inline.filter((one) => readyOf(one).status !== "True").map(({ name }) => `ArchiveNode ${name}`),
    ...having("unknown").map((one) => namesOf([one])),
  ]);
  if (awaited.size > 0) return verdict(type, false, "Pending", `waiting for ${listText([...awaited])}`);
  return verdict(type, true, "Ready", "all members respond");
}

function copiesOf(report: AdminGroup | undefined): GroupVerdict {
  const type = "CopiesSufficient";
  if (!isIn(report)) return verdict(type, undefined, "Pending", "the copies are not known");
  const { collections, space, missingApprovals } = report;
  const { atRisk, total, examples } = collections;
  if (atRisk === 0) return verdict(type, true, "Enough", "every collection has its verified copies");
  const { damaged = 0, orphaned = 0, copying } = collections.states ?? {};
  if (copying === atRisk) return verdict(type, undefined, "Copying", "missing copies are being made");
  const causes = [
    `${atRisk} of ${total} collections lack verified copies${examples.length > 0 ? `, such as ${examples.join(", ")}` : ""}`,
    ...(damaged > 0 ? [`with files that have no intact copy: ${damaged}`] : []),
    ...(orphaned > 0 ? [`with a lost owner: ${orphaned} (rebuild it, or adopt its collections)`] : []),
    ...(space.missing > 0 ? [`the group needs ${sizeText(space.missing)} more space`] : []),
    ...(missingApprovals > 0 ? [`approvals between members are missing: ${missingApprovals}`] : []),
  ];
  return verdict(type, false, space.missing > 0 ? "NoSpace" : "TooFew", causes.join("; "));
}

const ADOPTIONS = {
  adopt: ["OwnerLost", "if it cannot be rebuilt, one member adopts its collections; to do that here"],
  confirm: ["AdoptionUnconfirmed", "to confirm that"],
  yield: ["CollectionAdopted", "to keep a mirror, which that member can hand back"],
} as const;

function adoptionsAt(archive: string, { name, members, adoptions = [] }: AdminGroup): readonly GroupVerdict[] {
  const nameOf = (id: string) => namesOf(members.filter(({ nodeID }) => nodeID === id)) || `node ${id.slice(0, 8)}`;
  return adoptions.slice(0, 1).map(({ kind, owner, adopter }) => {
    const [reason, advice] = ADOPTIONS[kind];
    const event = adopter
      ? `${nameOf(adopter)} has adopted collections of ${nameOf(owner)}`
      : `${nameOf(owner)} is lost or no longer takes part`;
    const hasRivals = adoptions.some((one) => one.owner === owner && one.adopter !== adopter);
    const rivals = hasRivals ? `; so have others: see kubectl archive group ${archive} show ${name}` : "";
    const command = `kubectl archive group ${archive} ${adoptionCommand(name, kind, owner, adopter)}`;
    return verdict("DecisionPending", true, reason, `${event}${rivals}; ${advice}, run: ${command}`);
  });
}

/** The most urgent first. */
function decisionsAt({ name, report }: AtNode): readonly GroupVerdict[] {
  if (!isIn(report)) return [];
  const others = report.members.filter(({ isSelf, health }) => !isSelf && health !== "blocked");
  const command = ({ nodeID }: Member) => `kubectl archive group ${name} coordinator ${report.name} ${nodeID}`;
  const pending = (
    reason: FederationGroupReason<"DecisionPending">,
    members: readonly Member[],
    text: (first: Member) => string,
  ) =>
    members.slice(0, 1).map((first) => verdict("DecisionPending", true, reason, `${namesOf(members)} ${text(first)}`));
  return [
    // A confirmed removal would close the collections that have no new owner yet.
    ...adoptionsAt(name, report),
    ...pending(
      "RemovalUnconfirmed",
      others.filter(({ departure, isGivenUp }) => departure === "removed" && !isGivenUp),
      ({ nodeID }) =>
        `was removed, but has access to ArchiveNode ${name}; to end that, add ${nodeID} to spec.confirmRemovals`,
    ),
    ...pending(
      "SuccessorOffered",
      others.filter(({ nodeID }) => report.successors.includes(nodeID)),
      (first) => `offers to be the coordinator; to accept that, run: ${command(first)}`,
    ),
    ...pending(
      "HandoverOffered",
      others.filter(({ nodeID, isApproved }) => isApproved && report.offeredBy?.includes(nodeID) === true),
      () =>
        `offers to hand a collection over; see kubectl archive group ${name} show ${report.name}, and to accept it, run: kubectl archive group ${name} accept ${report.name} MIRROR`,
    ),
    ...pending(
      "ApprovalNeeded",
      others.filter(({ isApproved, departure }) => !isApproved && departure === undefined),
      ({ nodeID }) => `is not approved at ArchiveNode ${name}; to approve it, add ${nodeID} to spec.approve`,
    ),
  ];
}
