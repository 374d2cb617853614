/** Adds, changes, removes and adopts mirrors for commands, pages and the admin API. See `Mirrors`. */

import { isDeepStrictEqual } from "node:util";
import { lastRulesEdit } from "../../../archive/collections/last-mirror-rules.ts";
import { isMirror, type MirrorState, rulesInForce } from "../../../archive/collections/mirror-states.ts";
import type { AuditLogService, ChangeAction } from "../../../archive/edits/audit-log.ts";
import { SettingsError } from "../../../archive/errors.ts";
import { handoverEdit } from "../../../archive/lifecycle/stored-handovers.ts";
import { isUnreadable } from "../../../archive/lifecycle/stored-mirror.ts";
import { editOf } from "../../../archive/settings/user-entries.ts";
import { areAsStrict, type CollectionRules, isRestricted } from "../../../contract/collections/collection-rules.ts";
import { custodyOf } from "../../../contract/collections/custody.ts";
import { literalId } from "../../../contract/identity/present-id.ts";
import { entryProblem } from "../../../contract/settings/accept-entries.ts";
import { localRulesOf, type MirrorSetting } from "../../../contract/settings/mirrors.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { timeoutWithoutPauses } from "../../../platform/lifecycle/pauses.ts";
import { background } from "../../../platform/scheduling/background.ts";
import type { CollectionRecord, CollectionRef } from "../../../protocol/collection-record.ts";
import type { PeerLinks } from "../../peers/peer-links.ts";
import { checkUserEntry } from "../../settings/entry-owner.ts";
import { PeerSettingsError } from "../../settings/errors.ts";
import { inheritErasures } from "../records/inherit-erasures.ts";
import { adoptionRefusal, contactAfter, type OwnerContact } from "./adoption.ts";
import { applyContent, refOf, updateState } from "./apply-record.ts";
import { follows } from "./binding.ts";
import { MirrorError } from "./errors.ts";
import type { KeeperParts } from "./mirror-keeper.ts";
import { KIND_IS_FIXED, offersOf, type ReportParts } from "./mirror-reports.ts";
import type { Inheritance, Mirrors } from "./mirrors.ts";
import { filesOf, hasFiles } from "./stored-files.ts";

export interface MirrorEditorParts
  extends ReportParts,
    Pick<KeeperParts, "withdraw" | "withdrawals" | "reopenings" | "replaced" | "guarded" | "federation"> {
  readonly changes: Pick<AuditLogService, "record">;
  readonly calls: Pick<PeerLinks, "resetBackoff">;
  /** It was added, or has been heard of. */
  readonly isKnownPeer: (nodeId: string) => boolean;
}

const MAX_MIRRORS = 256;
const ASK_OWNER_MS = 10_000;
const ASK_HOLDERS_MS = 5_000;
const ASK_AGAIN_MS = 1_000;

export class MirrorEditor implements Pick<Mirrors, "add" | "change" | "remove" | "consent" | "decline" | "adopt"> {
  readonly #parts: MirrorEditorParts;

  constructor(parts: MirrorEditorParts) {
    this.#parts = parts;
  }

  readonly add: Mirrors["add"] = async (setting, author, signal) => {
    const { services, federation, keeper } = this.#parts;
    const { settings, mirrorStates } = services;
    const { name } = setting;
    const existing = settings.get("mirrors", name);
    checkUserEntry(federation, "mirrors", existing);
    if (isDeepStrictEqual(existing?.value, setting)) return;
    this.#checkNew(setting);
    await this.#checkOffered(setting, signal);
    {
      using _turn = await keeper.turn(name, signal);
      this.#checkNew(setting);
      // Unlike an entry that was left in a file, this is a new decision about an adopted collection.
      const isAdopted = mirrorStates.all.get(name)?.transition?.type === "adopted";
      const states = new Map([...mirrorStates.all].filter(([key]) => key !== name || !isAdopted));
      const binding = await keeper.bindingOf(setting, signal, states);
      if (typeof binding !== "string") throw binding;
      if (binding === "bound") this.#checkKind(setting);
      if (isAdopted) await mirrorStates.save(name, null);
      await settings.save("mirrors", setting, author);
    }
    await this.#record(author, "add-mirror", name, this.#origin(setting.peer, setting.collection));
    await this.#parts.loop.queue.run(name);
  };

