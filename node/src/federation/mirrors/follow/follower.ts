/**
 * Follows the mirrors on the primary: one task for each entry, which watches the owner's record and applies it. Files that
 * are kept without an entry have a task too, because the owner's restrictions still apply to them.
 */
import { isDeepStrictEqual } from "node:util";
import { type FollowedEntries, followEntries } from "../../../archive/settings/follow-entries.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import type { MirrorHolder } from "../../../contract/mirror-status.ts";
import { type Placement, placedMembers } from "../../../contract/placement.ts";
import { isAmong, type PresentId } from "../../../contract/present-id.ts";
import type { MirrorSetting } from "../../../contract/settings/mirrors.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { unlessAborted, untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { admittedBy, type CollectionRef, recordRules } from "../../../protocol/collection-record.ts";
import { DocumentWatch, type DocumentWatchParts } from "../../documents/document-watch.ts";
import type { PeerWatches } from "../../documents/peer-watches.ts";
import type { PeerDirectory } from "../../peers/peer-calls.ts";
import type { CollectionClient, StoredRecord } from "../records/interfaces.ts";
import { refOf } from "./apply-record.ts";
import { MirrorError } from "./errors.ts";
import type { KeeperParts, MirrorKeeper } from "./mirror-keeper.ts";
import type { FollowedMirror, FollowedMirrors } from "./mirrors.ts";
import type { PlacedMirrors } from "./placed-mirrors.ts";

export interface FollowerParts
  extends Pick<KeeperParts, "services" | "records" | "presentId" | "entries" | "nodeId" | "trust" | "replaced"> {
  readonly keeper: MirrorKeeper;
  readonly placed: PlacedMirrors;
  readonly client: CollectionClient;
  readonly watches: PeerWatches;
  readonly directory: PeerDirectory;
  readonly onPeersChange: (listener: () => void) => void;
  readonly logger: Pick<Logger, "warn">;
}

/** What the task of an entry has found. */
export interface Progress {
  /** Why the entry has no effect. */
  conflict?: string | undefined;
  /** Why the record could not be applied. */
  failure?: string | undefined;
  watch?: DocumentWatch;
}

const CONFLICT_RETRY_MS = 2_000;

export class Follower implements Component, FollowedMirrors {
  readonly name = "mirrors";
  readonly #parts: FollowerParts;
  readonly #lifetime = new AbortController();
  readonly #progress = new Map<string, Progress>();
  readonly #shortages = new Map<string, FollowedMirror["shortage"]>();
  readonly #listeners = new Set<() => void>();
  /** The tasks of mirrors without an entry in effect, and those that watch a new owner. */
  readonly #kept = new Map<string, AbortController>();
  readonly #keptTasks = new Set<Promise<void>>();
  /** Also those of mirrors without an entry. */
  readonly #watches = new Map<string, DocumentWatch>();
  #mirrors = new Map<string, FollowedMirror>();
  #tasks: FollowedEntries | undefined;
  #sweeping: Promise<void> = Promise.resolve();
  #watchingFiles: Promise<void> | undefined;

  constructor(parts: FollowerParts) {
    this.#parts = parts;
  }

  /** Aborts when the node stops. */
  get lifetime(): AbortSignal {
    return this.#lifetime.signal;
  }

