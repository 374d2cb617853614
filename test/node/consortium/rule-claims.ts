/** Compares what the owner and the holders of a collection with changing rules show. Each function returns the differences. */
import type { MirrorStatus } from "../../../node/src/contract/reports/mirror-status.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { closedCollections } from "./closed-collections.ts";
import type { Consortium } from "./consortium.ts";
import type { Member } from "./member.ts";
import { OWNER } from "./mirror-steps.ts";
import { RULED, ruledPagesAt } from "./rule-steps.ts";

const mirrorAt = async ({ dataDir }: Member) => (await sendNodeCommand(dataDir, "mirror-show", { name: RULED })).status;

/** What must become true without any administrator: restrictions reach every holder that listens, and hide nothing else. */
export async function unsettledRules(consortium: Consortium): Promise<readonly string[]> {
  const { members, model, rules } = consortium;
  const closed = await closedCollections(consortium, OWNER);
  if (closed.length > 0) return closed;
  const ofOwner = await ruledPagesAt(consortium.member(OWNER));
  const found: string[] = [];
  for (const [at, member] of members.entries()) {
    if (model.of(at).blocked.has(OWNER)) continue;
    const shown = await ruledPagesAt(member);
    const allowed = model.of(OWNER).blocked.has(at) ? [] : ofOwner.filter((page) => !rules.hidden.has(page));
    const required = rules.unaffected(OWNER, at);
    if (shown.every((page) => allowed.includes(page)) && required.every((page) => shown.includes(page))) continue;
    const status = at === OWNER ? "the owner" : JSON.stringify(await mirrorAt(member));
    found.push(
      `archive ${at} shows the ruled pages [${shown.join()}], may show [${allowed.join()}] and must show [${required.join()}]: ${status}`,
    );
  }
  return found;
}

async function agree(owner: Member, holder: Member, { state, pending }: MirrorStatus): Promise<void> {
  if (state === "Refused")
    await sendNodeCommand(owner.dataDir, "collection-admit", { name: RULED, peer: holder.nodeId });
  for (const { id } of pending) await sendNodeCommand(holder.dataDir, "mirror-consent", { name: RULED, id });
}

/** The administrators agree to everything. Each mirror must then show what the owner shows, which the model notes. */
export async function unsettledAfterConsent(consortium: Consortium): Promise<readonly string[]> {
  const { members, model, rules } = consortium;
  const owner = consortium.member(OWNER);
  const ofOwner = await ruledPagesAt(owner);
  const agreeing = [OWNER];
  const found: string[] = [];
  for (const [at, member] of members.entries()) {
    if (at === OWNER) continue;
    const status = await mirrorAt(member);
    if (!model.arePeers(OWNER, at) || status.state === "Removed") {
      rules.disturb(at);
      continue;
    }
    await agree(owner, member, status);
    const shown = await ruledPagesAt(member);
    if (status.state === "Following" && shown.join() === ofOwner.join()) agreeing.push(at);
    else
      found.push(
        `archive ${at} shows the ruled pages [${shown.join()}], the owner [${ofOwner.join()}]: ${JSON.stringify(status)}`,
      );
  }
  if (found.length === 0) rules.settle(ofOwner, agreeing);
  return found;
}
