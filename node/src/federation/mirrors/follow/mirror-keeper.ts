/**
 * Brings the stored state of each mirror in line with its entry and its record, on the primary, and knows what waits for
 * consent. Everything that changes a mirror runs under its lock.
 */

import type { ArchiveServices } from "../../../archive/archive.ts";
import { isMirror, type MirrorState } from "../../../archive/collections/mirror-states.ts";
import type { PendingConsent } from "../../../contract/mirror-status.ts";
import {
  CONSENT_KINDS,
  type ConsentKind,
  localRulesOf,
  type MirrorSetting,
} from "../../../contract/settings/mirrors.ts";
import { type Permit, Semaphore } from "../../../platform/limits/semaphore.ts";
import type { HolderReport } from "../../../protocol/collection-messages.ts";
import { type CollectionRef, rulesVersionOf } from "../../../protocol/collection-record.ts";
import type { Trust } from "../../peers/trust.ts";
import type { StoredRecord } from "../records/interfaces.ts";
import { type ApplyParts, applyRecord, refOf, updateState, wantedTerms } from "./apply-record.ts";
import { type Binding, bindingOf, follows } from "./binding.ts";
import { type Backlogs, handoverConsent, pendingConsents } from "./consent.ts";
import { MirrorError } from "./errors.ts";
import { followNewOwner, hidesMore, newOwnerOf, newOwnerRefOf } from "./new-owner.ts";
import { hasFiles } from "./stored-files.ts";
import { beginTakeOver } from "./take-over.ts";

export interface KeeperParts extends ApplyParts {
  readonly services: ApplyParts["services"] & Pick<ArchiveServices, "collections" | "holdings" | "withdrawals">;
  /** The entries that may have an effect. */
  readonly entries: () => readonly MirrorSetting[];
  readonly trust: Pick<Trust, "memberOf" | "isPartner">;
}

interface Applied {
  readonly stored: StoredRecord;
  readonly backlogs: Backlogs;
  readonly pending: PendingConsent[];
}

export class MirrorKeeper {
  readonly #parts: KeeperParts;
  readonly #locks = new Semaphore();
  readonly #applied = new Map<string, Applied>();

  constructor(parts: KeeperParts) {
    this.#parts = parts;
  }

  lock(name: string, signal?: AbortSignal): Promise<Permit> {
    return this.#locks.acquire(name, signal);
  }

  /** The state that belongs to an entry. */
  stateOf(setting: MirrorSetting): MirrorState | undefined {
    const { services, presentId } = this.#parts;
    const state = services.mirrorStates.all.get(setting.name);
    return isMirror(state) && follows(setting, state, presentId) ? state : undefined;
  }

  /** Where the record of the mirror's new owner is expected. */
  newOwnerRefOf(name: string): CollectionRef | undefined {
    return newOwnerRefOf(this.#parts, name);
  }

  /** Whether the owner has joined or left the members and peers since the state was stored. */
  hasNewTies(name: string): boolean {
    const state = this.#parts.services.mirrorStates.all.get(name);
    if (!isMirror(state)) return false;
    return this.#tiesOf(name, state).ownerTie !== state.ownerTie;
  }

  /** Only its group may have told this archive how to reach the owner, and made the owner respond. */
  #tiesOf(name: string, state: MirrorState) {
    const { trust, placed, presentId } = this.#parts;
    const owner = presentId(state.owner);
    const copy = placed.all.get(name);
    const isPlaced = copy !== undefined && presentId(copy.owner) === owner;
    const isOfMember =
      (state.ownerTie ?? "unchecked") !== "unchecked" || trust.memberOf(owner) !== undefined || isPlaced;
    return { ownerTie: isOfMember ? (trust.isPartner(owner) ? "partner" : "parted") : undefined } as const;
  }

  /** The changes that wait for a decision. */
  pendingOf(name: string): PendingConsent[] {
    return this.#changesOf(name, false);
  }