  readonly checkChange: Mirrors["checkChange"] = (setting) => {
    const { services, federation, presentId } = this.#parts;
    const { name } = setting;
    const entry = services.settings.get("mirrors", name);
    if (entry === undefined) throw new MirrorError("MIRROR_UNKNOWN", { name });
    const decided = ({ rules: _rules, placed: _placed, quota: _quota, ...others }: MirrorSetting) => others;
    if (entry.owner !== "group") checkUserEntry(federation, "mirrors", entry);
    else if (!isDeepStrictEqual(decided(entry.value), decided(setting))) services.settings.checkOwner("mirrors", name);
    if (!follows(setting, { owner: entry.value.peer, collection: entry.value.collection }, presentId)) {
      const problem = "the owner and the collection of a mirror cannot change: remove it, and add another";
      throw new SettingsError("INVALID", { kind: "mirrors", path: "/peer", problem });
    }
    if (entry.owner !== "group") this.#checkKind(setting);
    const found = entryProblem("mirrors", setting);
    if (found !== undefined) throw new SettingsError("INVALID", { kind: "mirrors", ...found });
    return entry;
  };

  readonly change: Mirrors["change"] = async (setting, author) => {
    const { services, keeper, follower } = this.#parts;
    const { name } = setting;
    if (this.checkChange(setting).owner === "group") return this.#restrict(setting, author);
    await services.settings.save("mirrors", setting, author);
    const accepted = Object.entries(setting.consent ?? {}).flatMap(([kind, isGiven]) => (isGiven ? kind : []));
    await this.#record(author, "change-mirror", name, accepted.length === 0 ? name : `${name}: ${accepted.join(", ")}`);
    await keeper.update(name, follower.lifetime);
  };

  readonly remove: Mirrors["remove"] = async (name, files, author) => {
    const { services, keeper, follower } = this.#parts;
    const { settings } = services;
    const signal = follower.lifetime;
    {
      using _turn = await keeper.turn(name, signal);
      const { entry, state } = this.#removable(name);
      if (entry !== undefined && entry.owner !== "group") await settings.remove("mirrors", name, author);
      await this.#parts.placed.refuse(name);
      const deletes = files === "delete" && state?.rules !== undefined;
      if (deletes) await this.#delete(name, state, author);
      await this.#record(author, deletes ? "delete-mirror" : "remove-mirror", name, name);
    }
    await keeper.update(name, signal);
  };

  readonly discard: Mirrors["discard"] = async (name, author) => {
    const { services, keeper, follower } = this.#parts;
    using _turn = await keeper.turn(name, follower.lifetime);
    const state = services.mirrorStates.all.get(name);
    if (state?.rules === undefined || !isMirror(state) || services.settings.get("mirrors", name) !== undefined) return;
    if (isUnreadable(state) || (await hasFiles(services, name, follower.lifetime))) return;
    if (await services.history.keepsAny(name, "quarantine", follower.lifetime)) return;
    await this.#delete(name, state, author);
  };

  readonly checkRemoval: Mirrors["checkRemoval"] = (name) => this.#removable(name).state?.rules !== undefined;

  readonly consent: Mirrors["consent"] = async (name, id, author) => {
    const { services, keeper, follower, isKnownPeer, presentId } = this.#parts;
    if (!services.mirrorStates.all.has(name)) throw new MirrorError("MIRROR_UNKNOWN", { name });
    const asked = [...keeper.pendingOf(name), ...keeper.declinedOf(name)].find((one) => one.id === id);
    if (asked?.kind === "handover" && !isKnownPeer(presentId(asked.peer)))
      throw new PeerSettingsError("PEER_UNKNOWN", { nodeId: asked.peer });
    const change = await keeper.consent(name, id, author, follower.lifetime);
    const added = change.kind === "custodians" ? `: ${change.added.join(", ")}` : "";
    await this.#record(author, "consent-mirror", name, `${change.summary}${added}`);
  };

  readonly decline: Mirrors["decline"] = async (name, id, author) => {
    const { services, keeper, follower } = this.#parts;
    if (!services.mirrorStates.all.has(name)) throw new MirrorError("MIRROR_UNKNOWN", { name });
    const { summary } = await keeper.decline(name, id, follower.lifetime);
    await this.#record(author, "change-mirror", name, `${name}: declined to ${summary}`);
  };