  async start(): Promise<void> {
    const { settings, mirrorStates } = this.#parts.services;
    mirrorStates.onChange(() => this.refresh());
    settings.onChange("mirrors", () => this.#entriesChanged());
    settings.onChange("groups", () => this.#entriesChanged());
    settings.onChange("participations", () => this.#updateSoon(() => true));
    this.#parts.onPeersChange(() => this.#updateSoon((name) => this.#parts.keeper.hasNewTies(name)));
    this.#parts.placed.onChange((names) => {
      this.refresh();
      this.#updateSoon((name) => names.includes(name));
    });
    this.#tasks = followEntries(settings, "mirrors", ({ value }, signal) => this.#run(value, signal));
    this.#entriesChanged();
    this.#watchingFiles = this.#watchFiles(this.lifetime);
  }

  async stop(): Promise<void> {
    this.#lifetime.abort();
    await Promise.all([this.#tasks?.stop(), this.#sweeping, this.#watchingFiles, ...this.#keptTasks]);
  }

  readonly all = (): readonly FollowedMirror[] => [...this.#mirrors.values()];

  readonly get = (name: string): FollowedMirror | undefined => this.#mirrors.get(name);

  readonly onChange = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  readonly applied: FollowedMirrors["applied"] = async (name, signal) => {
    const { services, records, keeper } = this.#parts;
    const state = services.mirrorStates.all.get(name);
    if (state === undefined || keeper.appliedTo(name) === records.get(refOf(state))) return;
    await unlessAborted(keeper.update(name, this.#lifetime.signal), signal);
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
    this.#refreshOne(name);
    this.#watches.get(name)?.recheck();
  };

  progressOf(name: string): Readonly<Progress> {
    return this.#progress.get(name) ?? {};
  }

  /** Calls the listeners if a mirror has changed. @param isForced - calls them in any case */
  readonly refresh = (isForced = false): void => {
    const before = this.#mirrors;
    const mirrors = this.#parts.entries().flatMap((setting) => {
      const [old, mirror] = [before.get(setting.name), this.#describe(setting)];
      return (isDeepStrictEqual(old, mirror) ? old : mirror) ?? [];
    });
    const isSame = mirrors.length === before.size && mirrors.every((one) => before.get(one.setting.name) === one);
    this.#mirrors = new Map(mirrors.map((mirror) => [mirror.setting.name, mirror]));
    this.#followKept();
    if (isSame && !isForced) return;
    for (const listener of this.#listeners) listener();
  };

  /** Call it after the holder has decided about a change, so that the owner learns of it at once. */
  decided(name: string): void {
    this.refresh(true);
    this.#watches.get(name)?.recheck();
  }

  /** Takes the same time with any number of mirrors, unless this one has changed. */
  #refreshOne(name: string): void {
    const old = this.#mirrors.get(name);
    const mirror = old && this.#describe(old.setting);
    if (mirror === undefined) this.refresh();
    else if (!isDeepStrictEqual(old, mirror)) {
      this.#mirrors.set(name, mirror);
      for (const listener of this.#listeners) listener();
    }
  }

  /** By a key that changes with what is watched. */
  #wantedTasks(): ReadonlyMap<string, (signal: AbortSignal) => Promise<void>> {
    const { services, keeper } = this.#parts;
    const wanted = new Map<string, (signal: AbortSignal) => Promise<void>>();
    for (const [name, state] of services.mirrorStates.all) {
      if (state.version === undefined) continue;
      const newOwner = keeper.newOwnerRefOf(name);
      if (newOwner !== undefined)
        wanted.set(`${name} to ${newOwner.owner}/${newOwner.collection}`, (signal) =>
          this.#followNewOwner(name, newOwner, signal),
        );
      if (this.#mirrors.has(name)) continue;
      wanted.set(`${name} of ${state.owner}/${state.collection}`, (signal) => {
        const progress: Progress = {};
        const update = () => this.#update(name, progress, undefined, signal);
        return this.#watchOf(name, refOf(state), false, update).run(signal);
      });
    }
    return wanted;
  }

  #followKept(): void {
    const [states, wanted] = [this.#parts.services.mirrorStates.all, this.#wantedTasks()];
    for (const [key, task] of this.#kept) {
      if (wanted.has(key)) continue;
      task.abort();
      this.#kept.delete(key);
    }
    for (const name of this.#watches.keys()) if (!states.has(name)) this.#watches.delete(name);
    for (const [key, run] of wanted) {
      if (this.#kept.has(key) || this.lifetime.aborted) continue;
      const task = new AbortController();
      this.#kept.set(key, task);
      const running = run(anySignal([task.signal, this.lifetime])).finally(() => this.#keptTasks.delete(running));
      this.#keptTasks.add(running);
    }
  }

  /** Keeps the record of a new owner up to date, without presenting this archive as its holder. */
  async #followNewOwner(name: string, ref: CollectionRef, signal: AbortSignal): Promise<void> {
    const { services, records, client, keeper, logger } = this.#parts;
    const progress: Progress = {};
    await new DocumentWatch({
      ...this.#sourcesOf(ref),
      pull: (from, pulling) => client.pull(from, ref, { signal: pulling }),
      requested: () => this.#update(name, progress, undefined, signal),
    }).run(signal);
    const isNeeded = [...services.mirrorStates.all].some(([one, state]) =>
      [refOf(state), keeper.newOwnerRefOf(one)].some((used) => isDeepStrictEqual(used, ref)),
    );
    if (isNeeded || this.lifetime.aborted) return;
    await records.remove(ref).catch((err: unknown) => logger.warn({ err, mirror: name }, "cannot remove a record"));
  }

  #describe(setting: MirrorSetting): FollowedMirror | undefined {
    const { keeper, records, presentId } = this.#parts;
    const state = keeper.stateOf(setting);
    if (state === undefined) return undefined;
    const stored = records.get(refOf(state));
    const { watch } = this.progressOf(setting.name);
    const owner = presentId(state.owner);
    const isApplied = stored !== undefined && stored.record.version === state.version && isUsable(stored);
    const placement = stored?.record.placement;
    const shortage = setting.suspend === true ? undefined : this.#shortages.get(setting.name);
    const { steppedIn = [], full } = this.#parts.placed.all.get(setting.name) ?? {};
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

  /** Applies a record again when a file arrives that replaces another. */
  async #watchFiles(signal: AbortSignal): Promise<void> {
    const { services, keeper, replaced } = this.#parts;
    while (!signal.aborted) {
      const changed = services.holdings.nextChange();
      for (const name of [...this.#mirrors.keys()]) {
        const stored = keeper.appliedTo(name);
        if (stored === undefined || !(await replaced.hasArrived(name, stored, signal).catch(() => false))) continue;
        await this.#update(name, {}, undefined, signal);
        this.#watches.get(name)?.recheck();
      }
      await untilAborted(changed, signal);
    }
  }

  #entriesChanged(): void {
    this.refresh();
    this.#updateSoon((name) => !this.#mirrors.has(name));
  }

  #updateSoon(isAffected: (name: string) => boolean): void {
    const { services, keeper, logger } = this.#parts;
    const { signal } = this.#lifetime;
    this.#sweeping = this.#sweeping.then(async () => {
      for (const name of services.mirrorStates.all.keys()) {
        if (!isAffected(name) || signal.aborted) continue;
        await keeper.update(name, signal).catch((err: unknown) => {
          if (!signal.aborted) logger.warn({ err, mirror: name }, "cannot update a mirror");
        });
        this.#watches.get(name)?.recheck();
      }
    });
  }

  async #run(setting: MirrorSetting, signal: AbortSignal): Promise<void> {
    const progress: Progress = {};
    this.#progress.set(setting.name, progress);
    while (!signal.aborted) {
      try {
        await this.#follow(setting, progress, signal);
      } catch (error) {
        progress.failure = messageOf(error);
      }
      await background.pause(CONFLICT_RETRY_MS, { signal }).catch(() => undefined);
    }
    this.#progress.delete(setting.name);
    this.refresh();
  }

  /** Returns at once while the entry has no effect, and else when it loses its effect or the signal aborts. */
  async #follow(setting: MirrorSetting, progress: Progress, signal: AbortSignal): Promise<void> {
    const { keeper, entries } = this.#parts;
    const { name, peer, collection } = setting;
    const isAllowed = () => entries().includes(setting);
    const binding = isAllowed() ? await keeper.claim(setting, signal) : new MirrorError("MIRROR_FORBIDDEN", {});
    progress.failure = undefined;
    progress.conflict = typeof binding === "string" ? undefined : binding.message;
    if (typeof binding !== "string") return;
    const ended = new AbortController();
    const ref = refOf(keeper.stateOf(setting) ?? { owner: peer, collection });
    const update = async (isConfirmed: boolean): Promise<boolean> => {
      // A newer record stops the copying until it is applied.
      this.#refreshOne(name);
      const takesOver = isConfirmed && binding === "take-over" ? setting : undefined;
      const hasFailed = await this.#update(name, progress, takesOver, signal);
      if (!isAllowed() || (binding === "bound" && keeper.stateOf(setting) === undefined)) ended.abort();
      if (this.#parts.services.mirrorStates.all.get(name)?.transition?.type === "adopted") ended.abort();
      return hasFailed;
    };
    progress.watch = this.#watchOf(name, ref, true, update);
    await update(false);
    await progress.watch.run(anySignal([signal, ended.signal]));
    delete progress.watch;
    this.refresh();
  }

  #watchOf(name: string, ref: CollectionRef, hasEntry: boolean, requested: (isConfirmed: boolean) => Promise<boolean>) {
    const { client, keeper } = this.#parts;
    const report = () => {
      const shortage = this.get(name)?.shortage?.reason;
      return { ...keeper.reportOf(name, hasEntry), ...(shortage && { shortage }) };
    };
    const watch = new DocumentWatch({
      ...this.#sourcesOf(ref),
      pull: (from, signal) => client.pull(from, ref, { ...this.#asHolder(name), report, signal }),
      requested,
      changed: () => this.#refreshOne(name),
    });
    this.#watches.set(name, watch);
    return watch;
  }

  #sourcesOf(ref: CollectionRef): Omit<DocumentWatchParts, "pull"> {
    const { client, presentId, watches } = this.#parts;
    return {
      watches,
      isSupportedBy: async (from, signal) => (await client.offers(from, signal)) !== undefined,
      owner: () => presentId(ref.owner),
      candidates: () => this.#candidates(ref),
    };
  }

  /** An index-only mirror does not tell its name, so that the owner does not list it among the holders. */
  #asHolder(local: string): { readonly local?: string } {
    return this.#parts.services.mirrorStates.all.get(local)?.isIndexOnly === true ? {} : { local };
  }

  /** @returns whether it failed */
  async #update(
    name: string,
    progress: Progress,
    takesOver: MirrorSetting | undefined,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { keeper, logger } = this.#parts;
    const pending = () => keeper.pendingOf(name).map(({ id }) => id);
    const before = pending();
    try {
      if (takesOver) {
        await keeper.takeOver(takesOver, signal);
        progress.conflict = undefined;
      }
      await keeper.update(name, signal);
      progress.failure = undefined;
    } catch (error) {
      if (signal.aborted) return false;
      const message = messageOf(error);
      if (message !== (progress.conflict ?? progress.failure)) {
        logger.warn({ err: error, mirror: name }, "cannot apply the record of a mirror");
      }
      progress[error instanceof MirrorError ? "conflict" : "failure"] = message;
    }
    if (isDeepStrictEqual(before, pending())) this.#refreshOne(name);
    else this.refresh(true);
    return (progress.conflict ?? progress.failure) !== undefined;
  }

  /** A holder that has joined since the owner was lost is not in the record, so other trusted peers are asked too. */
  #candidates(ref: CollectionRef): readonly string[] {
    const { records, directory, presentId } = this.#parts;
    if (records.get(ref)?.record.excerpt === true) return [];
    const listed = new Set(records.get(ref)?.record.mirrors.map(({ node_id }) => presentId(node_id)));
    const peers = directory
      .known()
      .filter(({ nodeId, state }) => nodeId !== presentId(ref.owner) && state !== "dead")
      .filter(({ nodeId, isTrusted }) => isTrusted || listed.has(nodeId))
      .map(({ nodeId }) => nodeId);
    return [...peers.filter((id) => listed.has(id)), ...peers.filter((id) => !listed.has(id))];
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
