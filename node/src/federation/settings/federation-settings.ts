/**
 * The peers and policies in effect. Declares those of the trust and federation documents to the settings model, and
 * provides the entries of all owners, with the blocks of administrators, to the other parts of the federation.
 */
import type { ArchiveServices } from "../../archive/archive.ts";
import type { Entry } from "../../archive/settings/settings.ts";
import type { FederationDocument, TrustDocument } from "../../contract/documents/documents.ts";
import type { PresentNodeId } from "../../contract/identity/present-id.ts";
import type { GroupSetting } from "../../contract/settings/groups.ts";
import type { OtherArchiveSetting } from "../../contract/settings/other-archives.ts";
import type { PeerSetting } from "../../contract/settings/peers.ts";
import type { PolicySetting } from "../../contract/settings/policies.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { Documents } from "../gossip/members.ts";
import { firstFederationDocument, firstTrustDocument } from "../identity/first-documents.ts";
import type { DocumentHolder } from "../identity/sequenced-document.ts";
import type { Successions } from "../peers/successions.ts";
import type { Trust } from "../peers/trust.ts";
import { peersIn, policiesIn } from "./document-entries.ts";
import { byPrecedence, effectiveDocuments, type FederationEntries } from "./effective-documents.ts";
import { migrateDocuments } from "./migrate-documents.ts";

export interface FederationSettingsParts {
  readonly services: Pick<ArchiveServices, "settings" | "peerMarks">;
  readonly documents: {
    readonly trust: DocumentHolder<TrustDocument>;
    readonly federation: DocumentHolder<FederationDocument>;
  };
  /** Whether the documents come from outside the data folder, as from the operator. */
  readonly isManaged: boolean;
  /** The node id of this archive, then its former ones. */
  readonly ownIds: () => readonly string[];
  readonly logger: Pick<Logger, "warn">;
}

type GroupMembers = Pick<FederationEntries, "members" | "formerMembers">;

/** Apply while there is no document. They admit nobody. */
const DEFAULTS = { trust: firstTrustDocument("", new Date(0)), federation: firstFederationDocument("", new Date(0)) };

export class FederationSettings implements Component {
  readonly name = "peers and policies";
  readonly #parts: FederationSettingsParts;
  readonly #listeners: (() => void)[] = [];
  #current: Documents = { trust: undefined, federation: undefined };
  #moves: Pick<Successions, "current"> = { current: (nodeId) => nodeId };
  #blocked: readonly string[] = [];
  #ofGroups: GroupMembers = { members: [] };
  #vouched: readonly string[] = [];

  constructor(parts: FederationSettingsParts) {
    this.#parts = parts;
  }

