/** Describes the followed mirrors for the other parts of the node, above all for those that copy files. */
import { isDeepStrictEqual } from "node:util";
import { type Placement, placedMembers } from "../../../contract/collections/placement.ts";
import { isAmong, type PresentId } from "../../../contract/identity/present-id.ts";
import type { MirrorHolder } from "../../../contract/reports/mirror-status.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { admittedBy, recordRules } from "../../../protocol/collection-record.ts";
import type { DocumentWatch } from "../../documents/document-watch.ts";
import type { StoredRecord } from "../records/interfaces.ts";
import { refOf } from "./apply-record.ts";
import type { KeeperParts, MirrorKeeper } from "./mirror-keeper.ts";
import type { FollowedMirror, FollowedMirrors } from "./mirrors.ts";

export interface ViewParts
  extends Pick<KeeperParts, "services" | "records" | "presentId" | "nodeId" | "placed" | "loop"> {
  readonly keeper: MirrorKeeper;
}

export class MirrorViews implements FollowedMirrors {
  readonly #parts: ViewParts;
  readonly #watchOf: (name: string) => DocumentWatch | undefined;
  readonly #mirrors = new Map<string, FollowedMirror>();
  readonly #shortages = new Map<string, FollowedMirror["shortage"]>();
  readonly #listeners = new Set<(names: readonly string[]) => void>();

  constructor(parts: ViewParts, watchOf: (name: string) => DocumentWatch | undefined) {
    this.#parts = parts;
    this.#watchOf = watchOf;
  }

  readonly all = (): readonly FollowedMirror[] =>
    this.#parts.services.settings.list("mirrors").flatMap(({ name }) => this.#mirrors.get(name) ?? []);

  readonly get = (name: string): FollowedMirror | undefined => this.#mirrors.get(name);

  readonly onChange: FollowedMirrors["onChange"] = (listener) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  readonly applied: FollowedMirrors["applied"] = async (name, signal) => {
    const { services, records, keeper, loop } = this.#parts;
    const state = services.mirrorStates.all.get(name);
    if (state === undefined || keeper.appliedTo(name) === records.get(refOf(state))) return;
    await unlessAborted(keeper.update(name, loop.queue.lifetime), signal);
  };

  readonly signedOf: FollowedMirrors["signedOf"] = async (name, hashes, signal) => {
    const state = this.#parts.services.mirrorStates.all.get(name);
    return state === undefined ? new Set() : this.#parts.records.signedFiles(refOf(state), hashes, signal);
  };

  readonly withdrawnOf: FollowedMirrors["withdrawnOf"] = async (name, hashes, signal) => {
    const state = this.#parts.services.mirrorStates.all.get(name);
    return state === undefined ? new Set() : this.#parts.records.withdrawnFiles(refOf(state), hashes, signal);
  };

  readonly noteShortage: FollowedMirrors["noteShortage"] = (name, reason) => {
    if (this.#shortages.get(name)?.reason === reason) return;
    if (reason === undefined) this.#shortages.delete(name);
    else this.#shortages.set(name, { reason, sinceMs: Date.now() });
    this.refresh([name]);
    this.#parts.loop.queue.add(name);
  };

  /** Tells the listeners which of these mirrors have changed. @param isForced - counts all as changed */
  refresh(names: readonly string[], isForced = false): void {
    const changed = names.filter((name) => {
      const mirror = this.#describe(name);
      if (isDeepStrictEqual(mirror, this.#mirrors.get(name))) return isForced;
      if (mirror === undefined) this.#mirrors.delete(name);
      else this.#mirrors.set(name, mirror);
      return true;
    });
    if (changed.length > 0) for (const listener of this.#listeners) listener(changed);
  }

  #describe(name: string): FollowedMirror | undefined {
    const { keeper, records, presentId } = this.#parts;
    const setting = keeper.entryOf(name);
    const state = setting && keeper.stateOf(setting);
    if (setting === undefined || state === undefined) return undefined;
    const stored = records.get(refOf(state));
    const watch = this.#watchOf(name);
    const owner = presentId(state.owner);
    const isApplied = stored !== undefined && stored.record.version === state.version && isUsable(stored);
    const placement = stored?.record.placement;
    const shortage = setting.suspend === true ? undefined : this.#shortages.get(name);
    const { steppedIn = [], full } = this.#parts.placed.all.get(name) ?? {};
    const holders = [{ nodeID: owner, collection: state.collection }, ...this.#holdersOf(stored, watch, steppedIn)];
    return {
      setting,
      owner,
      version: state.version,
      copies: state.copies,
      holders: holders.filter(({ nodeID }, at) => holders.findIndex((one) => one.nodeID === nodeID) === at),
      isCurrent: isApplied && watch?.confirmedMs !== undefined,
      getsFiles: stored === undefined || this.#getsFiles(stored),
      isIndexOnly: state.isIndexOnly === true,
      omittedSites: stored?.record.omitted_sites,
      ...(shortage && { shortage }),
      ...(full && { full }),
      ...(placement && { placedAt: [owner, ...[...placement.holders, ...placement.substitutes].map(presentId)] }),
    };
  }

  #getsFiles({ record }: StoredRecord): boolean {
    const { presentId, nodeId } = this.#parts;
    if (record.excerpt === true) return false;
    return record.rules["access"] !== "Private" || record.custodians.map(presentId).includes(nodeId());
  }

  /** Those that the record lists and admits, and those that have responded in place of the owner. */
  #holdersOf(
    stored: StoredRecord | undefined,
    watch: DocumentWatch | undefined,
    steppedIn: readonly string[],
  ): readonly MirrorHolder[] {
    const { presentId, nodeId } = this.#parts;
    if (stored === undefined) return [];
    const admitted = admittedBy(stored.record)?.map(presentId);
    const isSource = sourceTest(stored.record.placement, nodeId(), presentId);
    const listed = stored.record.mirrors
      .map(({ node_id, collection }) => ({ nodeID: presentId(node_id), collection }))
      .filter(({ nodeID }) => isSource(nodeID) || steppedIn.includes(nodeID));
    return [...(watch?.holders ?? []), ...listed]
      .filter(({ nodeID }) => nodeID !== nodeId() && (admitted?.includes(nodeID) ?? true))
      .toSorted((one, other) => one.nodeID.localeCompare(other.nodeID));
  }
}

/** In a group, the members rely on its holders. The record also lists substitutes and former holders as mirrors. */
function sourceTest(placement: Placement | undefined, self: string, presentId: PresentId): (nodeId: string) => boolean {
  const { holders = [], replaced = [], divided } = placement ?? {};
  // Holders that divide the files would count the copies that they are to replace.
  const isHolder = isAmong(divided === true ? holders.filter((id) => !replaced.includes(id)) : holders, presentId);
  const isPlaced = isAmong(placedMembers(placement), presentId);
  return (nodeId) => isHolder(nodeId) || !(isPlaced(self) || isPlaced(nodeId));
}

function isUsable({ record, isRevoked }: StoredRecord): boolean {
  return !isRevoked && record.deleted !== true && recordRules(record) !== undefined;
}
