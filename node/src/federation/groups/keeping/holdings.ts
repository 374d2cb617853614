/** Adds to each request what this archive stores of the collection, and finds names for new mirrors. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { Shelf } from "../../../archive/history/file-state.ts";
import { isUnreadable, type MirrorState } from "../../../archive/lifecycle/stored-mirror.ts";
import type { MirrorSetting } from "../../../contract/settings/mirrors.ts";
import { copyNameOf } from "../../../model/collections/copy-name.ts";
import { freeName } from "../../mirrors/follow/binding.ts";
import type { Mirrors } from "../../mirrors/follow/mirrors.ts";
import type { MirrorFiles } from "../../sync/mirrors/mirror-source.ts";
import type { HeldGroup } from "../interfaces.ts";
import { keyOf } from "./new-owners.ts";
import type { Holding } from "./plan.ts";
import { type Request, type RequestParts, requestsOf } from "./requests.ts";
import { HASHES_PER_QUERY, type StoredCopies } from "./stored-copies.ts";

export interface HoldingParts extends RequestParts {
  readonly services: Pick<
    ArchiveServices,
    "mirrorStates" | "settings" | "intake" | "collectionList" | "holdings" | "stored"
  >;
  readonly mirrors: Pick<Mirrors, "followed">;
  readonly filesOf: (mirror: string) => Promise<MirrorFiles | undefined>;
}

/** An owner announces the size of a collection about half a minute after its new files, and the quota follows that. */
const SIZE_LAG_MS = 75_000;

export async function holdingsOf(
  parts: HoldingParts,
  copies: StoredCopies,
  group: HeldGroup,
  signal: AbortSignal,
): Promise<readonly Holding[]> {
  const { services, presentId } = parts;
  // A copy whose state this version cannot read would seem empty. It is left as it is, and is not reported to the group.
  const isReadable = ({ local = "" }: Request) => !isUnreadable(services.mirrorStates.all.get(local));
  const requests = requestsOf(parts, group).filter(isReadable);
  if (requests.length === 0) return [];
  const keyIn = (owner: string, collection: string) => keyOf(presentId(owner), collection);
  // An archive has one mirror of a collection, and it keeps its name.
  const states = new Map(
    Array.from(services.mirrorStates.all, ([name, state]) => [keyIn(state.owner, state.collection), { name, state }]),
  );
  const entries = new Map(
    services.settings
      .entries("mirrors")
      .flatMap(({ value, owner }) => (owner === "group" ? [] : [[keyIn(value.peer, value.collection), value]])),
  );
  const damaged = await damagedCollections(parts, signal);
  const progressOf = async (request: Request, local: string, stored: number) => {
    const { placement, before, owner, isSizeKnown } = request;
    const hasSize = stored >= placement.bytes;
    // Without the owner, the size is what it last announced, or what other holders happen to have.
    const isUnproven = hasSize && (owner.isLost || !isSizeKnown);
    const lacksSignedFiles = isUnproven && !(await copies.hasSignedFiles(local, signal));
    const mayHavePart = before?.role === "holder" && placement.divided === true && (!hasSize || lacksSignedFiles);
    const files = mayHavePart ? await parts.filesOf(local) : undefined;
    return { lacksSignedFiles, hasPart: files !== undefined && hasPart(files, request) };
  };
  const holdingOf = async (request: Request): Promise<Holding> => {
    const [existing, entry] = [states.get(request.key), entries.get(request.key)];
    const local = request.local ?? entry?.name ?? existing?.name;
    const sizeOf = async (shelf?: Shelf) => (existing === undefined ? 0 : copies.bytesOf(local ?? "", shelf));
    const stored = await sizeOf();
    return {
      ...{ ...request, local, stored },
      ...(await progressOf(request, local ?? "", stored)),
      agreedCopies: existing?.state.copies?.targetCopies ?? 0,
      isClosed: request.isClosed || isKeptForOther(parts, local ?? "", group),
      withdrawn: await sizeOf("quarantine"),
      otherEntry: fitnessOf(existing?.state, entry, services.collectionList.isTrashedOrErased(local ?? "")),
      isHandingOver: existing?.state.transition?.type === "handing-over",
      ...roomOf(parts, local),
      isDamaged: damaged.has(local ?? ""),
    };
  };
  return Promise.all(requests.map(holdingOf));
}

async function damagedCollections({ services }: HoldingParts, signal: AbortSignal): Promise<ReadonlySet<string>> {
  const { hashes } = services.stored.damaged;
  const names = new Set<string>();
  for (let at = 0; at < hashes.length; at += HASHES_PER_QUERY) {
    const files = await services.holdings.filesOf(hashes.slice(at, at + HASHES_PER_QUERY), signal);
    for (const { collection } of files) names.add(collection);
  }
  return names;
}

/** Without the owner's list, those of the other holders have to do. */
function hasPart({ state, missingFiles, sources }: MirrorFiles, { owner }: Request): boolean {
  const isCompared = sources.some((one) => one.state === "Synced") && sources.every((one) => one.state !== "Pending");
  return state === "Synced" || (owner.isLost && isCompared && missingFiles === 0);
}

function roomOf({ mirrors }: HoldingParts, local = ""): Pick<Holding, "lacksRoom" | "isShortageLasting"> {
  const shortage = mirrors.followed.get(local)?.shortage;
  if (shortage === undefined) return { lacksRoom: false, isShortageLasting: false };
  const isLasting = shortage.reason === "disk-reserve" || Date.now() - shortage.sinceMs > SIZE_LAG_MS;
  return { lacksRoom: true, isShortageLasting: isLasting };
}

/** The owner has moved the collection to this group, and the other one has not released it yet. */
function isKeptForOther({ placed, services }: HoldingParts, local: string, { setting }: HeldGroup): boolean {
  const { group = setting.name, role } = placed.all.get(local) ?? {};
  return group !== setting.name && role !== "released" && services.settings.get("groups", group) !== undefined;
}

function fitnessOf(
  state: MirrorState | undefined,
  entry: MirrorSetting | undefined,
  isDeleted: boolean,
): Holding["otherEntry"] {
  if (isDeleted || state?.transition?.type === "adopted" || state?.isIndexOnly === true) return "unfit";
  return entry && (isLimited(entry) ? "unfit" : "fit");
}

function isLimited({ sites, from, to, suspend, indexOnly, participation }: MirrorSetting): boolean {
  return (
    (sites ?? from ?? to) !== undefined || suspend === true || indexOnly === true || participation?.keepAll === false
  );
}

/** It ends with the owner's id, so that the name of the collection stays free for this archive and for other owners. */
export function mirrorName({ services }: HoldingParts, request: Request, chosen: ReadonlySet<string>): string {
  const { settings, mirrorStates } = services;
  return freeName(
    copyNameOf({ owner: request.ownerId, collection: request.collection }),
    (name) =>
      chosen.has(name) ||
      mirrorStates.all.has(name) ||
      services.collectionList.isReserved(name) ||
      (settings.get("collections", name) ?? settings.get("mirrors", name)) !== undefined,
  );
}
