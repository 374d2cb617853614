/** Reads the rosters from the settings and the journal, and writes lists together with the records that they change. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { CachedEdits, NewEdit } from "../../../archive/edits/edits.ts";
import { GROUP_MEMBER } from "../../../archive/settings/peer-marks.ts";
import type { PresentId, PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { GroupSetting } from "../../../contract/settings/groups.ts";
import { type Permit, Semaphore } from "../../../platform/limits/semaphore.ts";
import { isListed, type SignedGroupList } from "../../../protocol/group-list.ts";
import type { Peering } from "../../create-peering.ts";
import type { FederationSettings } from "../../settings/federation-settings.ts";
import { GroupError } from "../errors.ts";
import type { GroupLists } from "../interfaces.ts";
import { type MemberRecord, recordEdits, recordRemovals, recordsOf } from "./member-records.ts";
import { type Roster, rosterOf } from "./roster.ts";

interface RostersParts {
  readonly services: Pick<ArchiveServices, "edits" | "settings">;
  readonly peers: Pick<Peering, "successions" | "trust">;
  readonly peerSettings: Pick<FederationSettings, "groups" | "peers">;
  readonly lists: GroupLists;
  readonly nodeId: () => PresentNodeId;
}

export interface RosterChange {
  readonly author?: string;
  /** Gives the new records by node id. It gets those of the list's group, also if the archive held another group. */
  readonly records?: (recordOf: Roster["recordOf"]) => Iterable<readonly [string, MemberRecord]>;
  readonly edits?: readonly NewEdit[];
}

export class Rosters {
  readonly #parts: RostersParts;
  readonly #records: CachedEdits;
  readonly #lock = new Semaphore();

  constructor(parts: RostersParts) {
    this.#parts = parts;
    this.#records = parts.services.edits.cached(GROUP_MEMBER);
  }

  /** Also for the former ids of this archive. */
  readonly presentId: PresentId = (nodeId) => this.#parts.peers.successions.current(nodeId);

  readonly isBlocked = (nodeId: string): boolean => {
    const admission = this.#parts.peers.trust.admits(this.presentId(nodeId));
    return admission.kind === "refused" && admission.reason === "revoked";
  };

  /** The peers that an entry of their own trusts. That approves them in every group. */
  partners(): ReadonlySet<string> {
    const trusted = this.#parts.peerSettings.peers.filter(
      ({ owner, value }) => owner !== "group" && value.trust?.length !== 0,
    );
    return new Set(trusted.map(({ key }) => this.presentId(key)));
  }

  onChange(listener: () => void): void {
    const { services, peers, lists } = this.#parts;
    services.settings.onChange("groups", listener);
    // Also called when the peers, the blocks or this archive's keys have changed.
    peers.successions.onChange(listener);
    lists.onChange(listener);
    this.#records.onChange(listener);
  }

  all(): readonly Roster[] {
    return this.#parts.peerSettings.groups.map(({ value }) => this.of(value));
  }

  get(group: string): Roster | undefined {
    const entry = this.#parts.peerSettings.groups.find(({ key }) => key === group);
    return entry && this.of(entry.value);
  }

  /** @throws {GroupError} */
  named(group: string): Roster {
    const roster = this.get(group);
    if (roster !== undefined) return roster;
    if (this.#parts.services.settings.get("groups", group) !== undefined) throw new GroupError("FORBIDDEN", {});
    throw new GroupError("UNKNOWN", { group });
  }

  /** Also for an entry that is not stored yet. */
  of(setting: GroupSetting): Roster {
    const { presentId } = this;
    const held = this.#parts.lists.get(setting.name);
    const records = held === undefined ? new Map() : recordsOf(this.#records, held.signed.list.id, presentId);
    return rosterOf(setting, held, records, { nodeId: this.#parts.nodeId(), presentId });
  }

  /** Take it before reading what a change depends on. The methods below need it. */
  lock(): Promise<Permit> {
    return this.#lock.acquire();
  }

  /** Members that the new list lacks stay until their removal is confirmed. */
  async store(before: Roster, signed: SignedGroupList, { author = "", records, edits = [] }: RosterChange = {}) {
    const { list } = signed;
    const stored = recordsOf(this.#records, list.id, this.presentId);
    const recordOf = (nodeId: string) => stored.get(nodeId)?.record ?? {};
    const isSameGroup = before.list?.id === list.id;
    const dropped = (isSameGroup ? before.members : [])
      .filter(({ nodeId, isRemoved }) => !isRemoved && !isListed(list, nodeId, this.presentId))
      .map(({ nodeId, addresses }): [string, MemberRecord] => [
        nodeId,
        { ...recordOf(nodeId), dropped: [...addresses] },
      ]);
    const changed = new Map<string, MemberRecord>([...dropped, ...(records?.(recordOf) ?? [])]);
    const obsolete = before.list && !isSameGroup ? recordRemovals(this.#records, before.list.id, author) : [];
    const all = [...obsolete, ...recordEdits(list.id, stored, changed, author), ...edits];
    await this.#parts.lists.save(before.setting.name, { signed }, ...all);
  }

  async note({ list, records }: Roster, changed: Iterable<readonly [string, MemberRecord]>, author: string) {
    const edits = list === undefined ? [] : recordEdits(list.id, records, changed, author);
    if (edits.length > 0) await this.#parts.services.edits.write(...edits);
  }

  /** Removes the list and the records. */
  async forget(group: string, author: string, ...edits: readonly NewEdit[]): Promise<void> {
    const { lists } = this.#parts;
    const id = lists.get(group)?.signed.list.id;
    // An entry of another name may have joined the same group since.
    const isInUse = this.all().some(({ setting, list }) => setting.name !== group && list?.id === id);
    await lists.remove(
      group,
      ...(id === undefined || isInUse ? [] : recordRemovals(this.#records, id, author)),
      ...edits,
    );
  }
}
