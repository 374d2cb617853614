/** The side of an owner whose collection another member has adopted: it passes its takedowns on, and can give way. */
import { AccessPolicy } from "../../../archive/access.ts";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { isAmong, literalId, type PresentId } from "../../../contract/identity/present-id.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { signHandover } from "../../../protocol/collection-handover.ts";
import type { CollectionRef } from "../../../protocol/collection-record.ts";
import { isAhead } from "../../../protocol/signed-versions.ts";
import type { RequestedWithdrawal, SentRequests } from "../../withdrawals/sent-requests.ts";
import { GroupError } from "../errors.ts";
import type { GivingParts } from "../handover/giving.ts";

export type YieldingParts = GivingParts & {
  readonly services: Pick<ArchiveServices, "withdrawnPages" | "holdings" | "history">;
  readonly withdrawalRequests: { readonly sent: Pick<SentRequests, "all" | "send"> };
};

/** The reasons of takedowns are internal notes. */
const REASON = "It is taken down at the former owner of the collection that you have adopted.";

const subjectOf = ({ file, address, since, until }: RequestedWithdrawal): string =>
  JSON.stringify([file, address, since, until]);

/** Any approved member can claim a collection. Without a confirmation, it gets only what the record would tell it. */
export function mayKnowTakedowns(entry: CollectionConfig, nodeId: string, presentId: PresentId): boolean {
  const access = new AccessPolicy([entry], undefined, presentId);
  return access.isMirrorable({ kind: "peer", nodeId, isTrusted: true }, entry.name);
}

/** Requests each takedown once. An adopter that has it already responds without asking its staff. */
export async function requestTakedowns(parts: YieldingParts, name: string, adopter: string, signal: AbortSignal) {
  const { services, withdrawalRequests, presentId } = parts;
  const { holders, custodians = [] } = services.settings.get("collections", name)?.value ?? {};
  if (holders !== undefined && !isAmong([...holders, ...custodians], presentId)(adopter)) return;
  const sent = withdrawalRequests.sent.all().filter(({ request }) => presentId(request.to) === adopter);
  const known = new Set(sent.map(({ request }) => subjectOf(request)));
  for await (const takedown of takedownsIn(parts, name, signal))
    if (!known.has(subjectOf(takedown))) await withdrawalRequests.sent.send(takedown, "", [adopter]);
}

async function* takedownsIn(
  { services }: YieldingParts,
  name: string,
  signal: AbortSignal,
): AsyncGenerator<RequestedWithdrawal, void> {
  for (const { address, from, to } of services.withdrawnPages.of(name))
    yield { address, ...(from && { since: from }), ...(to && { until: to }), reason: REASON };
  for (let after: number | undefined = 0; after !== undefined;) {
    const page = await services.holdings.inventory(name, after, signal);
    const states = await services.history.states(name, page.withdrawn, signal);
    for (const { hash, cause } of states.values()) if (cause === "takedown") yield { file: hash, reason: REASON };
    after = page.more ? page.through : undefined;
  }
}

/** Signs the collection over, so that it stays a mirror after a restore. @throws {GroupError} `CLOCK_AHEAD` */
export async function giveWay(parts: YieldingParts, name: string, adopter: CollectionRef): Promise<void> {
  const { records, identity, links, lostHandovers, nameOf } = parts;
  const { nodeId: owner, delegation, serviceKey } = identity.keys();
  const to = { owner: literalId(adopter.owner), collection: adopter.collection };
  const version = Math.max(Date.now(), (records.own(name)?.version ?? 0) + 1);
  if (isAhead(version, links.timeOf(to.owner) ?? Date.now()))
    throw new GroupError("CLOCK_AHEAD", { member: nameOf(to.owner) });
  const signed = signHandover({ owner, collection: name, version, delegation, to }, serviceKey);
  // The adopter may never have seen the rules that apply here.
  await lostHandovers.repeat(signed, version, { needsReview: true });
}