  /** The same objects until something changes. Before the start there are none, so nobody is admitted. */
  readonly current = (): Documents => this.#current;

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** From now on, a block of any id of a peer also blocks the entries under its other ids. */
  followMoves(moves: Pick<Successions, "current" | "onChange">): void {
    this.#moves = moves;
    moves.onChange(() => {
      if (this.#blocked.length > 0 && this.#blockedIds().join() !== this.#blocked.join()) this.#update();
    });
  }

  /** From now on, policies match a member of a group for as long as its certificate makes it a trusted peer. */
  followCertificates(trust: Pick<Trust, "isVouched" | "onVouchersChange">): void {
    const follow = (): void => {
      const members = this.#current.trust?.require === "KeyOrCA" ? this.#ofGroups.members : [];
      const vouched = members.flatMap(({ nodeID }) => (trust.isVouched(nodeID) ? nodeID : []));
      if (vouched.join() === this.#vouched.join()) return;
      this.#vouched = vouched;
      this.#update();
    };
    trust.onVouchersChange(follow);
    this.onChange(follow);
  }

  /** The id that a peer has now, after any changes of its key. */
  currentId(nodeId: string): PresentNodeId {
    return this.#moves.current(nodeId);
  }

  /** False if the author of the trust document has forbidden them. Existing ones then have no effect. */
  get allowsUserEntries(): boolean {
    return this.#parts.documents.trust.current?.userEntries !== "Forbidden";
  }

  get groups(): readonly Entry<GroupSetting>[] {
    return this.#allowed(this.#parts.services.settings.entries("groups"));
  }

  /** Replaces the members of all groups, and the entries that they yield. */
  declareMembers({ peers, ...members }: GroupMembers & Pick<FederationEntries, "peers">): void {
    this.#ofGroups = members;
    const before = this.#current;
    this.#parts.services.settings.declare("group", { peers });
    if (this.#current === before) this.#update();
  }

  /** Archives that speak Memento or CDX. */
  get otherArchives(): readonly Entry<OtherArchiveSetting>[] {
    return this.#allowed(this.#parts.services.settings.entries("otherArchives"));
  }

  /** Without the entries of this archive itself. That of a group applies unless the peer has another, under any id. */
  get peers(): readonly Entry<PeerSetting>[] {
    const { services, ownIds } = this.#parts;
    const own = ownIds();
    const written = this.#allowed(services.settings.entries("peers")).filter(
      ({ key, owner }) => owner !== "group" && !own.includes(key),
    );
    const taken = new Set(written.map(({ key }) => this.currentId(key)));
    const ofGroups = [...(services.settings.of("group", "peers") ?? [])].filter(([key]) => !taken.has(key));
    return [...written, ...ofGroups.map(([key, value]) => ({ key, value, owner: "group" as const }))];
  }

  /** In the order of precedence, including suspended ones. */
  get policies(): readonly Entry<PolicySetting>[] {
    return byPrecedence(this.#allowed(this.#parts.services.settings.entries("policies")).map(restoringOnlyForOperator));
  }

  /** The region of this archive, and who has set it. */
  get region(): Entry<string | undefined> {
    const { documents, services, ownIds } = this.#parts;
    const ids = ownIds();
    const [key = ""] = ids;
    const declared = documents.federation.current?.region;
    if (declared !== undefined) return { key, value: declared, owner: "operator" };
    const [entry] = this.#allowed(ids.flatMap((id) => services.settings.get("peers", id) ?? []));
    return { key, value: entry?.value.region, owner: entry?.owner ?? "user" };
  }

  /** The name that this archive announces, and who has set it. */
  get ownName(): Entry<string | undefined> {
    const { documents, services, ownIds } = this.#parts;
    const ids = ownIds();
    const [key = ""] = ids;
    const declared = documents.federation.current?.displayName;
    if (declared !== undefined) return { key, value: declared, owner: "operator" };
    const entry = ids.flatMap((id) => services.settings.get("peers", id) ?? []).find(({ value }) => value.name);
    if (entry !== undefined) return { key, value: entry.value.name, owner: entry.owner };
    return { key, value: ids.flatMap((id) => services.peerMarks.nameOf(id) ?? [])[0], owner: "user" };
  }

  /** The name on the pages of this archive. */
  get publicName(): string | undefined {
    return this.#parts.services.settings.get("appearance", "name")?.value.name;
  }

  /** Incremented when administrators change a name. */
  get namesVersion(): number {
    return this.#parts.services.peerMarks.namesVersion;
  }

  /** The name that administrators gave the peer, else the one in its entry. */
  nameOf(nodeId: string): string | undefined {
    const { settings, peerMarks } = this.#parts.services;
    return peerMarks.nameOf(nodeId) ?? settings.get("peers", nodeId)?.value.name;
  }

  /** Call this after the archive has started. */
  async start(): Promise<void> {
    const { services, documents, isManaged, logger } = this.#parts;
    if (!isManaged) {
      await migrateDocuments(documents, services).catch((error: unknown) =>
        logger.warn({ err: error }, "could not move peers and policies to the journal; they are read-only for now"),
      );
    }
    this.#declare();
    documents.trust.onChange(() => this.#declare());
    documents.federation.onChange(() => this.#declare());
    const update = () => this.#update();
    services.settings.onChange("peers", update);
    services.settings.onChange("policies", update);
    services.peerMarks.onBlockChange(update);
  }

  async stop(): Promise<void> {}

  #allowed<V>(entries: readonly Entry<V>[]): readonly Entry<V>[] {
    return this.allowsUserEntries ? entries : entries.filter(({ owner }) => owner !== "user");
  }

  #blockedIds(): readonly string[] {
    const { peers } = this;
    const { blocked } = this.#parts.services.peerMarks;
    const declared = peers.flatMap(({ key, value }) => (value.blocked === true ? key : []));
    const current = new Set([...blocked, ...declared].map((nodeId) => this.currentId(nodeId)));
    return [...blocked, ...peers.flatMap(({ key }) => (current.has(this.currentId(key)) ? key : []))];
  }

  #declare(): void {
    const { services, documents } = this.#parts;
    const [trust, federation] = [documents.trust.current, documents.federation.current];
    const before = this.#current;
    services.settings.declare("operator", { peers: peersIn({ trust, federation }), policies: policiesIn(federation) });
    // Other members of a document may have changed.
    if (this.#current === before) this.#update();
  }

  #update(): void {
    const { documents } = this.#parts;
    this.#blocked = this.#blockedIds();
    const base = {
      trust: documents.trust.current ?? DEFAULTS.trust,
      federation: documents.federation.current ?? DEFAULTS.federation,
    };
    this.#current = effectiveDocuments(base, {
      peers: this.peers.map(({ value }) => value),
      policies: this.policies.map(({ value }) => value),
      blocked: this.#blocked,
      ...this.#ofGroups,
      vouched: this.#vouched,
      presentId: (nodeId) => this.currentId(nodeId),
      region: this.region.value,
    });
    for (const listener of this.#listeners) listener();
  }
}

/** The configuration file keeps unknown members, and a document that was written by hand moves into the journal. */
function restoringOnlyForOperator(entry: Entry<PolicySetting>): Entry<PolicySetting> {
  const { restores, ...value } = entry.value;
  return restores === undefined || entry.owner === "operator" ? entry : { ...entry, value };
}
