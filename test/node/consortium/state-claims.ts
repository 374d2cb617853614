/** Compares the state that each archive reports for its own collections with the copies on the disks. */
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import type { Consortium } from "./consortium.ts";
import type { Member } from "./member.ts";

/** Of the file of a collection that is worst off. */
interface Copies {
  readonly isIntactHere: boolean;
  /** Also those that cannot count, such as behind a block. */
  readonly onDisks: number;
}

/** What the manual allows once the archives have settled. Pure. */
function allowedStates({ isIntactHere, onDisks }: Copies, wanted: number): readonly string[] {
  if (onDisks === 0) return ["damaged"];
  const damaged = isIntactHere ? [] : ["damaged"];
  if (wanted > 1) return [...damaged, "at-risk", ...(onDisks >= wanted ? ["copying", "safe"] : [])];
  return [...damaged, "single-copy", ...(onDisks > 1 ? ["safe"] : [])];
}

/** @returns `undefined` if the collection is empty */
async function copiesOf(owner: Member, collection: string, members: readonly Member[]): Promise<Copies | undefined> {
  const path = `/api/v1/collections/${collection}/warcs?limit=1000`;
  const { blobs } = await owner.json<{ blobs: readonly { hash: string }[] }>("staff", path);
  if (blobs.length === 0) return undefined;
  const disks = await Promise.all(
    blobs.map(({ hash: sha256 }) => Promise.all(members.map((one) => one.onDisk({ sha256 })))),
  );
  return {
    isIntactHere: disks.every((ofFile) => ofFile[members.indexOf(owner)] === "intact"),
    onDisks: Math.min(...disks.map((ofFile) => ofFile.filter((disk) => disk === "intact").length)),
  };
}

/** Whether the map of the archive `at` must know of an intact copy at `holder`. */
async function hasKnownCopy(consortium: Consortium, at: number, holder: number, collection: string, sha256: string) {
  const { model, files } = consortium;
  if ((await consortium.member(holder).onDisk({ sha256 })) !== "intact") return false;
  if (holder !== at && !model.arePeers(at, holder)) return false;
  // The bytes may belong to another collection. A mirror with another name shares no files.
  const listed = await consortium.member(holder).call("staff", `/api/v1/collections/${collection}/warcs?limit=1000`);
  if (listed.status === 200 && !String(listed.body).includes(sha256)) return false;
  if (collection !== "news" || holder === at) return true;
  const file = files.findIndex((one) => one.sha256 === sha256);
  const { access, withWithdrawnPage } = model.of(holder).news;
  return access !== "Private" && !withWithdrawnPage.has(file) && !model.followsSource({ at: holder, collection, file });
}

/** A map also includes the files that only other holders have or had. One of them may have no intact copy. */
async function hasLostFile(consortium: Consortium, at: number, collection: string): Promise<boolean> {
  const path = `/api/v1/collections/${collection}/copies/files`;
  const { files } = await consortium.member(at).json<{ files: readonly { hash: string }[] }>("staff", path);
  for (const { hash } of files) {
    const copies = consortium.members.map((_member, holder) => hasKnownCopy(consortium, at, holder, collection, hash));
    if (!(await Promise.all(copies)).includes(true)) return true;
  }
  return false;
}

const reportsLoss = (state: string | undefined, fewestCopies: number | undefined): boolean =>
  state === "damaged" || (state === "at-risk" && fewestCopies === 0);

async function wrongStatesAt(consortium: Consortium, at: number): Promise<readonly string[]> {
  const owner = consortium.member(at);
  const found: string[] = [];
  for (const row of (await sendNodeCommand(owner.dataDir, "copies-summaries", {})).filter((one) => !one.isMirror)) {
    const copies = await copiesOf(owner, row.collection, consortium.group.members);
    // The model does not describe backups.
    const state = row.safety?.cause === "backup" ? "single-copy" : row.safety?.state;
    if (copies === undefined || allowedStates(copies, row.minCopies ?? 1).includes(state ?? "")) continue;
    if (!reportsLoss(state, row.fewestCopies) || !(await hasLostFile(consortium, at, row.collection)))
      found.push(`archive ${at} reports ${JSON.stringify(row)}, but has ${JSON.stringify(copies)}`);
  }
  return found;
}

/** Wrong once the archives have settled. @returns the differences */
export async function unsettledStates(consortium: Consortium): Promise<readonly string[]> {
  return (await Promise.all(consortium.members.map((_member, at) => wrongStatesAt(consortium, at)))).flat();
}
