/**
 * Observes a mirror for its plan, carries out the planned actions, and knows what waits for consent. Everything that changes
 * a mirror runs in the turn of its collection.
 */

import type { ArchiveServices } from "../../../archive/archive.ts";
import { followDeletion } from "../../../archive/collections/last-mirror-rules.ts";
import { isMirror, type MirrorState } from "../../../archive/collections/mirror-states.ts";
import type { PendingConsent } from "../../../contract/reports/mirror-status.ts";
import type { ConsentKind, MirrorSetting } from "../../../contract/settings/mirrors.ts";
import type { Permit } from "../../../platform/limits/semaphore.ts";
import type { HolderReport } from "../../../protocol/collection-messages.ts";
import { type CollectionRef, rulesVersionOf } from "../../../protocol/collection-record.ts";
import type { Trust } from "../../peers/trust.ts";
import type { CollectionLoop } from "../loop/collection-loop.ts";
import type { StoredRecord } from "../records/interfaces.ts";
import { type ApplyParts, applyRecord, refOf, updateState, wantedTerms } from "./apply-record.ts";
import { type Binding, bindingOf, follows } from "./binding.ts";
import {
  type Backlogs,
  handoverConsent,
  marksHeld,
  notedMarks,
  opens,
  pendingConsents,
  unknownMarks,
  withGuarded,
} from "./consent.ts";
import type { CopyComparer } from "./copy-comparer.ts";
import { MirrorError } from "./errors.ts";
import { isDeletedByOwner } from "./mirror-condition.ts";
import { type MirrorAction, type ObservedMirror, planMirror } from "./mirror-plan.ts";
import { adopterOf, followNewOwner, hidesMore, type NewOwner, newOwnerOf, newOwnerRefOf } from "./new-owner.ts";
import { hasFiles } from "./stored-files.ts";
import { beginTakeOver } from "./take-over.ts";

export interface KeeperParts extends ApplyParts {
  readonly services: ApplyParts["services"] & Pick<ArchiveServices, "collections" | "holdings" | "withdrawals">;
  readonly loop: CollectionLoop;
  readonly comparer: CopyComparer;
  readonly federation: { readonly allowsUserEntries: boolean };
  readonly trust: Pick<Trust, "memberOf" | "isPartner">;
}

interface Applied {
  readonly stored: StoredRecord;
  readonly backlogs: Backlogs;
  readonly pending: PendingConsent[];
  /** The pending opening names guarded files. */
  readonly hasGuarded: boolean;
  /** The record of a new owner with which `stored` was compared. */
  readonly compared: StoredRecord | undefined;
}

export class MirrorKeeper {
  readonly #parts: KeeperParts;
  readonly #applied = new Map<string, Applied>();

  constructor(parts: KeeperParts) {
    this.#parts = parts;
  }

  /** For a request that changes a mirror. The loop runs afterwards, and reports the outcome. */
  async turn(name: string, signal?: AbortSignal): Promise<Permit> {
    const { queue } = this.#parts.loop;
    const permit = await queue.turn(name, signal);
    queue.schedule(name);
    return permit;
  }

  /** `undefined` also if the entry is forbidden. */
  entryOf(name: string): MirrorSetting | undefined {
    const { services, federation } = this.#parts;
    const entry = services.settings.get("mirrors", name);
    return entry?.owner !== "user" || federation.allowsUserEntries ? entry?.value : undefined;
  }

  /** The state that belongs to an entry. */
  stateOf(setting: MirrorSetting): MirrorState | undefined {
    const { services, presentId } = this.#parts;
    const state = services.mirrorStates.all.get(setting.name);
    return isMirror(state) && follows(setting, state, presentId) ? state : undefined;
  }

  /** The changes that wait for a decision. */
  pendingOf(name: string): PendingConsent[] {
    return this.#changesOf(name, false);
  }

  declinedOf(name: string): PendingConsent[] {
    return this.#changesOf(name, true);
  }