  readonly adopt: Mirrors["adopt"] = async (name, author, signal) => {
    const { keeper, records, nodeId, presentId } = this.#parts;
    const contact = await this.#askOwner(this.#adoptable(name), signal);
    // The key of a blocked owner may have been stolen.
    if (contact === "silent") await this.#askHolders(refOf(this.#adoptable(name)), signal);
    await keeper.update(name, signal);
    using _turn = await keeper.turn(name, signal);
    const state = this.#adoptable(name);
    this.#checkOrphaned(name, refOf(state), contact);
    const { custodians = [], holders, copies } = state;
    const custody = custodyOf({
      custodians: custodians.filter((id) => presentId(id) !== nodeId()).map(literalId),
      ...(holders && { holders: holders.map(literalId) }),
      ...(copies && { copies }),
    });
    await this.#own(name, state, { as: name, custody, edits: [handoverEdit(name, {})] }, author);
    await this.#recordAdoption(author, name, state, contact);
    await records.remove(refOf(state));
  };

  readonly checkAdoption: Mirrors["checkAdoption"] = async (name, ref, signal) => {
    const { services, keeper } = this.#parts;
    const contact = await this.#askOwner(ref, signal);
    await keeper.update(name, signal);
    this.#checkOrphaned(name, ref, contact);
    if (isMirror(services.mirrorStates.all.get(name))) this.checkInheritance(name);
    return contact;
  };

  readonly inherit: Mirrors["inherit"] = async (name, how, author, signal) => {
    const { keeper, records } = this.#parts;
    await keeper.update(name, signal);
    using _turn = await keeper.turn(name, signal);
    const state = this.#adoptable(name);
    const stored = keeper.appliedTo(name);
    if (stored?.record.version !== how.version || stored !== records.get(refOf(state))) return false;
    if (how.as !== name) await this.#copy(name, how.as, state, stored.record, signal);
    if (stored !== records.get(refOf(state))) return false;
    await this.#own(name, state, how, author);
    const subject = `${how.as}: taken over from ${this.#origin(state.owner, state.collection)}`;
    if (how.contact === undefined) await this.#record(author, "hand-over-collection", how.as, subject);
    else await this.#recordAdoption(author, name, state, how.contact);
    await records.remove(refOf(state));
    return true;
  };

  readonly checkInheritance: Mirrors["checkInheritance"] = (name) =>
    void this.#rulesAsOwner(name, this.#adoptable(name), name);

