/** Keeps the definition of each participation up to date, and records what this archive approves. */
import type { NewEdit } from "../../../../archive/edits/edits.ts";
import { type FollowedEntries, followEntries } from "../../../../archive/settings/follow-entries.ts";
import type { Entry, SettingsView } from "../../../../archive/settings/settings.ts";
import { isCrawlObject } from "../../../../contract/reports/crawls-report.ts";
import type { Participation } from "../../../../contract/settings/participations.ts";
import type { Pulled } from "../../../../federation/documents/document-follower.ts";
import { DocumentWatch } from "../../../../federation/documents/document-watch.ts";
import { cursorOf, type PeerWatches } from "../../../../federation/documents/peer-watches.ts";
import { Semaphore } from "../../../../platform/limits/semaphore.ts";
import {
  type CampaignNotice,
  type CampaignRef,
  descendsFrom,
  type SignedDefinition,
} from "../../../../protocol/campaign.ts";
import { CAMPAIGN_DEFINITIONS } from "../../../../protocol/campaign-messages.ts";
import { admissionTag } from "../../../../protocol/collection-record.ts";
import { CampaignError } from "../errors.ts";
import { approvalOf, carriedApproval, digestOf, hasNewSteps, isApprovedInAdvance, pendingChanges } from "./approval.ts";
import type { CampaignPeers } from "./campaign-peers.ts";
import type { DefinitionCalls } from "./definition-calls.ts";
import { type DefinitionStore, isOwn, keyOf, type LocalState } from "./definition-store.ts";

export interface FollowerParts {
  readonly settings: SettingsView;
  readonly store: DefinitionStore;
  readonly calls: DefinitionCalls;
  readonly watches: PeerWatches;
  readonly peers: CampaignPeers;
  /** This archive's present and former node ids. */
  readonly ownIds: () => readonly string[];
  readonly failed: (error: unknown) => void;
}

export const refOf = ({ peer, campaign }: Pick<Participation, "peer" | "campaign">): CampaignRef => ({
  owner: peer,
  campaign,
});

export class Follower {
  readonly #parts: FollowerParts;
  readonly #locks = new Semaphore();
  /** By local name. */
  readonly #watches = new Map<string, DocumentWatch>();
  readonly #lifetime = new AbortController();
  #tasks: FollowedEntries | undefined;
  #cleaning: Promise<void> = Promise.resolve();

  constructor(parts: FollowerParts) {
    this.#parts = parts;
  }

  start(): void {
    const { settings, failed } = this.#parts;
    this.#tasks = followEntries(settings, "participations", (entry, signal) =>
      this.#follow(entry, signal).catch((error: unknown) => (signal.aborted ? undefined : failed(error))),
    );
    settings.onChange("participations", () => this.#clean());
    this.#clean();
  }

  async stop(): Promise<void> {
    this.#lifetime.abort();
    await Promise.all([this.#tasks?.stop(), this.#cleaning]);
  }

  /** Why there is no definition. */
  problemOf(name: string): string {
    const contact = this.#watches.get(name)?.owner;
    if (contact?.state === "unreachable") return `its owner does not respond: ${contact.reason}`;
    if (contact?.state === "unsupported") return "its owner runs a release that is too old";
    return contact?.state === "not-offered" ? "its owner has not invited this archive" : "it has not arrived yet";
  }

  /** Stores an offer as approved, with the entry of the user who accepts it. */
  async accept(ref: CampaignRef, signed: SignedDefinition, entry: () => NewEdit, signal: AbortSignal): Promise<void> {
    const { store, calls, peers } = this.#parts;
    using _locked = await this.#locks.acquire(keyOf(ref), signal);
    await calls.fetchBlocks(peers.current(ref.owner), signed.definition, { store, ref }, signal);
    await store.save(ref, { signed, local: approvalOf(signed.definition) }, signal, [entry()]);
  }

  /** @throws {CampaignError} `CAMPAIGN_CHANGED` */
  async approve(ref: CampaignRef, digest: string | undefined): Promise<void> {
    const { signal } = this.#lifetime;
    using _locked = await this.#locks.acquire(keyOf(ref), signal);
    const stored = this.#parts.store.get(ref);
    if (stored === undefined) return;
    if (digest !== undefined && digest !== digestOf(stored.definition))
      throw new CampaignError("CAMPAIGN_CHANGED", { name: ref.campaign });
    if (stored.local.approved === stored.definition.version) return;
    await this.#parts.store.save(
      ref,
      { ...stored, local: { ...stored.local, ...approvalOf(stored.definition) } },
      signal,
    );
  }

  async #follow(entry: Entry<Participation>, signal: AbortSignal): Promise<void> {
    const { peers, store, watches, failed } = this.#parts;
    const ref = refOf(entry.value);
    const stored = store.get(ref);
    if (stored && isApprovedInAdvance(entry.value, stored))
      await this.approve(ref, digestOf(stored.definition)).catch(failed);
    const watch = new DocumentWatch({
      watches,
      pull: (peer, until) => this.#pull(entry, peer, until),
      owner: () => peers.current(ref.owner),
      candidates: () =>
        (store.get(ref)?.definition.invited ?? [])
          .map(({ node_id }) => peers.current(node_id))
          .filter((id) => id !== peers.nodeId() && !peers.isBlocked(id)),
    });
    this.#watches.set(entry.key, watch);
    await watch.run(signal);
    this.#watches.delete(entry.key);
  }