  #changeOf(name: string, id: string): PendingConsent | undefined {
    return this.#applied.get(name)?.pending.find((one) => one.id === id);
  }

  #changesOf(name: string, areDeclined: boolean): PendingConsent[] {
    const state = this.#parts.services.mirrorStates.all.get(name);
    if (!isMirror(state)) return [];
    const { declined = [] } = state;
    return this.#applied.get(name)?.pending.filter(({ id }) => declined.includes(id) === areDeclined) ?? [];
  }

  /** Tells the owner only what is completely applied. */
  reportOf(name: string, hasEntry: boolean): HolderReport {
    const state = this.#parts.services.mirrorStates.all.get(name);
    // After a start the state is in force before the record is applied again. Unless told, the owner would replace the notice.
    const isShut = state?.holders?.length === 0 && state.rules?.access === "Private";
    const inForce = this.appliedTo(name) ?? (isShut ? this.#parts.records.get(refOf(state)) : undefined);
    const closed = inForce?.revokedBy?.notice.version;
    const kindsOf = (changes: readonly PendingConsent[]) => changes.map(({ kind }) => kind).join();
    const kind = state?.isIndexOnly === true ? "index" : "files";
    return {
      follows: hasEntry ? kind : "rules",
      ...(state?.version !== undefined && { applied: state.version }),
      ...(closed !== undefined && { closed }),
      pending: kindsOf(this.pendingOf(name)),
      declined: kindsOf(this.declinedOf(name)),
      counting: (this.appliedTo(name)?.record.version ?? 0) < (state?.version ?? 0),
    };
  }

  /** The record that was last applied completely, since the start. */
  appliedTo(name: string): StoredRecord | undefined {
    return this.#applied.get(name)?.stored;
  }

  /** @param states - by default, the stored ones */
  async bindingOf(
    setting: MirrorSetting,
    signal: AbortSignal,
    states = this.#parts.services.mirrorStates.all,
  ): Promise<Binding> {
    const { services, presentId } = this.#parts;
    const { name } = setting;
    const isFilled = this.stateOf(setting) === undefined && (await hasFiles(services, name, signal));
    const local = services.settings.get("collections", name);
    const isLocal = isFilled || (local !== undefined && local.value.mirror === undefined);
    const isReserved = services.collectionList.isReserved(name);
    const entries = () => services.settings.list("mirrors").flatMap((one) => this.entryOf(one.name) ?? []);
    return bindingOf(setting, { states, entries, presentId, isLocal, isReserved });
  }

  /** For a followed mirror it reads only memory. @param confirmed - a record that a peer has confirmed */
  async observe(name: string, signal: AbortSignal, confirmed?: CollectionRef): Promise<ObservedMirror> {
    const { services, records, placed, trust, presentId, nodeId } = this.#parts;
    const setting = this.entryOf(name);
    const allowed = setting && { setting, binding: await this.bindingOf(setting, signal) };
    const [state, copy] = [services.mirrorStates.all.get(name), placed.all.get(name)];
    if (!isMirror(state)) this.#applied.delete(name);
    const owner = presentId(state?.owner ?? "");
    return {
      ...{ state, presentId, self: nodeId() },
      entry: allowed ?? (services.settings.get("mirrors", name) && "forbidden"),
      stored: state && records.get(refOf(state)),
      isConfirmed:
        setting !== undefined && confirmed?.owner === setting.peer && confirmed.collection === setting.collection,
      owner: {
        isMember: trust.memberOf(owner) !== undefined,
        isPartner: trust.isPartner(owner),
        hasCampaign: services.settings.list("participations").some(({ peer }) => presentId(peer) === owner),
      },
      placed: copy && { owner: copy.owner, show: placed.showOf(name) },
      newOwner: newOwnerRefOf(this.#parts, name),
      adopter: adopterOf(this.#parts, name),
    };
  }

  /** @throws {MirrorError} @throws {StorageError} */
  async apply(name: string, action: MirrorAction, signal: AbortSignal): Promise<void> {
    const { services, records } = this.#parts;
    switch (action.type) {
      case "claim":
        return services.mirrorStates.save(name, action.state);
      case "take-over":
        await beginTakeOver(this.#parts, name, action.ref, signal);
        return void this.#applied.delete(name);
      case "follow-adopter":
        await followNewOwner(this.#parts, name, action.ref, "", signal);
        return void this.#applied.delete(name);
      case "forget":
        await records.remove(action.ref);
        return services.mirrorStates.save(name, null);
      case "update":
        await updateState(services, name, action.change);
        return action.stored && this.#apply(name, action.stored, action.accepted, signal);
    }
  }

  /** Applies the entry, if there is one, and the stored record. @throws {StorageError} */
  async update(name: string, signal: AbortSignal): Promise<void> {
    using _turn = await this.turn(name, signal);
    await this.#update(name, signal);
  }

  /** @returns the change to which the holder has consented @throws {MirrorError} `CONSENT_OUTDATED` */
  async consent(name: string, id: string, author: string, signal: AbortSignal): Promise<PendingConsent> {
    // This can take long, so it comes before the turn, for which the owner's takedowns wait.
    if (this.#changeOf(name, id)?.kind === "deletions") await this.#parts.comparer.finish(name, signal);
    using _turn = await this.turn(name, signal);
    // Counts again, so that the id is compared with what would be changed now.
    this.#applied.delete(name);
    await this.#update(name, signal);
    const applied = this.#applied.get(name);
    const change = applied?.pending.find((one) => one.id === id);
    if (applied === undefined || change === undefined) throw new MirrorError("CONSENT_OUTDATED", { name });
    if (change.kind === "handover") {
      await followNewOwner(this.#parts, name, { owner: change.peer, collection: change.collection }, author, signal);
      this.#applied.delete(name);
      await this.#update(name, signal);
      return change;
    }
    // A newer record may have been stored meanwhile. The consent is not for that one.
    await this.#apply(name, applied.stored, new Set([change.kind]), signal, true);
    if (change.kind === "opening" && applied.hasGuarded) await this.#parts.guarded.release(name);
    return change;
  }

  /** The change no longer asks for attention, until the owner alters it. @throws {MirrorError} `CONSENT_OUTDATED` */
  async decline(name: string, id: string, signal: AbortSignal): Promise<PendingConsent> {
    using _turn = await this.turn(name, signal);
    await this.#update(name, signal);
    const change = this.pendingOf(name).find((one) => one.id === id);
    if (change === undefined) throw new MirrorError("CONSENT_OUTDATED", { name });
    await updateState(this.#parts.services, name, { declined: [...this.declinedOf(name).map((one) => one.id), id] });
    return change;
  }

  async #update(name: string, signal: AbortSignal): Promise<void> {
    const { actions } = planMirror(await this.observe(name, signal));
    // That fails while the adopter lacks files, and the loop retries it.
    for (const action of actions) if (action.type !== "follow-adopter") await this.apply(name, action, signal);
  }

  /** @param isReviewed - the consent is for exactly these changes, and was not given in advance */
  async #apply(
    name: string,
    stored: StoredRecord,
    accepted: ReadonlySet<ConsentKind>,
    signal: AbortSignal,
    isReviewed = false,
  ) {
    const { services, withdrawals, reopenings } = this.#parts;
    const isDeleted = stored.record.deleted === true;
    const known = this.#applied.get(name);
    const count = () => withdrawals.backlogs(name, isDeleted, signal);
    try {
      if (known?.stored !== stored) await followDeletion(services, name, isDeletedByOwner(stored));
      const usable = isReviewed ? accepted : await this.#usableInAdvance(name, stored, accepted, signal);
      const hasChanged = await applyRecord(this.#parts, name, stored, usable, signal);
      // Counting can add files that the holder has not seen.
      if (isReviewed && accepted.has("opening")) await reopenings.accept(name, true, signal);
      const isOutdated = isReviewed || hasChanged || reopenings.isOutdated(name);
      const isSame = known !== undefined && !isOutdated && isDeleted === (known.stored.record.deleted === true);
      let backlogs = isSame ? known.backlogs : await count();
      if (await this.#carryOut(name, stored, { accepted, isReviewed, backlogs }, signal)) backlogs = await count();
      await this.#note(name, stored, backlogs, signal);
    } catch (error) {
      this.#applied.delete(name);
      throw error;
    }
  }

  async #usableInAdvance(name: string, stored: StoredRecord, accepted: ReadonlySet<ConsentKind>, signal: AbortSignal) {
    const needsReview = accepted.has("opening") && (await this.#guardedFiles(name, stored, 0, signal)) !== undefined;
    return needsReview ? new Set([...accepted].filter((kind) => kind !== "opening")) : accepted;
  }

  /** `undefined` unless the mirror has some, and the owner lifts a rule or the takedown of one of these `pages`. */
  async #guardedFiles(name: string, stored: StoredRecord, pages: number, signal: AbortSignal) {
    const { services, guarded } = this.#parts;
    const wanted = wantedTerms(this.#parts, name, stored).rules;
    if (pages === 0 && !opens(services.mirrorStates.all.get(name)?.rules ?? wanted, wanted)) return undefined;
    const backlog = await guarded.count(name, signal);
    return backlog.files > 0 ? backlog : undefined;
  }

  /** Reopens and deletes what the consents cover. @returns whether the backlogs may have changed */
  async #carryOut(
    name: string,
    stored: StoredRecord,
    { accepted, isReviewed, backlogs }: { accepted: ReadonlySet<ConsentKind>; isReviewed: boolean; backlogs: Backlogs },
    signal: AbortSignal,
  ): Promise<boolean> {
    const { files, pages, restrictedFiles } = backlogs.reopenings;
    const reopens =
      accepted.has("opening") &&
      files + pages > restrictedFiles &&
      (await this.#guardedFiles(name, stored, pages, signal)) === undefined;
    const mustWait = this.isUndoneDeletion(name, stored) || this.#parts.comparer.isBusy(name);
    const mayDelete = accepted.has("deletions") && (isReviewed || !mustWait);
    const deletes = mayDelete && backlogs.deletions.files > 0;
    if (reopens) await this.#parts.reopenings.accept(name, false, signal);
    if (deletes) await this.#parts.withdrawals.delete(name, stored.record.deleted === true, isReviewed, signal);
    return reopens || deletes;
  }

  /**
   * An owner that has lost a recovery signs the old deletion again when it changes its key. The rules of that record keep
   * their version, which is older than the recovery. A holder that has missed the recovery sees only that it is unconfirmed.
   */
  isUndoneDeletion(name: string, stored = this.appliedTo(name)): boolean {
    const { liveVersion = 0 } = this.#parts.services.mirrorStates.all.get(name) ?? {};
    if (stored?.record.deleted !== true) return false;
    const deletedIn = rulesVersionOf(stored.record);
    return deletedIn < liveVersion || deletedIn <= (stored.unconfirmed?.version ?? 0);
  }

  /** The comparison reads both feeds, so it is repeated only when a record has changed. */
  async #isOvertaken(name: string, state: MirrorState, stored: StoredRecord, newOwner: NewOwner, signal: AbortSignal) {
    const known = this.#applied.get(name);
    const isSame = known?.stored === stored && known.compared === newOwner.stored;
    return isSame ? state.isOvertaken : hidesMore(this.#parts, state, stored, newOwner, signal);
  }

  /** Notes what waits for consent after a record was applied. */
  async #note(name: string, stored: StoredRecord, backlogs: Backlogs, signal: AbortSignal): Promise<void> {
    const { services } = this.#parts;
    const state = services.mirrorStates.all.get(name);
    const guarded = await this.#guardedFiles(name, stored, backlogs.reopenings.pages, signal);
    const wanted = wantedTerms(this.#parts, name, stored);
    const mayBeLost = state !== undefined && unknownMarks(state, stored).length > 0;
    const pending =
      state === undefined ? [] : pendingConsents(name, state, wanted, withGuarded(backlogs, guarded), mayBeLost);
    const newOwner = newOwnerOf(this.#parts, name, stored);
    if (newOwner?.stored.isRevoked === false && newOwner.isAdopter !== true)
      pending.push(handoverConsent(name, newOwner.ref));
    const isOvertaken = newOwner && state && (await this.#isOvertaken(name, state, stored, newOwner, signal));
    this.#applied.set(name, {
      stored,
      backlogs,
      pending,
      hasGuarded: guarded !== undefined,
      compared: newOwner?.stored,
    });
    const declined = state?.declined && this.declinedOf(name).map(({ id }) => id);
    const needsReview = pending.length > 0 ? state?.needsReview : undefined;
    // Once nothing waits, the record has all restrictions in force, whether or not its signer knew them.
    const waits = pending.some(({ kind }) => kind === "opening" || kind === "custodians");
    const noted = mayBeLost && !waits && notedMarks(marksHeld(stored));
    await updateState(services, name, { declined, needsReview, ...noted, isOvertaken: isOvertaken || undefined });
  }
}
