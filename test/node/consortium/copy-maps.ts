/** Compares the copy maps of the archives with their disks. Each function returns the differences. */
import type { CopyMap, FileCopies, FileCopiesPage } from "../../../node/src/contract/reports/copy-map.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import type { SampleFile } from "../../testkit/clients/uploads.ts";
import type { Consortium } from "./consortium.ts";
import type { Member } from "./member.ts";
import { keptName, OWNER } from "./mirror-steps.ts";

/** One collection, with the name that it has at each archive. */
interface Subject {
  readonly nameAt: (at: number) => string;
  readonly samples: readonly SampleFile[];
  /** Whether the archive refuses audits of the file. Others stop counting its copy at their first attempt. */
  readonly withholds?: (at: number, file: number) => boolean;
}

const keptOf = ({ keptFiles, model }: Consortium): Subject => ({
  nameAt: keptName,
  samples: keptFiles,
  // In a group, a holder that blocks the owner closes its mirror.
  withholds: (at) => model.of(at).blocked.has(OWNER),
});
const newsOf = ({ files, model }: Consortium): Subject => ({
  nameAt: () => "news",
  samples: files,
  withholds: (at, file) =>
    model.of(at).news.withWithdrawnPage.has(file) || model.followsSource({ at, collection: "news", file }),
});

/** @returns `undefined` if the archive has no such collection, or shows nothing of it yet */
async function read<T>(member: Member, collection: string, path: string): Promise<T | undefined> {
  const { status, body } = await member.call("staff", `/api/v1/collections/${collection}/${path}`);
  if (status !== 200 && status !== 403 && status !== 404)
    throw new Error(`${path} of ${collection} returned ${status}`);
  return status === 200 ? (JSON.parse(String(body)) as T) : undefined;
}

const filesOf = async (member: Member, collection: string): Promise<readonly FileCopies[]> =>
  (await read<FileCopiesPage>(member, collection, "copies/files?all=true&limit=1000"))?.files ?? [];

/** The hashes of the files that the archive lists in the collection, and has intact. */
async function copiesAt({ members }: Consortium, { nameAt, samples }: Subject, at: number): Promise<Set<string>> {
  const member = members[at] as Member;
  const listed = await read<{ blobs: readonly { hash: string }[] }>(member, nameAt(at), "warcs?limit=1000");
  // A closed mirror keeps its files, and lists them to nobody.
  const isClosed = listed === undefined && (await read(member, nameAt(at), "copies")) !== undefined;
  const copies = new Set<string>();
  for (const sample of samples) {
    const isListed = isClosed || listed?.blobs.some(({ hash }) => hash === sample.sha256) === true;
    if (isListed && (await member.onDisk(sample)) === "intact") copies.add(sample.sha256);
  }
  return copies;
}

/** Wrong as soon as the archive has verified its files: it counts a copy of its own that is not on its disk. */
export async function falseOwnCopies(consortium: Consortium, at: number): Promise<readonly string[]> {
  const member = consortium.member(at);
  const counted = (await filesOf(member, keptName(at))).filter(({ verifiedBy }) => verifiedBy.includes(member.nodeId));
  const found: string[] = [];
  for (const [file, sample] of consortium.keptFiles.entries()) {
    const onDisk = await member.onDisk(sample);
    if (onDisk !== "intact" && counted.some(({ hash }) => hash === sample.sha256))
      found.push(`archive ${at} counts its copy of kept file ${file}, which is ${onDisk}`);
  }
  return found;
}

/** Wrong once the archives have settled: a map counts a copy that does not exist, or omits one of a current holder. */
export async function unsettledMaps(consortium: Consortium): Promise<readonly string[]> {
  const all = [...consortium.members.keys()];
  const found: string[] = [];
  for (const subject of [keptOf(consortium), newsOf(consortium)]) {
    const copies = await Promise.all(all.map((at) => copiesAt(consortium, subject, at)));
    for (const at of all) found.push(...(await wrongMap(consortium, subject, at, copies)));
  }
  if (found.length > 0) await openMirrors(consortium);
  return [...found, ...(await wrongMirrors(consortium))];
}

/** A mirror that the owner has admitted again is private, and refuses the audits of other holders, until its holder consents. */
async function openMirrors({ members }: Consortium): Promise<void> {
  for (const [at, { dataDir }] of members.entries()) {
    const mirrors = await sendNodeCommand(dataDir, "mirror-list", {});
    const kept = mirrors.find(({ status }) => status.collection === keptName(OWNER));
    const opening = kept?.status.pending.find(({ kind }) => kind === "opening");
    if (opening !== undefined) await sendNodeCommand(dataDir, "mirror-consent", { name: keptName(at), id: opening.id });
  }
}

async function wrongMap(
  { members }: Consortium,
  { nameAt, samples, withholds }: Subject,
  at: number,
  copies: readonly ReadonlySet<string>[],
): Promise<readonly string[]> {
  const member = members[at] as Member;
  const map = await read<CopyMap>(member, nameAt(at), "copies");
  if (map === undefined) return [];
  const files = await filesOf(member, nameAt(at));
  const numberOf = (id: string) => members.findIndex(({ nodeIds }) => nodeIds.has(id));
  const current = map.holders.filter(({ state }) => state === "current").map(({ nodeId }) => numberOf(nodeId));
  const found = files.flatMap(({ hash, verifiedBy }) => {
    const counted = String(verifiedBy.map(numberOf).toSorted((a, b) => a - b));
    const file = samples.findIndex(({ sha256 }) => sha256 === hash);
    const hasRefused = (holder: number) =>
      holder !== at && withholds?.(holder, file) === true && !verifiedBy.map(numberOf).includes(holder);
    const holding = current.filter((holder) => copies[holder]?.has(hash) && !hasRefused(holder));
    const existing = String(holding.toSorted((a, b) => a - b));
    return counted === existing ? [] : `counts file ${file} at [${counted}], but it is at [${existing}]`;
  });
  const { state, minCopies = 1, filesAtRisk, isMirror } = map.summary;
  const short = files.filter(({ verifiedBy }) => verifiedBy.length < minCopies).length;
  if (filesAtRisk !== short || (state === "Enough" && short > 0))
    found.push(`is ${state} with ${filesAtRisk} files at risk, but ${short} have too few copies`);
  const isOmitted = (hash: string) => !files.some((file) => file.hash === hash);
  if (!isMirror && [...(copies[at] ?? [])].some(isOmitted)) found.push("omits a file of the archive");
  return found.map((problem) => `the map of ${nameAt(at)} at archive ${at} ${problem}`);
}

/** The owner must know each mirror that it can talk to, and that must have the owner's files. */
async function wrongMirrors(consortium: Consortium): Promise<readonly string[]> {
  const { members, model } = consortium;
  const map = await read<CopyMap>(consortium.member(OWNER), keptName(OWNER), "copies");
  const ofOwner = await copiesAt(consortium, keptOf(consortium), OWNER);
  const found: string[] = [];
  for (const [at, member] of members.entries()) {
    if (!model.arePeers(OWNER, at) || (await read(member, keptName(at), "copies")) === undefined) continue;
    const state = map?.holders.find(({ nodeId }) => nodeId === member.nodeId)?.state;
    if (state !== "current") found.push(`the owner sees the mirror at archive ${at} as ${state}`);
    const copies = await copiesAt(consortium, keptOf(consortium), at);
    if ([...ofOwner].some((hash) => !copies.has(hash))) found.push(`the mirror at archive ${at} lacks a file`);
  }
  if ((map?.holders.length ?? 0) < 2) found.push("the owner knows no mirror");
  return found;
}