  async #pull(entry: Entry<Participation>, peer: string, signal: AbortSignal): Promise<Pulled> {
    const { calls, peers, store } = this.#parts;
    const ref = refOf(entry.value);
    const owner = peers.current(ref.owner);
    const isTrusted = () => peers.isTrusted(owner) || peers.mayBeTrusted(owner);
    if (!isTrusted()) return { state: "not-offered", isOutdated: isTrusted };
    const held = store.get(ref)?.definition;
    const query = { owner, campaign: ref.campaign, ...(held && { after: held.version, id: held.id }) };
    const response = await calls.definition(peer, query, signal);
    if (held === undefined && peers.isPlain(owner)) return { state: "unsupported" };
    if (response === undefined) return { state: "not-offered" };
    if (response.notice !== undefined) return this.#revoke(ref, response.notice, signal);
    const isTaken = response.signed === undefined || (await this.#take(entry, peer, response.signed, signal));
    // An owner that is behind catches up when it is asked, so it is asked again soon.
    if (!isTaken && peer === owner) throw new CampaignError("CAMPAIGN_UNAVAILABLE", { reason: "its owner is behind" });
    const cursor = cursorOf(response, CAMPAIGN_DEFINITIONS.waitPath);
    return { state: "current", local: ref.campaign, cursor, isOutdated: () => !isTrusted() };
  }

  /** @returns false if the definition is older than the stored one, or was signed without knowing it */
  async #take(
    entry: Entry<Participation>,
    peer: string,
    signed: SignedDefinition,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { store, calls, peers } = this.#parts;
    const ref = refOf(entry.value);
    using _locked = await this.#locks.acquire(keyOf(ref), signal);
    const { definition } = signed;
    const before = store.get(ref);
    if (definition.version === before?.definition.version) return true;
    const known = before?.local.revokedBy?.notice.version ?? before?.definition.version ?? 0;
    if (definition.version <= known || (before && !descendsFrom(definition, before.definition.version))) return false;
    if (!definition.invited.some(({ node_id }) => peers.current(node_id) === peers.nodeId())) return false;
    await calls.fetchBlocks(peer, definition, { store, ref }, signal);
    await store.save(ref, { signed, local: await this.#approval(entry, signed, signal) }, signal);
    const saved = store.get(ref);
    const pending = saved && pendingChanges(saved);
    // The terms became wider, and narrower again.
    if (pending?.sites === 0 && pending.terms.length === 0)
      await store.save(ref, { signed, local: approvalOf(definition) }, signal);
    return true;
  }

  async #approval({ value, owner }: Entry<Participation>, { definition }: SignedDefinition, signal: AbortSignal) {
    const { store } = this.#parts;
    const ref = refOf(value);
    const before = store.get(ref);
    if (isApprovedInAdvance(value, { definition, local: before?.local ?? {} })) return approvalOf(definition);
    // The author of a Crawl need not be an administrator.
    const mayApprove = owner !== "user" && !(isCrawlObject(value.name) && hasNewSteps(definition));
    // Whoever writes the entry accepts the campaign as it is. A user has seen one definition, and approved only that.
    if (mayApprove && !store.wasStored(ref)) return approvalOf(definition);
    return before ? carriedApproval(before, definition, (hash) => store.block(ref, hash, signal)) : {};
  }

  async #revoke(ref: CampaignRef, revokedBy: CampaignNotice, signal: AbortSignal): Promise<Pulled> {
    const { store, ownIds } = this.#parts;
    using _locked = await this.#locks.acquire(keyOf(ref), signal);
    const stored = store.get(ref);
    const { notice } = revokedBy;
    const isAdmitted = ownIds().some((id) => notice.admitted.includes(admissionTag(notice, id)));
    if (stored === undefined || isAdmitted || notice.version <= stored.definition.version)
      return { state: "not-offered" };
    const local: LocalState = { ...stored.local, revokedBy };
    if (notice.version > (stored.local.revokedBy?.notice.version ?? 0))
      await store.save(ref, { ...stored, local }, signal);
    return { state: "revoked" };
  }

  /** Deletes the campaigns that this archive has left. An entry that was never valid since the start may be one of them. */
  #clean(): void {
    const { settings, store, failed } = this.#parts;
    const isLeft = (ref: CampaignRef) =>
      !isOwn(ref) &&
      !settings.list("participations").some((one) => keyOf(refOf(one)) === keyOf(ref)) &&
      !settings.problems().some(({ kind, key }) => kind === "participations" && !settings.get(kind, key));
    const clean = async () => {
      for (const { ref } of store.all()) {
        if (this.#lifetime.signal.aborted || !isLeft(ref)) continue;
        using _locked = await this.#locks.acquire(keyOf(ref));
        if (isLeft(ref)) await store.remove(ref);
      }
    };
    this.#cleaning = this.#cleaning.then(clean).catch(failed);
  }
}