  declinedOf(name: string): PendingConsent[] {
    return this.#changesOf(name, true);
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
    const closed = this.appliedTo(name)?.revokedBy?.notice.version;
    const kindsOf = (changes: readonly PendingConsent[]) => changes.map(({ kind }) => kind).join();
    const kind = state?.isIndexOnly === true ? "index" : "files";
    return {
      follows: hasEntry ? kind : "rules",
      ...(state?.version !== undefined && { applied: state.version }),
      ...(closed !== undefined && { closed }),
      pending: kindsOf(this.pendingOf(name)),
      declined: kindsOf(this.declinedOf(name)),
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
    const { services, entries, presentId } = this.#parts;
    const { name } = setting;
    const isFilled = await hasFiles(services, name, signal);
    const local = services.settings.get("collections", name);
    const isLocal = isFilled || (local !== undefined && local.value.mirror === undefined);
    const isReserved = services.collectionList.isReserved(name);
    return bindingOf(setting, { states, entries: entries(), presentId, isLocal, isReserved });
  }

  /** Creates the closed collection of an entry whose name is free. @throws {StorageError} */
  async claim(setting: MirrorSetting, signal: AbortSignal): Promise<Binding> {
    const { name, peer: owner, collection } = setting;
    using _lock = await this.lock(name, signal);
    const binding = await this.bindingOf(setting, signal);
    if (binding !== "free") return binding;
    await this.#parts.services.mirrorStates.save(name, {
      owner,
      collection,
      ...(setting.indexOnly && { isIndexOnly: true }),
      ...(setting.placed && { show: setting.placed.show }),
    });
    return "bound";
  }

  /** Call it when a record has just been confirmed. @throws {MirrorError} @throws {StorageError} */
  async takeOver(setting: MirrorSetting, signal: AbortSignal): Promise<void> {
    const { name, peer: owner, collection } = setting;
    using _lock = await this.lock(name, signal);
    if ((await this.bindingOf(setting, signal)) !== "take-over") return;
    this.#applied.delete(name);
    await beginTakeOver(this.#parts, name, { owner, collection }, signal);
  }

  /** Applies the entry, if there is one, and the stored record. @throws {StorageError} */
  async update(name: string, signal: AbortSignal): Promise<void> {
    using _lock = await this.lock(name, signal);
    await this.#update(name, signal);
  }

  /** @returns the change to which the holder has consented @throws {MirrorError} `CONSENT_OUTDATED` */
  async consent(name: string, id: string, author: string, signal: AbortSignal): Promise<PendingConsent> {
    using _lock = await this.lock(name, signal);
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
    return change;
  }

  /** The change no longer asks for attention, until the owner alters it. @throws {MirrorError} `CONSENT_OUTDATED` */
  async decline(name: string, id: string, signal: AbortSignal): Promise<PendingConsent> {
    using _lock = await this.lock(name, signal);
    await this.#update(name, signal);
    const change = this.pendingOf(name).find((one) => one.id === id);
    if (change === undefined) throw new MirrorError("CONSENT_OUTDATED", { name });
    await updateState(this.#parts.services, name, { declined: [...this.declinedOf(name).map((one) => one.id), id] });
    return change;
  }

  async #update(name: string, signal: AbortSignal): Promise<void> {
    const { services, records, entries, presentId } = this.#parts;
    const state = services.mirrorStates.all.get(name);
    if (!isMirror(state)) return void this.#applied.delete(name);
    const setting = entries().find((one) => one.name === name && this.stateOf(one) !== undefined);
    const stored = records.get(refOf(state));
    if (setting === undefined && state.rules === undefined && state.transition?.type !== "taking-over") {
      // It never had a record, so it has no files, and the name becomes free again.
      this.#applied.delete(name);
      await records.remove(refOf(state));
      return services.mirrorStates.save(name, null);
    }
    const owner = presentId(state.owner);
    await updateState(services, name, {
      custodians: state.custodians?.map(presentId),
      contributors: this.#contributorsOf(owner, stored),
      movedTo: owner === state.owner ? undefined : owner,
      ...this.#tiesOf(name, state),
      ...(setting ? storedOf(setting) : { show: this.#parts.placed.showOf(name) ?? state.show }),
    });
    // It has no files before its first record.
    if (state.rules === undefined && state.transition?.type !== "taking-over")
      await updateState(services, name, { isIndexOnly: setting?.indexOnly || undefined });
    if (stored !== undefined) await this.#apply(name, stored, this.#acceptedInAdvance(name, setting, stored), signal);
  }

  #acceptedInAdvance(name: string, setting: MirrorSetting | undefined, stored: StoredRecord): ReadonlySet<ConsentKind> {
    const accepted = new Set(CONSENT_KINDS.filter((kind) => setting?.consent?.[kind] === true));
    // They were given to the owner, and a former one only passes on what another has decided.
    if (stored.record.offer?.signed !== undefined) accepted.clear();
    if (this.#parts.placed.all.has(name)) accepted.add("custodians");
    return accepted;
  }

  /** An invitation alone grants nothing: this archive must have accepted a campaign of the owner. */
  #contributorsOf(owner: string, stored: StoredRecord | undefined): string[] | undefined {
    const { services, presentId, nodeId } = this.#parts;
    const contributors = stored?.isRevoked === false ? stored.record.contributors?.map(presentId) : undefined;
    const hasAccepted = services.settings.list("participations").some(({ peer }) => presentId(peer) === owner);
    return hasAccepted && contributors?.includes(nodeId()) === true ? contributors : undefined;
  }

  /** @param isReviewed - the consent is for exactly these changes, and was not given in advance */
  async #apply(
    name: string,
    stored: StoredRecord,
    accepted: ReadonlySet<ConsentKind>,
    signal: AbortSignal,
    isReviewed = false,
  ) {
    const { withdrawals } = this.#parts;
    const isDeleted = stored.record.deleted === true;
    const known = this.#applied.get(name);
    const count = () => withdrawals.backlogs(name, isDeleted, signal);
    try {
      const hasChanged = await applyRecord(this.#parts, name, stored, accepted, signal);
      const isSame = known !== undefined && !hasChanged && isDeleted === (known.stored.record.deleted === true);
      let backlogs = isSame ? known.backlogs : await count();
      const reopens = accepted.has("opening") && backlogs.reopenings.files + backlogs.reopenings.pages > 0;
      const mayDelete = accepted.has("deletions") && (isReviewed || !this.isUndoneDeletion(name, stored));
      const deletes = mayDelete && backlogs.deletions.files > 0;
      if (reopens) await withdrawals.reopen(name, signal);
      if (deletes) await withdrawals.delete(name, isDeleted, isReviewed, signal);
      if (reopens || deletes) backlogs = await count();
      await this.#note(name, stored, backlogs, signal);
    } catch (error) {
      this.#applied.delete(name);
      throw error;
    }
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

  /** Notes what waits for consent after a record was applied. */
  async #note(name: string, stored: StoredRecord, backlogs: Backlogs, signal: AbortSignal): Promise<void> {
    const { services } = this.#parts;
    const state = services.mirrorStates.all.get(name);
    const pending =
      state === undefined ? [] : pendingConsents(name, state, wantedTerms(this.#parts, name, stored), backlogs);
    const newOwner = newOwnerOf(this.#parts, name, stored);
    if (newOwner?.stored.isRevoked === false) pending.push(handoverConsent(name, newOwner.ref));
    const isOvertaken = newOwner && state && (await hidesMore(this.#parts, state, stored, newOwner, signal));
    this.#applied.set(name, { stored, backlogs, pending });
    const declined = state?.declined && this.declinedOf(name).map(({ id }) => id);
    await updateState(services, name, { declined, isOvertaken: isOvertaken || undefined });
  }
}

/** What still applies when the entry is gone. The entry of a group takes its rules from the state. */
function storedOf(setting: MirrorSetting) {
  const { divided: isDivided, placed, rules } = setting;
  return { isDivided, show: placed?.show, ...(placed === undefined && { localRules: rules && localRulesOf(setting) }) };
}
