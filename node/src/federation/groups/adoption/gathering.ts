/**
 * Brings the lost owner's newest record and its missing files from the holders into an adopted collection: before the
 * adoption is completed, and again when a holder returns that was away.
 */

import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { placementEdit } from "../../../archive/collections/collection-overrides.ts";
import { isMirror } from "../../../archive/collections/mirror-states.ts";
import type { NewEdit } from "../../../archive/edits/edits.ts";
import { type HandoverState, handoverEdit } from "../../../archive/lifecycle/stored-handovers.ts";
import { areAsStrict, CLOSED_RULES, tightened } from "../../../contract/collections/collection-rules.ts";
import { placedMembers } from "../../../contract/collections/placement.ts";
import { literalId, type PresentId, type PresentNodeId } from "../../../contract/identity/present-id.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { background } from "../../../platform/scheduling/background.ts";
import type { Task } from "../../../platform/scheduling/reconcile-queue.ts";
import type { Adoption } from "../../../protocol/collection-adoption.ts";
import {
  type CollectionRecord,
  type CollectionRef,
  ownerCustody,
  recordRules,
} from "../../../protocol/collection-record.ts";
import { marksText } from "../../../protocol/record-lineage.ts";
import { refOf } from "../../mirrors/follow/apply-record.ts";
import { MirrorError } from "../../mirrors/follow/errors.ts";
import type { CollectionLoop } from "../../mirrors/loop/collection-loop.ts";
import { marksKept } from "../../mirrors/records/displaced-records.ts";
import type { CollectionClient } from "../../mirrors/records/interfaces.ts";
import type { RecordStore } from "../../mirrors/records/record-store.ts";
import { type ApplyParts, applyContent } from "../../mirrors/recovery/apply-record.ts";
import type { LostRecords } from "../../mirrors/recovery/lost-records.ts";
import { restrict } from "../../mirrors/recovery/take-restrictions.ts";
import type { FileSource, MirrorFiles, MirrorPlan, MirrorSource } from "../../sync/mirrors/mirror-source.ts";
import { isUsableIn, successionOf } from "../handover/succession.ts";
import type { HeldGroup, MemberStatuses } from "../interfaces.ts";
import { countMissing } from "./missing-files.ts";

export interface GatheringParts extends Omit<ApplyParts, "current"> {
  readonly services: ApplyParts["services"] & Pick<ArchiveServices, "inheritedRules" | "mirrorStates">;
  readonly records: Pick<RecordStore, "get" | "lineages" | "feed" | "listedFiles" | "signedFiles" | "remove">;
  readonly recordClient: Pick<CollectionClient, "pull">;
  readonly statuses: MemberStatuses;
  readonly mirrorFiles: (name: string) => Promise<MirrorFiles | undefined>;
  readonly compareMarks: LostRecords["compare"];
  readonly isTrusted: (nodeId: string) => boolean;
  readonly isBlocked: (nodeId: string) => boolean;
  readonly loop: CollectionLoop;
  readonly nodeId: () => PresentNodeId;
  readonly presentId: PresentId;
}

interface Copying {
  readonly plan: MirrorPlan;
  readonly record: CollectionRecord;
}

const ASK_MS = 30_000;
const CHECK_MS = 1_000;
/** A holder that has confirmed an adoption gives the record without telling so. */
const ASK_AGAIN_MS = 15_000;

export class Gathering implements MirrorSource {
  readonly #parts: GatheringParts;
  readonly #copying = new Map<string, Copying>();
  /** By collection: the input of the last task that has left nothing to get. */
  readonly #exhausted = new Map<string, string>();
  readonly #listeners: (() => void)[] = [];

  constructor(parts: GatheringParts) {
    this.#parts = parts;
  }

