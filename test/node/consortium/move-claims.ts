/** Compares what the owner and the holders of moved files show with the model. Each function returns the differences. */
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { closedCollections } from "./closed-collections.ts";
import type { Consortium } from "./consortium.ts";
import type { Member } from "./member.ts";
import { BOXES, fileAt, MOVE_HOLDERS, MOVER, type Spot } from "./move-model.ts";
import { movedFile, spotsAt } from "./move-steps.ts";

const isPrivate = (spot: Spot): boolean => spot.startsWith("inner/");
const holdersOf = ({ model }: Consortium): readonly number[] => MOVE_HOLDERS.filter((at) => model.arePeers(MOVER, at));

async function mirrorsAt({ dataDir }: Member) {
  const mirrors = await sendNodeCommand(dataDir, "mirror-list", {});
  return mirrors.map(({ status }) => status).filter(({ name }) => BOXES.some((box) => box === name));
}

async function described(holder: Member, at: number, problems: readonly string[]): Promise<readonly string[]> {
  if (problems.length === 0) return [];
  const mirrors = (await mirrorsAt(holder)).map(({ name, state, message, files, pending }) => [
    name,
    state,
    message,
    files,
    pending.map(({ summary }) => summary),
  ]);
  return [`archive ${at} ${problems.join(", ")}: ${JSON.stringify(mirrors)}`];
}

/** Wrong at any time: the owner shows what it has removed, or a holder publishes a restricted file without consent. */
export async function moveLeaks(consortium: Consortium, at: number): Promise<readonly string[]> {
  const { moves } = consortium;
  if (![MOVER, ...MOVE_HOLDERS].includes(at)) return [];
  const isHidden = (spot: Spot) =>
    isPrivate(spot) || (at === MOVER ? moves.removed.has(spot) : moves.guardedAt(at).has(fileAt(spot)));
  const shown = await spotsAt(consortium.member(at), "public");
  return shown.filter(isHidden).map((spot) => `archive ${at} shows the moved file ${spot}`);
}

/** The holder must show the public files among `due`, store all of them, and show nothing that was removed. */
async function differencesAt(consortium: Consortium, at: number, due: readonly Spot[]): Promise<string[]> {
  const holder = consortium.member(at);
  const shown = await spotsAt(holder, "public");
  const found = shown.filter((spot) => consortium.moves.removed.has(spot)).map((spot) => `still shows ${spot}`);
  for (const spot of due) {
    const isStored = (await holder.onDisk(movedFile(fileAt(spot)))) === "intact";
    if (!(isStored && (isPrivate(spot) || shown.includes(spot)))) found.push(`lacks ${spot}`);
  }
  return found;
}

/** What must become true without consent: removals arrive, public files follow their moves, and the others are asked about. */
export async function unsettledMoves(consortium: Consortium): Promise<readonly string[]> {
  const { moves } = consortium;
  const closed = await closedCollections(consortium, MOVER);
  if (closed.length > 0) return closed;
  const ofOwner = await spotsAt(consortium.member(MOVER), "staff");
  const found = [...moves.present].filter((spot) => !ofOwner.includes(spot)).map((spot) => `the owner lacks ${spot}`);
  for (const at of holdersOf(consortium)) {
    const holder = consortium.member(at);
    const offered = moves.disturbed.has(MOVER) || moves.disturbed.has(at) ? [] : ofOwner;
    const shown = await spotsAt(holder, "public", ["right"]);
    const isInDoubt = (spot: Spot) => moves.mayBeInDoubtAt(at, fileAt(spot)) && !shown.includes(spot);
    const problems = await differencesAt(
      consortium,
      at,
      offered.filter((spot) => !(moves.mayNeedConsent.has(fileAt(spot)) || isInDoubt(spot))),
    );
    const waiting = offered.filter(
      (spot) => spot.startsWith("right/") && (moves.guardedAt(at).has(fileAt(spot)) || isInDoubt(spot)),
    );
    const { status } = await sendNodeCommand(holder.dataDir, "mirror-show", { name: "right" });
    const asked = status.pending.reduce((sum, one) => sum + (one.kind === "opening" ? one.files : 0), 0);
    if (asked < waiting.length) problems.push(`does not ask about all of ${waiting.join()}`);
    found.push(...(await described(holder, at, problems)), ...(await moveLeaks(consortium, at)));
  }
  return found;
}

async function agree(owner: Member, holder: Member): Promise<void> {
  for (const { name, state, pending } of await mirrorsAt(holder)) {
    if (state === "Refused")
      await sendNodeCommand(owner.dataDir, "collection-admit", { name, peer: holder.nodeId }).catch(() => undefined);
    for (const { id } of pending.filter(({ kind }) => kind !== "deletions"))
      await sendNodeCommand(holder.dataDir, "mirror-consent", { name, id });
  }
}

/** An owner that went back takes its custodians from a record, which lacks those that were blocked at the time. */
async function nameCustodiansAgain(consortium: Consortium, holder: Member): Promise<void> {
  if (!consortium.moves.disturbed.has(MOVER)) return;
  if (!(await mirrorsAt(holder)).some(({ name, reason }) => name === "inner" && reason === "not-custodian")) return;
  const custodians = MOVE_HOLDERS.map((at) => consortium.member(at).nodeId);
  await sendNodeCommand(consortium.member(MOVER).dataDir, "collection-set", { name: "inner", fields: { custodians } });
}

/** The holders agree to open. They must then have each file where the owner has it. */
export async function unsettledMovesAfterConsent(consortium: Consortium): Promise<readonly string[]> {
  const { moves } = consortium;
  const closed = await closedCollections(consortium, MOVER);
  if (closed.length > 0) return closed;
  const owner = consortium.member(MOVER);
  const ofOwner = await spotsAt(owner, "staff");
  const holders = holdersOf(consortium);
  const found: string[] = [];
  for (const at of holders) {
    const holder = consortium.member(at);
    moves.guardedAt(at).clear();
    await agree(owner, holder);
    await nameCustodiansAgain(consortium, holder);
    found.push(...(await described(holder, at, await differencesAt(consortium, at, ofOwner))));
  }
  if (found.length > 0) return found;
  moves.recentRemovals.clear();
  moves.lostTakedowns.clear();
  for (const at of holders) moves.disturbed.delete(at);
  if (holders.length === MOVE_HOLDERS.length) moves.disturbed.delete(MOVER);
  return [];
}
