/** Compares what the archives say they hold with the model and with their disks. Each function returns the differences. */
import type { PolicyRow } from "../../../node/src/features/federate/sync-policies/policy-rows.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { bodyOf, type Consortium, urlOf } from "./consortium.ts";
import type { OnDisk } from "./member.ts";
import { PAGES } from "./model.ts";
import { COLLECTIONS, type Collection, type Place } from "./steps.ts";

interface Listed {
  readonly hash: string;
  readonly state: string;
  readonly fault?: string;
}

/** Of one archive, by file number. */
export interface Holdings extends Readonly<Record<Collection, ReadonlyMap<number, Listed>>> {
  readonly disk: readonly OnDisk[];
}

export async function holdingsOf(consortium: Consortium, at: number): Promise<Holdings> {
  const member = consortium.member(at);
  const list = async (collection: Collection) => {
    const path = `/api/v1/collections/${collection}/warcs?limit=1000`;
    const { blobs } = await member.json<{ blobs: readonly Listed[] }>("staff", path);
    return new Map(blobs.map((blob) => [consortium.files.findIndex(({ sha256 }) => sha256 === blob.hash), blob]));
  };
  const disk = await Promise.all(consortium.files.map((file) => member.onDisk(file)));
  return { news: await list("news"), own: await list("own"), disk };
}

export const isIntact = (all: readonly Holdings[], { at, collection, file }: Place): boolean =>
  all[at]?.[collection].has(file) === true && all[at].disk[file] === "intact";

export const nameOf = ({ at, collection, file }: Place): string => `archive ${at}, ${collection}, file ${file}`;

/** Wrong at any time: a lost file, a file that had no right to arrive, or a successful response with wrong bytes. */
export async function wrongHoldings(consortium: Consortium, at: number, holdings: Holdings): Promise<string[]> {
  const check = async (place: Place): Promise<string | undefined> => {
    const { mustHold, mayHold } = consortium.model.of(at)[place.collection];
    const isDue = mustHold.has(place.file) && !consortium.model.followsSource(place);
    if (!holdings[place.collection].has(place.file)) return isDue ? "no longer listed" : undefined;
    if (!mayHold.has(place.file)) return "listed, but withdrawn or never offered";
    return (await read(consortium, place)).includes("wrong") ? "served with wrong bytes" : undefined;
  };
  const found: string[] = [];
  for (const collection of COLLECTIONS) {
    for (const file of new Set([...consortium.files.keys(), ...holdings[collection].keys()])) {
      const problem = await check({ at, collection, file });
      if (problem !== undefined) found.push(`${nameOf({ at, collection, file })}: ${problem}`);
    }
  }
  return found;
}

/** Downloads the file and replays its pages. */
async function read(consortium: Consortium, { at, collection, file }: Place) {
  const { sha256, bytes } = consortium.file(file);
  const requests = [
    ...PAGES.filter((page) => consortium.model.shows({ at, collection }, "staff", { file, page })).map((page) => ({
      path: `/${collection}/2030id_/${urlOf({ file, page })}`,
      expected: Buffer.from(bodyOf({ file, page })),
    })),
    { path: `/api/v1/collections/${collection}/warcs/${sha256}/content`, expected: bytes },
  ];
  return Promise.all(
    requests.map(async ({ path, expected }) => {
      const { status, body } = await consortium.member(at).call("staff", path);
      if (status !== 200 || body === undefined) return "failed";
      return body.equals(expected) ? "correct" : "wrong";
    }),
  );
}

/** Wrong once the archives have settled: the lists disagree with the disks, or a file was not copied or repaired. */
export async function unsettledHoldings(
  consortium: Consortium,
  at: number,
  all: readonly Holdings[],
): Promise<string[]> {
  const [{ model }, holdings] = [consortium, all[at] as Holdings];
  const found: string[] = [];
  for (const [file, onDisk] of holdings.disk.entries()) {
    const places = COLLECTIONS.filter((name) => holdings[name].has(file)).map((collection) => ({
      at,
      collection,
      file,
    }));
    const place = { at, collection: "news", file } as const;
    if (places.length === 0 && onDisk !== "absent" && !model.followsSource(place))
      found.push(`archive ${at}, file ${file}: on the disk, but not listed`);
    for (const one of places) found.push(...wrongState(one, holdings));
    const source = all.findIndex(
      (_other, from) =>
        model.allowsCopy(from, at, file) && model.sourcesAllow(from, at, file) && isIntact(all, { ...place, at: from }),
    );
    if (source >= 0 && !isIntact(all, place))
      found.push(`${nameOf(place)}: ${onDisk}, but archive ${source} offers it`);
  }
  return [...found, ...(await wrongReports(consortium, at, holdings)), ...(await wrongPolicies(consortium, at, all))];
}