  readonly plans: MirrorSource["plans"] = () => Array.from(this.#copying.values(), ({ plan }) => plan);

  readonly onChange: MirrorSource["onChange"] = (listener) => void this.#listeners.push(listener);

  readonly versionOf: MirrorSource["versionOf"] = (name) => this.#copying.get(name)?.record.version;

  readonly signedFiles: MirrorSource["signedFiles"] = async (name, hashes, signal) => {
    const record = this.#copying.get(name)?.record;
    return record === undefined ? new Set() : this.#parts.records.signedFiles(refOf(record), hashes, signal);
  };

  /** Stores the newest record that the reachable holders have. @returns those that gave theirs */
  async ask(group: HeldGroup, ref: CollectionRef, signal: AbortSignal): Promise<readonly FileSource[]> {
    const limit = anySignal([signal, AbortSignal.timeout(ASK_MS)]);
    const asked = this.#holdersOf(group, ref).map(async (peer) => {
      const pulled = await this.#parts.recordClient.pull(peer, ref, { signal: limit }).catch(() => undefined);
      return pulled !== undefined && "local" in pulled ? [{ peer, collection: pulled.local }] : [];
    });
    const sources = (await Promise.all(asked)).flat();
    signal.throwIfAborted();
    return sources;
  }

  /** @returns `undefined` if there is nothing to get for this collection of this archive */
  taskFor(group: HeldGroup, name: string): Task | undefined {
    const { services, presentId } = this.#parts;
    const { adoptions, gathering } = services.collectionList.handovers.of(name);
    const last = adoptions?.at(-1);
    if (gathering === undefined || last === undefined) return undefined;
    const former = { ...last, owner: literalId(presentId(last.owner)) };
    const input = [last.version, this.#holdersOf(group, former), this.#possibleHolders(group, name, former)].join(" ");
    if (this.#isStarting(group) || this.#exhausted.get(name) === input) return undefined;
    const run = async (signal: AbortSignal): Promise<"retry" | undefined> => {
      try {
        if (!(await this.#gather(group, name, former, signal))) return "retry";
        this.#exhausted.set(name, input);
        this.#parts.loop.queue.add(name, CHECK_MS);
        return undefined;
      } finally {
        await this.#end(name, refOf(former), signal.aborted);
      }
    };
    return { input, run };
  }

  /** Holders that still follow the lost owner may have the files, so this lasts until they follow or are removed. */
  shortfallOf(
    group: HeldGroup,
    name: string,
  ): { readonly files: number; readonly holders: readonly string[] } | undefined {
    const { adoptions, gathering } = this.#parts.services.collectionList.handovers.of(name);
    const [last, files] = [adoptions?.at(-1), gathering?.missing ?? 0];
    const holders = last === undefined || files === 0 || gathering?.isPending ? [] : this.#keepersOf(group, last);
    return holders.length === 0 ? undefined : { files, holders };
  }

  /** @returns how many missing files no member can give any more */
  lossOf(group: HeldGroup, name: string): number {
    const { missing = 0, isPending } = this.#stateOf(name) ?? {};
    if (missing === 0 || isPending || this.#isStarting(group) || this.taskFor(group, name) !== undefined) return 0;
    return this.shortfallOf(group, name) === undefined ? missing : 0;
  }

  #isStarting({ setting, members }: HeldGroup): boolean {
    const { statuses } = this.#parts;
    return members.some(
      ({ nodeId, isBlocked }) => !isBlocked && statuses.presenceOf(setting.name, nodeId).health === "unknown",
    );
  }

  #holdersOf(group: HeldGroup, ref: CollectionRef): readonly string[] {
    const { statuses } = this.#parts;
    return this.#keepersOf(group, ref).filter(
      (id) => statuses.presenceOf(group.setting.name, id).health === "connected",
    );
  }

  /** The name of a restricted collection is not told to a new identity, so all copies of that owner count there. */
  #keepersOf({ setting, members }: HeldGroup, { owner, collection }: CollectionRef): readonly string[] {
    const { statuses, presentId } = this.#parts;
    const keeps = (nodeId: string) =>
      statuses
        .of(setting.name, nodeId)
        ?.kept.some(
          (one) => presentId(one.owner) === presentId(owner) && (one.collection ?? collection) === collection,
        );
    return members.flatMap(({ nodeId, isBlocked }) => (!isBlocked && keeps(nodeId) === true ? nodeId : []));
  }

  /** The members that have a restored collection under its former identity, or cannot be asked, until they give their records. */
  #possibleHolders(group: HeldGroup, name: string, ref: CollectionRef): readonly string[] {
    const { statuses, presentId } = this.#parts;
    const { isRestored, members = [], awaited = members } = this.#stateOf(name) ?? {};
    if (isRestored !== true) return [];
    const [placed, keepers] = [awaited.map(presentId), this.#keepersOf(group, ref)];
    return group.members
      .flatMap(({ nodeId, isBlocked }) => (!isBlocked && placed.includes(nodeId) ? nodeId : []))
      .filter((id) => keepers.includes(id) || statuses.of(group.setting.name, id) === undefined);
  }

  /** @returns whether the reachable holders have nothing more */
  async #gather(group: HeldGroup, name: string, former: Adoption, signal: AbortSignal): Promise<boolean> {
    const ref = refOf(former);
    let sources = await this.ask(group, ref, signal);
    while (sources.length === 0 && this.#needsRecord(group, name, ref)) {
      await background.pause(ASK_AGAIN_MS, { signal });
      sources = await this.ask(group, ref, signal);
    }
    const record = this.#usableRecord(name, former);
    const seen = Math.max(this.#stateOf(name)?.seen ?? 0, this.#parts.records.get(ref)?.record.version ?? 0);
    if (record !== undefined) await this.#apply(group, name, record, signal);
    await this.#merge(former, sources);
    const isCopied = record === undefined || (await this.#copy(name, record, sources, signal));
    const counted = record && { missing: await countMissing(this.#parts, name, ref, signal) };
    // The watch of the former mirror removes the record when it ends.
    if ((sources.length > 0 || record !== undefined) && this.#parts.records.get(ref) === undefined) return false;
    const awaited = this.#possibleHolders(group, name, ref).filter((id) => !sources.some(({ peer }) => peer === id));
    await this.#update(name, { isPending: false, seen, awaited, ...counted }, signal);
    // The merge skips records newer than `seen`. Now it can note those of a blocked owner as known, so that their holders follow.
    if (record === undefined) await this.#merge(former, sources);
    return isCopied && sources.length === this.#holdersOf(group, ref).length;
  }

  /** A backup may be much older than the copies. */
  #needsRecord(group: HeldGroup, name: string, ref: CollectionRef): boolean {
    const { isPending, isRestored, members = [] } = this.#stateOf(name) ?? {};
    const placed = members.map(this.#parts.presentId);
    return isPending === true && isRestored === true && this.#holdersOf(group, ref).some((id) => placed.includes(id));
  }

  /** Afterwards, an owner that has returned or is blocked decides nothing. */
  #usableRecord(name: string, former: Adoption): CollectionRecord | undefined {
    const { records, isBlocked } = this.#parts;
    const record = records.get(refOf(former))?.record;
    const { version = 0, isPending = false } = this.#stateOf(name) ?? {};
    if (record === undefined || record.version <= version || isPending) return record;
    return record.version < former.version && !isBlocked(former.owner) ? record : undefined;
  }

  /** Holders follow only an adopter that knows their marks, also those of records that are not the newest. */
  async #merge(former: Adoption, sources: readonly FileSource[]): Promise<void> {
    const { records, compareMarks, isTrusted } = this.#parts;
    const stored = records.get(refOf(former));
    if (stored === undefined) return;
    const query = { ...refOf(former), marks: marksText(marksKept(stored)) || undefined };
    await Promise.all(sources.map(({ peer }) => compareMarks({ nodeId: peer, isTrusted: isTrusted(peer) }, query)));
  }

  /** Only hides more. @throws {MirrorError} if the collection is declared with other custodians or holders */
  async #apply(group: HeldGroup, name: string, record: CollectionRecord, signal: AbortSignal): Promise<void> {
    const { services, records, presentId } = this.#parts;
    const before = this.#stateOf(name);
    if (before === undefined || record.version <= before.version) return;
    const feed = await records.feed(refOf(record), signal);
    if (feed.head !== record.feed?.head) throw new Error("its record has changed meanwhile");
    const [parts, editedAt] = [{ ...this.#parts, current: presentId }, new Date(record.version).toISOString()];
    const { collectionList, settings } = services;
    const entry = settings.get("collections", name)?.value;
    if (entry === undefined) return;
    const own = collectionList.asWritten(entry);
    const rules = { ...(recordRules(record) ?? CLOSED_RULES), networks: own.networks ?? [] };
    const stricter = tightened(own, { ...rules, ...ownerCustody(record), group: group.setting.name }, presentId);
    if (stricter !== undefined) await restrict(services, { name, ...stricter });
    await applyContent(parts, { ...record, collection: name }, feed, editedAt, signal);
    // Only rules are inherited on their own.
    if (stricter !== undefined && collectionList.isDeclared(name) && areAsStrict(own, stricter)) {
      const reason = `its declaration is less restricted than its record; set ${JSON.stringify(stricter).slice(0, 600)}`;
      throw new MirrorError("NOT_ADOPTABLE", { name, reason });
    }
    const { placement } = successionOf(this.#parts, { group, record, consented: [], staying: [] });
    const edits = before.isPending && isUsableIn(group.id, record) ? [placementEdit(name, placement)] : [];
    const marks = records.lineages.editsFor(name, record);
    await this.#update(name, { version: record.version, ...this.#withMembersOf(name, record) }, signal, [
      ...edits,
      ...marks,
    ]);
  }

  /** A later record may name further holders. */
  #withMembersOf(name: string, { placement }: CollectionRecord) {
    const { members = [], awaited = [] } = this.#stateOf(name) ?? {};
    const added = [...new Set(placedMembers(placement))].filter((id) => !members.includes(id));
    return { members: [...members, ...added], ...(awaited.length > 0 && { awaited: [...awaited, ...added] }) };
  }

  /** @returns whether it has all files that the sources can give */
  async #copy(name: string, record: CollectionRecord, sources: readonly FileSource[], signal: AbortSignal) {
    if (sources.length === 0 || (await countMissing(this.#parts, name, refOf(record), signal)) === 0) return true;
    this.#copying.set(name, { record, plan: { collection: name, owner: this.#parts.nodeId(), sources } });
    for (const listener of this.#listeners) listener();
    for (;;) {
      await background.pause(CHECK_MS, { signal });
      const { sources: reports = [], missingFiles } = (await this.#parts.mirrorFiles(name)) ?? {};
      const isBusy = reports.some(({ state, reason }) => ["Pending", "Syncing"].includes(state) || reason === "queued");
      if (reports.length > 0 && !isBusy) return missingFiles === 0 && reports.every(({ state }) => state === "Synced");
    }
  }

  async #end(name: string, ref: CollectionRef, isInterrupted: boolean): Promise<void> {
    const { services, records, loop } = this.#parts;
    if (this.#copying.delete(name)) for (const listener of this.#listeners) listener();
    const mirrored = [...services.mirrorStates.all.values()].filter(isMirror).map(refOf);
    const isUnused = records.get(ref) !== undefined && !mirrored.some((one) => isDeepStrictEqual(one, ref));
    // The last holder may follow as soon as its files have arrived, and the next run must still count them.
    const isNeeded = isInterrupted && services.settings.get("collections", name)?.value.group !== undefined;
    if (isUnused && !isNeeded && !loop.queue.lifetime.aborted) await records.remove(ref);
  }

  #stateOf(name: string): HandoverState["gathering"] {
    return this.#parts.services.collectionList.handovers.of(name).gathering;
  }

  async #update(
    name: string,
    change: Partial<HandoverState["gathering"]>,
    signal: AbortSignal,
    edits: readonly NewEdit[] = [],
  ): Promise<void> {
    const { services, loop } = this.#parts;
    using _turn = await loop.queue.turn(name, signal);
    const state = services.collectionList.handovers.of(name);
    const gathering = state.gathering && { ...state.gathering, ...change };
    if (gathering !== undefined && !isDeepStrictEqual(gathering, state.gathering))
      await services.edits.write(handoverEdit(name, { ...state, gathering }), ...edits);
  }
}
