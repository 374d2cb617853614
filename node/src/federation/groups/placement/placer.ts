/** Keeps the placements of this archive's collections in the journal up to date, and reports them to the members. */

import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { DESCRIPTION } from "../../../archive/collections/collection-list.ts";
import { placementEdit } from "../../../archive/collections/collection-overrides.ts";
import type { NewEdit } from "../../../archive/edits/edits.ts";
import { WITHDRAWN_PAGE } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { type Placement, placedMembers } from "../../../contract/collections/placement.ts";
import { cleanTitle } from "../../../contract/identity/peer-name.ts";
import { literalId } from "../../../contract/identity/present-id.ts";
import type { CopySummary } from "../../../contract/reports/copy-map.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { GROUP_LIMITS } from "../../../contract/settings/groups.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { ReconcileQueue, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import type { OwnCollection } from "../../../protocol/group-status.ts";
import type { CopyMapService } from "../../copy-map/copy-map-service.ts";
import { onFileChange } from "../../mirrors/loop/collection-events.ts";
import type { CollectionRecords } from "../../mirrors/records/interfaces.ts";
import { awaitsAdoption } from "../adoption/orphans.ts";
import type { HeldGroup, Memberships, Placements } from "../interfaces.ts";
import type { Assignment, CollectionFacts, GroupFacts } from "./facts.ts";
import { type FactParts, GroupSnapshot, isRestrictedNow } from "./gather-facts.ts";
import { type Planned, planPlacements } from "./plan.ts";
import { Refusals } from "./refusals.ts";
import { releasesOf, stayingIn, withReleased } from "./releases.ts";

export interface PlacerParts extends FactParts {
  readonly services: FactParts["services"] & Pick<ArchiveServices, "settings" | "edits" | "intake" | "holdings">;
  readonly memberships: Memberships;
  readonly records: Pick<CollectionRecords, "own">;
  readonly copyMap: Pick<CopyMapService, "summaries" | "subscribe" | "verifiedAmong">;
  readonly logger: Pick<Logger, "warn">;
}

/** Collections compete for the space of the members, so one run plans all of them. */
const ALL = "placements";
/** Changes within this time share a pass. */
const PAUSE_MS = 300;
/** The sizes of collections change with every file, and each change is sent to all members. */
const FILES_PAUSE_MS = 2_000;
/** Copies become verified without an event. */
const RECHECK_MS = 60_000;
/** The first member that responds must not get everything. */
const FIRST_CONTACT_MS = 20_000;

/** Two members that leave together may each wait for the other to replace it. */
const isPlacing = ({ state, setting }: HeldGroup): boolean =>
  (state === "Member" || state === "Leaving") && setting.leave?.collections !== "Withdraw";

export class Placer implements Component, Placements {
  readonly name = "placement in groups";
  readonly #parts: PlacerParts;
  readonly #queue = new ReconcileQueue({
    keys: () => [ALL],
    reconcile: (_key, signal) => this.#reconcile(signal),
    onError: (err) => this.#parts.logger.warn({ err }, "cannot place the collections of groups; will retry"),
  });
  readonly #listeners = new Set<() => void>();
  /** By collection. */
  readonly #refusals = new Map<string, Refusals>();
  readonly #missingBytes = new Map<string, number>();
  /** The collections whose released copies may be deleted, as of the last pass. */
  readonly #secured = new Set<string>();
  /** By group. */
  readonly #firstSeenMs = new Map<string, number>();
  #reports: ReadonlyMap<string, readonly OwnCollection[]> = new Map();
  /** By collection. */
  readonly #sizes = new Map<string, number>();
  /** When the sizes are read again, because a file has changed. Monotonic. */
  #sizesDueMs = Number.POSITIVE_INFINITY;
  /** When a pass is needed even if nothing is reported. Monotonic. */
  #dueMs = Number.POSITIVE_INFINITY;

  constructor(parts: PlacerParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    const { services, memberships, statuses, copyMap } = this.#parts;
    const wake = () => this.#queue.add(ALL, PAUSE_MS);
    onFileChange(services.holdings, () => {
      this.#sizesDueMs = Math.min(this.#sizesDueMs, performance.now() + FILES_PAUSE_MS);
      this.#queue.add(ALL, FILES_PAUSE_MS);
    });
    services.settings.onChange("collections", wake);
    services.collectionList.handovers.onChange(wake);
    for (const kind of [WITHDRAWN_PAGE, DESCRIPTION]) services.edits.cached(kind).onChange(wake);
    for (const subscribe of [memberships.onChange, statuses.onChange, copyMap.subscribe]) subscribe(wake);
    // A status without the collections would tell their holders that they are no longer needed.
    await this.#publish();
    this.#queue.start();
  }

  stop(): Promise<void> {
    return this.#queue.stop();
  }

  readonly onChange = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  readonly report: Placements["report"] = (group, member) => {
    const { memberships, nodeId } = this.#parts;
    const isWithdrawn = memberships.get(group)?.setting.leave?.collections === "Withdraw";
    const all = isWithdrawn ? [] : (this.#reports.get(group) ?? []);
    if (member === nodeId()) return all;
    const isApproved = memberships.get(group)?.members.some((one) => one.nodeId === member && one.isApproved) === true;
    return all.map(({ collection, handovers, ...rest }) => {
      // A released holder learns from it that its copy can go.
      const placed = placedMembers(this.#parts.services.settings.get("collections", collection ?? "")?.value.placement);
      const isPlaced = [...rest.holders, ...rest.substitutes, ...placed.map(this.#parts.presentId)].includes(member);
      const isTold = !rest.restricted || (isApproved && isPlaced);
      return { ...(isTold && collection !== undefined && { collection, ...(handovers && { handovers }) }), ...rest };
    });
  };

  async #reconcile(signal: AbortSignal): Promise<Requeue> {
    if (performance.now() >= this.#sizesDueMs) {
      this.#sizes.clear();
      this.#sizesDueMs = Number.POSITIVE_INFINITY;
    }
    this.#dueMs = this.#sizesDueMs;
    await this.#pass(signal);
    return Math.max(PAUSE_MS, this.#dueMs - performance.now());
  }

  async #bytesOf(collection: string): Promise<number> {
    const bytes = this.#sizes.get(collection) ?? (await this.#parts.services.intake.room.bytesOf(collection));
    this.#sizes.set(collection, bytes);
    return bytes;
  }

  #passAt(dueMs: number): void {
    this.#dueMs = Math.min(this.#dueMs, dueMs);
  }

  async #pass(signal: AbortSignal): Promise<void> {
    const { services, memberships } = this.#parts;
    const edits = [...this.#ended()];
    this.#secured.clear();
    for (const group of memberships.all()) {
      const planned = await this.#place(group, signal);
      const decided = new Set([...edits, ...planned].map(({ key }) => key));
      edits.push(...planned, ...this.#withoutUnapproved(group).filter(({ key }) => !decided.has(key)));
    }
    // A collection may have been closed for a restore meanwhile, which brings its own placement.
    const current = edits.filter(({ key }) => !services.collectionList.isInDoubt(key));
    if (current.length > 0) await services.edits.write(...current);
    await this.#publish();
  }

  /** The placement of a collection that is only absent, or in the trash, stays. */
  #ended(): readonly NewEdit[] {
    const { services, memberships } = this.#parts;
    const { collectionList, settings } = services;
    return collectionList.overrides.placed().flatMap((name) => {
      const entry = settings.get("collections", name)?.value;
      const isWithdrawn = memberships.get(entry?.group ?? "")?.setting.leave?.collections === "Withdraw";
      // A restore may suspend the declared group until a review. The same holders continue afterwards.
      const group = entry && collectionList.asWritten(entry).group;
      const hasEnded = entry === undefined ? collectionList.isErased(name) : group === undefined || isWithdrawn;
      if (!hasEnded) return [];
      this.#refusals.delete(name);
      this.#missingBytes.delete(name);
      return placementEdit(name, undefined);
    });
  }

  /** Custody ends with the approval even while nothing is placed, because another group may still trust the member. */
  #withoutUnapproved({ id, members }: HeldGroup): readonly NewEdit[] {
    const { overrides } = this.#parts.services.collectionList;
    const unapproved = new Set(members.flatMap(({ nodeId, isApproved }) => (isApproved ? [] : nodeId)));
    return (unapproved.size === 0 ? [] : overrides.placed()).flatMap((name) => {
      const placement = overrides.placementOf(name);
      if (placement?.custodians === undefined || placement.group !== id) return [];
      const custodians = placement.custodians.filter((nodeId) => !unapproved.has(this.#parts.presentId(nodeId)));
      return custodians.length < placement.custodians.length ? placementEdit(name, { ...placement, custodians }) : [];
    });
  }

  async #place(group: HeldGroup, signal: AbortSignal): Promise<readonly NewEdit[]> {
    const { collectionList } = this.#parts.services;
    const { id, setting } = group;
    if (id === undefined || !isPlacing(group)) return [];
    if (this.#placeable(setting.name).length === 0 || this.#awaitsMembers(group)) return [];
    const snapshot = new GroupSnapshot(this.#parts, group);
    const read = new Map<string, Pick<CollectionFacts, "bytes" | "mirrors">>();
    for (const { name } of this.#placeable(setting.name))
      read.set(name, { bytes: await this.#bytesOf(name), mirrors: await snapshot.mirrorsOf(name, signal) });
    const facts = this.#placeable(setting.name).flatMap((entry) => {
      const refusals = this.#refusals.get(entry.name) ?? new Refusals();
      this.#refusals.set(entry.name, refusals);
      const known = read.get(entry.name);
      return known === undefined ? [] : snapshot.of(entry, known, refusals, performance.now());
    });
    for (const { dueMs } of facts) this.#passAt(dueMs);
    const edits: NewEdit[] = [];
    for (const planned of planPlacements(snapshot.facts, facts)) {
      const { name } = planned.collection;
      const placement = { group: id, name: setting.name, ...(await this.#released(snapshot.facts, planned, signal)) };
      this.#missingBytes.set(name, planned.missingBytes);
      if (await this.#isSecured(planned, signal)) this.#secured.add(name);
      if (!isDeepStrictEqual(placement, collectionList.overrides.placementOf(name)))
        edits.push(placementEdit(name, placement));
    }
    return edits;
  }

  /** Nothing is decided from rules that may be outdated or mistyped. */
  #placeable(group: string): readonly CollectionConfig[] {
    const { collectionList, settings } = this.#parts.services;
    const entries = collectionList.own().filter((entry) => entry.group === group);
    const invalid = entries.length === 0 ? [] : settings.problems().filter(({ kind }) => kind === "collections");
    return entries
      .slice(0, GROUP_LIMITS.collections)
      .filter(({ name }) => !awaitsAdoption(this.#parts, name, this.#parts.memberships.get(group)?.id))
      .filter(({ name }) => !collectionList.isInDoubt(name) && !invalid.some(({ key }) => key === name));
  }

  #awaitsMembers({ setting: { name }, members }: HeldGroup): boolean {
    const firstSeenMs = this.#firstSeenMs.get(name) ?? performance.now();
    this.#firstSeenMs.set(name, firstSeenMs);
    if (performance.now() >= firstSeenMs + FIRST_CONTACT_MS) return false;
    const isUnknown = (nodeId: string) => this.#parts.statuses.presenceOf(name, nodeId).health === "unknown";
    const isWaiting = members.some(({ nodeId, isBlocked }) => !isBlocked && isUnknown(nodeId));
    if (isWaiting) this.#passAt(firstSeenMs + FIRST_CONTACT_MS);
    return isWaiting;
  }

  async #released(group: GroupFacts, { collection, assignment }: Planned, signal: AbortSignal): Promise<Assignment> {
    const released: string[] = [];
    for (const { holders, needs } of releasesOf(group, assignment)) {
      const verified = needs.map(({ among }) => this.#parts.copyMap.verifiedAmong(collection.name, among, signal));
      const counts = await Promise.all(verified);
      if (needs.every(({ copies }, at) => (counts[at] ?? 0) >= copies)) released.push(...holders);
      else this.#passAt(performance.now() + RECHECK_MS);
    }
    return released.length === 0 ? assignment : withReleased(assignment, released);
  }

  /** The number of verified copies cannot tell that, because it includes the released ones. */
  async #isSecured({ collection: { name, kept }, assignment }: Planned, signal: AbortSignal): Promise<boolean> {
    if (assignment.released === undefined && ![...kept.values()].some(({ state }) => state === "released"))
      return false;
    const { copyMap, nodeId } = this.#parts;
    const verified = (await copyMap.verifiedAmong(name, [nodeId(), ...stayingIn(assignment)], signal)) ?? 0;
    if (verified < assignment.copies) this.#passAt(performance.now() + RECHECK_MS);
    return verified >= assignment.copies;
  }

  async #publish(): Promise<void> {
    const { collectionList } = this.#parts.services;
    const sizes = new Map<string, number | undefined>();
    for (const name of collectionList.overrides.placed())
      sizes.set(name, await this.#bytesOf(name).catch(() => undefined));
    const summaries = new Map(this.#parts.copyMap.summaries().map((summary) => [summary.collection, summary]));
    const reports = new Map<string, OwnCollection[]>();
    for (const entry of collectionList.asIfRestored()) {
      const { name, group = "", placement } = entry;
      const list = reports.get(group) ?? [];
      if (placement === undefined || list.length >= GROUP_LIMITS.collections) continue;
      if (awaitsAdoption(this.#parts, name, placement.group)) continue;
      const summary = summaries.get(name);
      list.push(this.#reportOf(entry, placement, sizes.get(name) ?? summary?.bytes ?? 0, summary));
      reports.set(group, list);
    }
    if (isDeepStrictEqual(reports, this.#reports)) return;
    this.#reports = reports;
    for (const listener of this.#listeners) listener();
  }

  #publicTitleOf({ name, access, publicName }: CollectionConfig): string | undefined {
    if (access !== "Public") return undefined;
    return cleanTitle(this.#parts.services.collectionList.descriptionOf(name).title || publicName);
  }

  #reportOf(entry: CollectionConfig, placement: Placement, bytes: number, summary?: CopySummary): OwnCollection {
    const { services, presentId } = this.#parts;
    const { collectionList } = services;
    const verified = summary?.files === 0 ? summary.holders : summary?.fewestCopies;
    const trashed = collectionList.isTrashed(entry.name);
    const missingBytes = trashed ? 0 : (this.#missingBytes.get(entry.name) ?? 0);
    const { received: handovers } = collectionList.handovers.of(entry.name);
    // Its holders must not take a closing for a new restriction, and decline it.
    const usual = collectionList.isInDoubt(entry.name) ? collectionList.asWritten(entry) : entry;
    const restricted = isRestrictedNow(this.#parts, usual);
    const title = !restricted && this.#publicTitleOf(entry);
    return {
      collection: entry.name,
      ...(title && { title }),
      copies: placement.copies,
      holders: placement.holders.map(presentId).map(literalId),
      substitutes: placement.substitutes.map(presentId).map(literalId),
      ...(placement.divided === true && { divided: true }),
      bytes,
      restricted,
      ...(verified !== undefined && { verified }),
      ...(this.#secured.has(entry.name) && { secured: true }),
      ...(trashed && { trashed }),
      ...(missingBytes > 0 && { missing_bytes: missingBytes }),
      ...(handovers && { handovers }),
    };
  }
}