function wrongState(place: Place, holdings: Holdings): string[] {
  const onDisk = holdings.disk[place.file];
  const { state, fault } = holdings[place.collection].get(place.file) as Listed;
  const expected = onDisk === "intact" ? "searchable" : `failed ${onDisk === "absent" ? "missing" : "damaged"}`;
  const claimed = fault === undefined ? state : `${state} ${fault}`;
  return claimed === expected ? [] : [`${nameOf(place)}: ${onDisk}, but listed as ${claimed}`];
}

/** Wrong once the archives have settled. This reads every file. */
export async function unservedFiles(consortium: Consortium, at: number, all: readonly Holdings[]): Promise<string[]> {
  const places = COLLECTIONS.flatMap((collection) =>
    [...consortium.files.keys()].map((file) => ({ at, collection, file })),
  );
  const found: string[] = [];
  for (const place of places.filter((one) => isIntact(all, one) && !consortium.model.followsSource(one))) {
    if ((await read(consortium, place)).includes("failed")) found.push(`${nameOf(place)}: held, but not served`);
  }
  return found;
}

/** The list of damaged files, and the list of peers. */
async function wrongReports(consortium: Consortium, at: number, holdings: Holdings): Promise<string[]> {
  const member = consortium.member(at);
  const isLost = (file: number) =>
    holdings.disk[file] !== "intact" && (holdings.news.has(file) || holdings.own.has(file));
  const lost = consortium.files.filter((_sample, file) => isLost(file)).map(({ sha256 }) => sha256);
  const reported = await member.json<{ files: readonly Listed[] }>("staff", "/api/v1/damaged-files");
  const files = reported.files.filter(({ hash }) => !consortium.keptFiles.some(({ sha256 }) => sha256 === hash));
  const isSame = String(files.map(({ hash }) => hash).toSorted()) === String(lost.toSorted());
  const found = isSame ? [] : [`archive ${at}: reports ${files.length} damaged files, and has ${lost.length}`];
  for (const { node_id, admission, state } of await sendNodeCommand(member.dataDir, "peer-list", {})) {
    if (consortium.group.member(consortium.group.newcomer).nodeId === node_id) continue;
    const peer = consortium.numberOf(node_id);
    const isRight =
      (admission === "blocked") === consortium.model.of(at).blocked.has(peer) &&
      (state === "alive" || !consortium.model.arePeers(at, peer));
    if (!isRight) found.push(`archive ${at}: peer ${peer} is ${admission} and ${state}`);
  }
  return found;
}

async function wrongPolicies(consortium: Consortium, at: number, all: readonly Holdings[]): Promise<string[]> {
  const rows = await sendNodeCommand(consortium.member(at).dataDir, "policy-list", {});
  return consortium.members.flatMap((_member, from) => {
    if (from === at) return [];
    const row = rows.find(({ peer }) => consortium.numberOf(peer) === from);
    const problem = policyProblem(consortium, { from, at, row }, all);
    return problem === undefined ? [] : [`archive ${at}, policy for ${from}: ${JSON.stringify(row)}, but ${problem}`];
  });
}

/** Of the files that a peer offers, a policy must count those on the disk as held, and name all others as missing. */
function policyProblem(
  { model, files }: Consortium,
  { from, at, row }: { readonly from: number; readonly at: number; readonly row: PolicyRow | undefined },
  all: readonly Holdings[],
): string | undefined {
  if (!model.arePeers(at, from) || model.of(from).news.access === "Private") {
    return row === undefined || row.problem !== undefined ? undefined : "the peer offers nothing";
  }
  const allowed = [...files.keys()].filter((file) => model.sourcesAllow(from, at, file));
  const offered = allowed.filter(
    (file) => isIntact(all, { at: from, collection: "news", file }) && !model.of(at).news.withdrawn.has(file),
  );
  const missing = offered.filter((file) => !isIntact(all, { at, collection: "news", file }));
  const held = offered.length - missing.length;
  const hashes = missing.map((file) => files[file]?.sha256 ?? "").toSorted();
  // A copy of a file that the peer has withdrawn since may still be counted.
  const onDisk = [...files.keys()].filter((file) => isIntact(all, { at, collection: "news", file })).length;
  const named = row?.missing.map(({ hash }) => hash);
  const ofAllowed = named?.filter((hash) => allowed.some((file) => files[file]?.sha256 === hash));
  const isHeldRight = (row?.held ?? -1) >= held && (row?.held ?? 0) <= onDisk;
  const isMissingRight = String(ofAllowed?.toSorted()) === String(hashes);
  const isStopped = (named?.length ?? 0) > 0 && model.widensAccess(from, at);
  const isRight = isHeldRight && isMissingRight && isStopped === (row?.problem !== undefined);
  return isRight ? undefined : `${held} are held, [${missing.join()}] are missing, and "stopped" is ${isStopped}`;
}
