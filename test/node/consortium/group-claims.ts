/** Compares the disks and the pages of the members of the group with its model. Each function returns the differences. */
import { closedCollections } from "./closed-collections.ts";
import type { Consortium } from "./consortium.ts";
import { type Candidate, COORDINATOR, dueCopies, GROUPED, type Grouped, OWNERS } from "./group-model.ts";
import { type ConsortiumGroup, groupFile } from "./group-steps.ts";

const filesOf = ({ model }: ConsortiumGroup, collection: Grouped): readonly number[] =>
  model.files.flatMap((one, file) => (one === collection ? file : []));

const arePeers = ({ model, group }: Consortium, one: number, other: number): boolean =>
  [one, other].includes(group.newcomer) || model.arePeers(one, other);

async function ownersView(group: ConsortiumGroup, collection: Grouped) {
  const view = await group.view(OWNERS[collection]);
  return { view, placed: view.collections.find(({ local }) => local === collection) };
}

/** The pages of a restricted collection that an archive shows. Staff may read them only at the owner. */
async function shownAt(group: ConsortiumGroup, at: number, collection: Grouped): Promise<readonly string[]> {
  const isOwner = at === OWNERS[collection];
  const copies = [...group.member(OWNERS[collection]).nodeIds].map((id) => `${collection}-${id.slice(0, 8)}`);
  // Peers may still have the former rules of `shared`.
  const places = [...(isOwner ? [collection] : copies), ...(collection === "sealed" ? ["memento"] : [])];
  const paths = filesOf(group, collection).flatMap((file) =>
    places.map((place) => `/${place}/2030id_/${groupFile(file).urls[0]}`),
  );
  const found: string[] = [];
  for (const audience of isOwner ? (["public"] as const) : (["public", "staff"] as const)) {
    for (const path of paths)
      if ((await group.member(at).call(audience, path)).status === 200)
        found.push(`archive ${at} serves the ${audience} ${path}`);
  }
  return found;
}

/** Wrong at any time: a file where it must not be, or a copy that is gone without consent. Only the disks are read. */
export async function wrongGroupDisks({ group }: Consortium): Promise<readonly string[]> {
  const { model } = group;
  const check = async (at: number, file: number, collection: Grouped): Promise<readonly string[]> => {
    const subject = `file ${file} of ${collection}`;
    // A file can go between the two calls that look for it.
    if ((await group.member(at).onDisk(groupFile(file)).catch(String)) === "intact") {
      model.storedAt(at).add(file);
      return at !== group.newcomer || model.mayReachNewcomer(file) ? [] : [`the unapproved newcomer has ${subject}`];
    }
    const isLost = model.storedAt(at).delete(file) && !(await mayDelete(group, at, collection));
    return isLost ? [`archive ${at} has deleted ${subject} without consent`] : [];
  };
  const found: string[] = [];
  for (const at of group.members.keys())
    for (const [file, collection] of model.files.entries()) found.push(...(await check(at, file, collection)));
  return found;
}

/** The newcomer leaves with `deleteCopies`. The holders of a divided collection free the copies that are too many. */
async function mayDelete(group: ConsortiumGroup, at: number, collection: Grouped): Promise<boolean> {
  if (at === group.newcomer && (await group.stateOf(at)).state !== "Member") return true;
  return at !== OWNERS[collection] && (await ownersView(group, collection)).placed?.isDivided === true;
}

/** Wrong at any time: anyone shows `sealed`, or the owner of `shared` shows what it has restricted. */
export async function groupLeaks({ group }: Consortium): Promise<readonly string[]> {
  const running = [...group.members.keys()].filter((at) => group.member(at).isRunning);
  const owners = running.filter((at) => at === OWNERS.shared && group.model.isRestricted("shared"));
  const found = await Promise.all([
    ...running.map((at) => shownAt(group, at, "sealed")),
    ...owners.map((at) => shownAt(group, at, "shared")),
  ]);
  return found.flat();
}

/** What must become true once all who can have rejoined: restrictions reach the members, and files have their copies. */
export async function unsettledGroup(consortium: Consortium): Promise<readonly string[]> {
  const { group } = consortium;
  const all = [...group.members.keys()];
  const closed = await closedCollections(consortium, OWNERS.sealed);
  if (closed.length > 0) return closed;
  for (const at of all) if (at !== group.model.leaver && arePeers(consortium, COORDINATOR, at)) await group.rejoin(at);
  const states = await Promise.all(all.map((at) => group.stateOf(at)));
  const found: string[] = [];
  for (const collection of GROUPED) {
    const owner = OWNERS[collection];
    const { view, placed } = await ownersView(group, collection);
    if (placed === undefined) return [`the group does not have ${collection}: ${JSON.stringify(view)}`];
    const departed = all.filter((at) => states[at]?.state === "Left");
    for (const at of departed) await group.confirmRemoval(owner, at);
    const approvesNewcomer = view.members.some(
      (one) => one.nodeId === group.member(group.newcomer).nodeId && one.isApproved,
    );
    const candidates = states.map(
      ({ state, space }, at): Candidate => ({
        isAvailable: at !== owner && state === "Member" && arePeers(consortium, owner, at),
        space,
        isApproved: at !== group.newcomer || approvesNewcomer,
      }),
    );
    const due = dueCopies(placed.copies, placed.isRestricted, candidates);
    const short = await filesWithFewer(group, collection, due);
    const members = view.members.map(({ nodeId, health, departure }) => [nodeId, health, departure]);
    found.push(...short.map((problem) => `${problem}: ${JSON.stringify({ placed, members, states })}`));
    const listening = all.filter((at) => placed.isRestricted && candidates[at]?.isAvailable);
    found.push(...(await Promise.all(listening.map((at) => shownAt(group, at, collection)))).flat());
  }
  return found;
}

/** A rollback of the owner loses its later files. */
async function filesWithFewer(group: ConsortiumGroup, collection: Grouped, due: number): Promise<readonly string[]> {
  const found: string[] = [];
  for (const file of filesOf(group, collection)) {
    const disks = await Promise.all(group.members.map((member) => member.onDisk(groupFile(file))));
    const holders = disks.flatMap((disk, at) => (disk === "intact" ? at : []));
    if (holders.includes(OWNERS[collection]) && holders.length < due)
      found.push(`file ${file} of ${collection} is at [${holders.join()}], and should have ${due} copies`);
  }
  return found;
}
