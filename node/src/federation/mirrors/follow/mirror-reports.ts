/** Lists the mirrors of this archive with their status, and the collections that a peer offers. */

import { isMirror, type MirrorState, rulesInForce } from "../../../archive/collections/mirror-states.ts";
import { isUnreadable } from "../../../archive/lifecycle/stored-mirror.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import type { MirrorOffer, MirrorStatus, PendingConsent } from "../../../contract/reports/mirror-status.ts";
import type { MirrorSetting } from "../../../contract/settings/mirrors.ts";
import { needsCustody } from "../../../protocol/collection-record.ts";
import { refOf } from "./apply-record.ts";
import { follows, freeName } from "./binding.ts";
import type { CopyComparer } from "./copy-comparer.ts";
import { MirrorError } from "./errors.ts";
import type { Follower, FollowerParts } from "./follower.ts";
import { conditionOf, isDeletedByOwner } from "./mirror-condition.ts";
import type { ListedMirror } from "./mirrors.ts";
import { replacementOf, withReplacement } from "./replacement.ts";
import { isNameUsed } from "./take-over.ts";

export interface ReportParts extends Omit<FollowerParts, "directory" | "logger"> {
  readonly follower: Follower;
  readonly comparer: Pick<CopyComparer, "replacedIn">;
  /** The name to show. */
  readonly peerName: (nodeId: string) => string;
}

export const KIND_IS_FIXED =
  "a mirror cannot change between index-only and copying: remove it with its files, and add another";

/** Entries in their order, then the mirrors whose entry is gone. */
export async function listMirrors(parts: ReportParts, isCounted = true): Promise<readonly ListedMirror[]> {
  const { services, keeper } = parts;
  const { settings, mirrorStates } = services;
  if (settings.list("mirrors").length + mirrorStates.all.size === 0) return [];
  const totals = isCounted ? await services.collections.totals() : undefined;
  const describe = (name: string, setting: MirrorSetting | undefined, state: MirrorState | undefined) => {
    const { files = 0, bytes = 0 } = (state && totals?.get(name)) ?? {};
    const fullText = state && fullTextOf(settings, name, setting);
    const status = statusOf(parts, name, setting, state);
    return { ...kindOf(setting, state), ...status, ...(fullText && { fullText }), files, bytes };
  };
  const entered = settings
    .entries("mirrors")
    .map(({ key, value, owner }) => ({ status: describe(key, value, keeper.stateOf(value)), entry: { value, owner } }));
  const removed = [...mirrorStates.all]
    .filter(([name, state]) => isMirror(state) && settings.get("mirrors", name) === undefined)
    .map(([name, state]) => ({ status: describe(name, undefined, state), entry: undefined }));
  return Promise.all(
    [...entered, ...removed].map(async ({ status, entry }) => ({ status: await compared(parts, status), entry })),
  );
}

/** Adds to a deletion which of its files are replaced. When the owner deletes the collection, their copies go too. */
async function compared({ comparer, keeper }: ReportParts, status: MirrorStatus): Promise<MirrorStatus> {
  const { name, pending, declined } = status;
  const deletes = [...pending, ...(declined ?? [])].some(({ kind }) => kind === "deletions");
  if (!deletes || isDeletedByOwner(keeper.appliedTo(name))) return status;
  const replacement = replacementOf(await comparer.replacedIn(name));
  const completed = (change: PendingConsent) => withReplacement(change, replacement);
  return { ...status, pending: pending.map(completed), ...(declined && { declined: declined.map(completed) }) };
}

function fullTextOf(
  settings: ReportParts["services"]["settings"],
  name: string,
  setting: MirrorSetting | undefined,
): MirrorStatus["fullText"] {
  if (settings.get("collections", name)?.value.fullText === false) return "Off";
  const group = setting?.placed && settings.get("groups", setting.placed.group)?.value;
  return setting?.divided === true && group?.fullText === false ? "Required" : undefined;
}

/** An entry that was changed in a file still applies, apart from this member. */
function kindOf(
  setting: MirrorSetting | undefined,
  state: MirrorState | undefined,
): Pick<MirrorStatus, "indexOnly" | "message"> {
  const indexOnly = (state === undefined ? setting?.indexOnly : state.isIndexOnly) === true;
  const isIgnored = setting !== undefined && indexOnly !== (setting.indexOnly === true);
  return { ...(indexOnly && { indexOnly }), ...(isIgnored && { message: KIND_IS_FIXED }) };
}

function statusOf(
  { services, follower, keeper, records, presentId, peerName }: ReportParts,
  name: string,
  setting: MirrorSetting | undefined,
  state: MirrorState | undefined,
): Omit<MirrorStatus, "files" | "bytes"> {
  const { owner, collection } = state ?? { owner: setting?.peer ?? "", collection: setting?.collection ?? "" };
  const watch = follower.watches.ofEntry(name);
  const { version, copies, ownFilesIn, rules } = state ?? {};
  const confirmedMs = watch?.ownerConfirmedMs;
  const peer = presentId(owner);
  const declined = keeper.declinedOf(name);
  return {
    name,
    peer,
    collection,
    ...conditionOf({
      hasEntry: setting !== undefined,
      ...follower.problemOf(name),
      stored: state && records.get(refOf(state)),
      getsFiles: follower.views.get(name)?.getsFiles !== false,
      isApplied: version !== undefined,
      state,
      isUnreadable: isUnreadable(services.mirrorStates.all.get(name)),
      contact: watch?.owner,
      peer: peerName(peer),
      collection,
    }),
    suspended: setting?.suspend === true,
    dark:
      state !== undefined && rules !== undefined && !state.isIndexOnly && needsCustody(rulesInForce(state, setting)),
    ...(version !== undefined && { version }),
    ...(confirmedMs !== undefined && { confirmedAt: new Date(confirmedMs).toISOString() }),
    ...(copies && { copies }),
    holders: [...(follower.views.get(name)?.holders ?? [])],
    pending: keeper.pendingOf(name),
    ...(declined.length > 0 && { declined }),
    ...(ownFilesIn !== undefined && { ownFilesIn }),
  };
}

/** @throws {MirrorError} `MIRRORS_UNSUPPORTED`, `MIRROR_PEER_UNREACHABLE` */
export async function offersOf(parts: ReportParts, peer: string, signal: AbortSignal): Promise<readonly MirrorOffer[]> {
  const { client, services, presentId, peerName, nodeId } = parts;
  const offers = await client.offers(peer, signal).catch((error: unknown) => {
    throw new MirrorError("MIRROR_PEER_UNREACHABLE", { peer: peerName(peer), reason: messageOf(error) });
  });
  if (offers === undefined) throw new MirrorError("MIRRORS_UNSUPPORTED", { peer: peerName(peer) });
  return offers
    .filter(({ owner }) => presentId(owner) !== nodeId())
    .map(({ owner, collection, description: { title, text }, files, bytes, dark }) => {
      const mirror = services.settings.list("mirrors").find((one) => follows(one, { owner, collection }, presentId));
      // The files of a removed mirror can only be followed again under its name.
      const kept = [...services.mirrorStates.all].find(
        ([, state]) => isMirror(state) && follows({ peer: owner, collection }, state, presentId),
      );
      const suggestedName = kept?.[0] ?? freeName(collection, (name) => isNameUsed(services, name));
      return {
        owner,
        collection,
        title,
        text,
        files,
        bytes,
        dark,
        suggestedName,
        ...(mirror && { mirroredAs: mirror.name }),
      };
    });
}
