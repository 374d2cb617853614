/** Compares what the owner and the holders of a collection with deletions show. Each function returns the differences. */
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import type { Consortium } from "./consortium.ts";
import type { Member } from "./member.ts";
import { OWNER } from "./mirror-steps.ts";
import { SHOWN_FILES } from "./undo-model.ts";
import { request, saveUndoneRules, UNDONE, undoneFilesAt } from "./undo-steps.ts";

async function shownBeyond(member: Member, at: number, allowed: readonly number[]): Promise<readonly string[]> {
  const shown = await undoneFilesAt(member);
  const isRight = shown.every((file) => allowed.includes(file));
  return isRight ? [] : [`archive ${at} shows the undone files [${shown.join()}], and may show [${allowed.join()}]`];
}

/** Wrong at any time: the owner shows what it has deleted, or anyone shows what was never to come back. */
export function undoLeaks(consortium: Consortium, at: number): Promise<readonly string[]> {
  return shownBeyond(consortium.member(at), at, at === OWNER ? consortium.undo.mayShow : SHOWN_FILES);
}

const holdersOf = ({ members, model }: Consortium) =>
  [...members.entries()].filter(([at]) => model.arePeers(OWNER, at));

/** What must become true without any administrator: deletions reach the holders. */
export async function unsettledDeletions(consortium: Consortium): Promise<readonly string[]> {
  const { mayShow, isDisturbed } = consortium.undo;
  const holders = isDisturbed ? [] : holdersOf(consortium);
  return (await Promise.all(holders.map(([at, member]) => shownBeyond(member, at, mayShow)))).flat();
}

/** The owner asks for everything again, and the holders agree to open, but never to erase. All must then be shown. */
export async function unsettledRecovery(consortium: Consortium): Promise<readonly string[]> {
  const { undo } = consortium;
  const owner = consortium.member(OWNER);
  undo.recoverAll();
  const found = await recoverAll(owner, undo.isDisturbed || undo.hasFailedOver);
  if (found.length > 0) return found;
  for (const [at, holder] of holdersOf(consortium)) {
    const { status } = await sendNodeCommand(holder.dataDir, "mirror-show", { name: UNDONE });
    if (status.state === "Refused")
      await sendNodeCommand(owner.dataDir, "collection-admit", { name: UNDONE, peer: holder.nodeId });
    for (const { id } of status.pending.filter(({ kind }) => kind !== "deletions"))
      await sendNodeCommand(holder.dataDir, "mirror-consent", { name: UNDONE, id });
    const shown = await undoneFilesAt(holder);
    if (shown.join() !== SHOWN_FILES.join())
      found.push(
        `archive ${at} shows the undone files [${shown.join()}] after the recovery: ${JSON.stringify(status)}`,
      );
  }
  if (found.length === 0) undo.settle();
  return found;
}

/** @param isDisturbed - a collection whose last rules may be lost comes back closed, so they are saved again */
async function recoverAll(owner: Member, isDisturbed: boolean): Promise<string[]> {
  const shown = await undoneFilesAt(owner);
  const restores = await sendNodeCommand(owner.dataDir, "collection-restores", {});
  const status = restores.find(({ collection }) => collection === UNDONE);
  if (shown.join() === SHOWN_FILES.join() && status?.isClosed !== true) return [];
  const entries = await sendNodeCommand(owner.dataDir, "collection-list", {});
  if (!entries.some(({ key }) => key === UNDONE)) await request(owner, "undo-recover", "collection");
  else {
    if (status?.isClosed === true) await sendNodeCommand(owner.dataDir, "collection-reopen", { name: UNDONE });
    if (isDisturbed) await saveUndoneRules(owner);
    for (const file of SHOWN_FILES.filter((one) => !shown.includes(one)))
      await request(owner, "undo-recover", file).catch(() => undefined);
  }
  return [`the owner shows the undone files [${shown.join()}] after the recovery: ${JSON.stringify(status)}`];
}