  #checkOrphaned(name: string, ref: CollectionRef, contact: OwnerContact): void {
    const { services, records } = this.#parts;
    const state = services.mirrorStates.all.get(name);
    const rules =
      state?.beforeTrash?.rules ?? rulesInForce(state ?? ref, services.settings.get("mirrors", name)?.value);
    const refusal = adoptionRefusal(name, {
      contact,
      stored: records.get(ref),
      isRestricted: isRestricted(rules) || services.withdrawnPages.hiddenIn(name) !== undefined,
    });
    if (refusal !== undefined) throw refusal;
  }

  #recordAdoption(author: string, name: string, from: CollectionRef, contact: OwnerContact): Promise<void> {
    const note = contact === "distrusted" ? ", without asking it, because it is not trusted here" : "";
    return this.#record(author, "adopt-collection", name, this.#origin(from.owner, from.collection) + note);
  }

  /** The bytes stay where they are. Withdrawals come first, so that no file is there without them. */
  async #copy(from: string, to: string, state: MirrorState, record: CollectionRecord, signal: AbortSignal) {
    const { services, reopenings } = this.#parts;
    const { withdrawnPages, intake } = services;
    await applyContent(this.#parts, to, refOf(state), record, signal);
    await reopenings.clear(to, signal);
    for (const page of withdrawnPages.of(from)) await withdrawnPages.withdraw(to, page, page.author);
    for await (const page of filesOf(services, from, signal)) {
      for (const { hash } of page) {
        signal.throwIfAborted();
        await intake.addStored({ hash, from, to });
      }
    }
  }

  /** Under another name, the mirror is deleted in the same write. */
  async #own(name: string, state: MirrorState, { as, custody, edits }: Omit<Inheritance, "version">, author: string) {
    const { services, reopenings, follower, keeper, records } = this.#parts;
    const rules = this.#rulesAsOwner(name, state, as);
    // Displaced records stay unknown, so that their holders send them again, together with their files.
    const applied = keeper.appliedTo(name);
    const marks = applied === undefined ? [] : records.lineages.editsFor(as, applied.record);
    await this.#inheritTakedowns(name, state, as);
    await reopenings.clear(name, follower.lifetime);
    const deletion = as === name ? [] : await this.#deletionOf(name, state, author);
    await services.mirrorStates.save(
      name,
      as === name ? { ...refOf(state), transition: { type: "adopted" } } : null,
      ...edits,
      ...marks,
      editOf("collections", as, { name: as, ...rules, ...custody }, author),
      ...deletion,
      editOf("mirrors", name, null, author),
    );
  }

  #rulesAsOwner(name: string, state: MirrorState, as: string): CollectionRules {
    const { settings } = this.#parts.services;
    const rules = rulesInForce(state, settings.get("mirrors", name)?.value);
    const declared = (["operator", "file"] as const).flatMap(
      (owner) => settings.of(owner, "collections")?.get(as) ?? [],
    );
    if (declared.every((one) => areAsStrict(one, rules))) return rules;
    const reason = "a declared collection of this name would show more; remove it, or give it the same rules";
    throw new MirrorError("NOT_ADOPTABLE", { name, reason });
  }

  /** A group decides about its mirrors, but the holder can always hide more. */
  async #restrict(setting: MirrorSetting, author: string): Promise<void> {
    const { services, keeper, follower } = this.#parts;
    const { name } = setting;
    using _turn = await keeper.turn(name, follower.lifetime);
    if (!services.mirrorStates.all.has(name)) throw new MirrorError("MIRROR_UNKNOWN", { name });
    await updateState(services, name, { localRules: setting.rules && localRulesOf(setting) });
    await this.#record(author, "change-mirror", name, name);
  }

  #removable(name: string) {
    const { services, keeper } = this.#parts;
    const entry = services.settings.get("mirrors", name);
    // The files under the name of an entry without effect are not its own.
    const state = entry === undefined ? services.mirrorStates.all.get(name) : keeper.stateOf(entry.value);
    if (entry === undefined && !isMirror(state)) {
      throw new MirrorError("MIRROR_UNKNOWN", { name });
    }
    if (entry?.owner !== "group") checkUserEntry({ allowsUserEntries: true }, "mirrors", entry);
    if (state?.transition?.type === "taking-over") throw new MirrorError("TAKE_OVER_RUNNING", { name });
    return { entry, state };
  }

  #checkNew(setting: MirrorSetting): void {
    const { services, presentId, nodeId } = this.#parts;
    const { name, peer } = setting;
    const invalid = (path: string, problem: string) => new SettingsError("INVALID", { kind: "mirrors", path, problem });
    const found = entryProblem("mirrors", setting);
    if (found !== undefined) throw invalid(found.path, found.problem);
    if (name === "save") throw invalid("/name", "the page /save/ would hide the pages of this mirror: choose another");
    if (presentId(peer) === nodeId()) throw new PeerSettingsError("OWN_NODE_ID", { nodeId: peer });
    if (services.settings.get("mirrors", name) !== undefined) throw new MirrorError("MIRROR_EXISTS", { name });
    if (services.settings.entries("mirrors").filter(({ owner }) => owner !== "group").length >= MAX_MIRRORS)
      throw invalid("", `at most ${MAX_MIRRORS} are allowed`);
  }

  #checkKind({ name, indexOnly = false }: MirrorSetting): void {
    const state = this.#parts.services.mirrorStates.all.get(name);
    if (state?.rules === undefined || indexOnly === (state.isIndexOnly === true)) return;
    throw new SettingsError("INVALID", { kind: "mirrors", path: "/indexOnly", problem: KIND_IS_FIXED });
  }

  async #checkOffered({ peer, collection }: MirrorSetting, signal: AbortSignal): Promise<void> {
    const { presentId, peerName, isKnownPeer } = this.#parts;
    const owner = presentId(peer);
    if (!isKnownPeer(owner)) throw new PeerSettingsError("PEER_UNKNOWN", { nodeId: peer });
    const limit = anySignal([signal, AbortSignal.timeout(ASK_OWNER_MS)]);
    const offers = await offersOf(this.#parts, owner, limit).catch((error: unknown) => {
      if (error instanceof MirrorError && error.code === "MIRROR_PEER_UNREACHABLE") return undefined;
      throw error;
    });
    signal.throwIfAborted();
    if (offers?.some((offer) => follows({ peer, collection }, offer, presentId)) === false) {
      throw new MirrorError("NOT_OFFERED", { peer: peerName(owner), collection });
    }
  }

  /** The collection upkeep deletes the files, tags and description of a collection that is marked as deleted. */
  async #delete(name: string, state: MirrorState, author: string): Promise<void> {
    const { services, records, reopenings, follower } = this.#parts;
    for await (const page of services.history.keptFiles(name, "quarantine", follower.lifetime)) {
      for (const file of page) await services.history.discard(file, "quarantine");
    }
    await reopenings.clear(name, follower.lifetime);
    await services.mirrorStates.save(name, null, ...(await this.#deletionOf(name, state, author)));
    await records.remove(refOf(state));
  }

  async #deletionOf(name: string, state: MirrorState, author: string) {
    return [await lastRulesEdit(this.#parts.services.edits, name, state), editOf("collections", name, null, author)];
  }

  #adoptable(name: string): MirrorState {
    const { settings, mirrorStates } = this.#parts.services;
    const state = mirrorStates.all.get(name);
    if (state?.transition?.type === "adopted") throw new MirrorError("MIRROR_ADOPTED", { name });
    if (state?.isIndexOnly === true) throw new MirrorError("NOT_ADOPTABLE", { name, reason: "it has only an index" });
    if (state?.version !== undefined) return state;
    if (state === undefined && settings.get("mirrors", name) === undefined)
      throw new MirrorError("MIRROR_UNKNOWN", { name });
    throw new MirrorError("NOT_ADOPTABLE", { name, reason: "no record of its owner has arrived" });
  }

  /** Asks until the time is up, because a single failed request does not show that the owner is lost. */
  async #askOwner(state: CollectionRef, signal: AbortSignal): Promise<OwnerContact> {
    const { client, calls, presentId } = this.#parts;
    using timeout = timeoutWithoutPauses(ASK_OWNER_MS);
    const limit = anySignal([signal, timeout.signal]);
    while (!limit.aborted) {
      // After an outage, the circuit breaker would fail the request for minutes without sending it.
      calls.resetBackoff(presentId(state.owner));
      const contact = await client
        .pull(presentId(state.owner), refOf(state), { signal: limit })
        .then((result): OwnerContact => (result.state === "not-offered" ? "not-offered" : "responds"), contactAfter);
      if (contact !== "silent") return contact;
      await background.pause(ASK_AGAIN_MS, { signal: limit }).catch(() => undefined);
    }
    signal.throwIfAborted();
    return "silent";
  }

  /** This archive may have missed the owner's last restrictions, and gets no record after the adoption. */
  async #askHolders(ref: CollectionRef, signal: AbortSignal): Promise<void> {
    const { client, calls, records, presentId, nodeId } = this.#parts;
    using timeout = timeoutWithoutPauses(ASK_HOLDERS_MS);
    const limit = anySignal([signal, timeout.signal]);
    const holders = records.get(ref)?.record.mirrors.map(({ node_id }) => presentId(node_id)) ?? [];
    const ask = (holder: string) => {
      calls.resetBackoff(holder);
      return client.pull(holder, ref, { signal: limit });
    };
    await Promise.allSettled(holders.filter((id) => id !== nodeId()).map(ask));
    signal.throwIfAborted();
  }

  /** Whoever had the owner's key may have withdrawn files, or asked for erasures. The new owner decides about them. */
  async #inheritTakedowns(name: string, state: MirrorState, as: string): Promise<void> {
    const { services, follower, records } = this.#parts;
    const feed = await records.feed(refOf(state), follower.lifetime);
    for await (const page of services.history.keptFiles(name, "quarantine", follower.lifetime))
      for (const file of page) await services.history.releaseQuarantined(file, as, feed.isErased(file.hash));
    await inheritErasures(services, as, feed, new Date(state.version ?? 0).toISOString());
  }

  #origin(owner: string, collection: string): string {
    return `${collection} of ${this.#parts.peerName(owner)} (${owner})`;
  }

  #record(author: string, action: ChangeAction, collection: string, subject: string): Promise<void> {
    return this.#parts.changes.record(author, { action, collection, subject });
  }
}
