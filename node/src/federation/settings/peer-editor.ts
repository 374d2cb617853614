/**
 * Lists and changes peers for commands and pages. All changes throw `PeerSettingsError`, `SettingsError` and
 * `StorageError`. A peer that has changed its key is listed under the id of its entry, and can be named by any of its ids.
 */
import Value from "typebox/value";
import type { ArchiveServices } from "../../archive/archive.ts";
import type { Entry } from "../../archive/settings/settings.ts";
import { PeerNameSchema } from "../../contract/documents/documents.ts";
import { typedAddress } from "../../contract/identity/federation-url.ts";
import { ANNOUNCED_NAME_CHARS, cleanName } from "../../contract/identity/peer-name.ts";
import type { PresentNodeId } from "../../contract/identity/present-id.ts";
import type { PeerSetting } from "../../contract/settings/peers.ts";
import { withIndexRole } from "../../model/peers/peer-roles.ts";
import type { PeerNames } from "../names/peer-names.ts";
import { checkUserEntry } from "./entry-owner.ts";
import { PeerSettingsError } from "./errors.ts";
import type { FederationSettings } from "./federation-settings.ts";
import { type PeerRow, peerRows, type SeenPeer } from "./peer-rows.ts";

export interface PeerEditorParts {
  readonly services: Pick<ArchiveServices, "settings" | "peerMarks">;
  readonly federation: FederationSettings;
  readonly nodeId: () => PresentNodeId;
  readonly names: Pick<PeerNames, "of" | "own" | "announced" | "inText">;
  readonly seen: () => readonly SeenPeer[];
  /** Deletes what the node has learned about a removed peer, including on disk. */
  readonly forget: (nodeId: string) => Promise<void>;
}

/** As typed. An absent field stays as it is, and an empty one is reset. */
export interface PeerFields {
  readonly name?: string | undefined;
  /** Separated by white space. */
  readonly address?: string | undefined;
  readonly region?: string | undefined;
  readonly weight?: string | undefined;
  /** `true` or `false`. */
  readonly suspend?: string | undefined;
  /** `true` or `false`: whether it has the role `index`. Its other roles stay. */
  readonly index?: string | undefined;
}

const MAX_ENDPOINTS = 8;

export class PeerEditor {
  readonly #parts: PeerEditorParts;

  constructor(parts: PeerEditorParts) {
    this.#parts = parts;
  }

  list(): readonly PeerRow[] {
    const { federation, seen, names } = this.#parts;
    const withEntry = new Map(federation.peers.map(({ key }) => [federation.currentId(key), key]));
    // The list of a group names a peer by its present id, while its entry keeps the id that was added.
    const known = seen().flatMap((peer) => [peer, { ...peer, nodeId: withEntry.get(peer.nodeId) ?? peer.nodeId }]);
    const rows = peerRows(federation.current(), known).filter(
      ({ node_id: id }) => this.entryOf(id) !== undefined || !withEntry.has(federation.currentId(id)),
    );
    // A peer that has changed its key may have an entry under each id. That of the present one is shown.
    const byPeer = Map.groupBy(rows, ({ node_id: id }) => federation.currentId(id));
    const once = [...byPeer].flatMap(([id, all]) => all.find(({ node_id }) => node_id === id) ?? all.slice(0, 1));
    return once.map((row) => {
      const name = federation.nameOf(row.node_id);
      return { ...row, ...(name === undefined ? {} : { name }), display_name: names.of(row.node_id) };
    });
  }

  /** `undefined` for a peer that was only discovered or blocked. */
  entryOf(nodeId: string): Entry<PeerSetting> | undefined {
    const { services, federation } = this.#parts;
    const entry = services.settings.get("peers", nodeId);
    const isVoid = entry?.owner === "user" && !federation.allowsUserEntries;
    return isVoid || entry?.owner === "group" ? federation.peers.find(({ key }) => key === nodeId) : entry;
  }

  /** Trusts a peer and connects to it, at `endpoint` before its other addresses. */
  async add(anyId: string, endpoint: string, author: string, fields: PeerFields = {}): Promise<void> {
    const listed = this.#listedId(anyId);
    const nodeId = this.entryOf(listed)?.owner === "user" ? listed : anyId;
    this.#checkOther(nodeId);
    const before = this.#trustable(nodeId);
    if (this.#blocksOf(nodeId).length > 0)
      throw new PeerSettingsError("PEER_BLOCKED", { nodeId, name: this.#parts.names.of(nodeId) });
    const name = nameOf(fields);
    await this.#parts.services.settings.save("peers", withFields(trusted(before, [endpoint]), fields), author);
    if (name !== undefined) await this.#parts.services.peerMarks.setName(nodeId, name, author);
  }

  /** Trusts a discovered or blocked peer. Its learned addresses become configured ones. */
  async approve(anyId: string, author: string): Promise<void> {
    const nodeId = this.#listedId(anyId);
    const { services, seen } = this.#parts;
    this.#checkOther(nodeId);
    this.#checkKnown(nodeId);
    const entry = this.entryOf(nodeId);
    const isTrustedByOwner = entry !== undefined && entry.owner !== "user" && entry.value.trust?.length !== 0;
    if (!isTrustedByOwner) {
      const before = this.#trustable(nodeId);
      const learned = seen().find((peer) => peer.nodeId === nodeId)?.endpoints ?? [];
      const after = trusted(before, before.endpoints?.length ? [] : learned);
      if (after.endpoints.length === 0)
        throw new PeerSettingsError("ENDPOINT_UNKNOWN", { nodeId, name: this.#parts.names.of(nodeId) });
      await services.settings.save("peers", after, author);
    }
    await this.#unblock(nodeId, author);
  }

  /** Works whoever owns the peer's entry, and for peers without one. */
  async block(nodeId: string, author: string): Promise<void> {
    this.check("block", nodeId);
    await this.#parts.services.peerMarks.setBlocked(nodeId, true, author);
  }

  /** Afterwards the peer is trusted only if its entry says so. */
  async unblock(anyId: string, author: string): Promise<void> {
    const nodeId = this.#listedId(anyId);
    this.#checkKnown(nodeId);
    await this.#unblock(nodeId, author);
  }

  /** Any peer can be named, and so can this archive. The other fields need an entry that users own, or the id of this archive. */
  async change(anyId: string, fields: PeerFields, author: string): Promise<void> {
    const nodeId = this.#listedId(anyId);
    const { services, federation } = this.#parts;
    const isOwn = nodeId === this.#parts.nodeId();
    const { name: _name, region, ...connection } = fields;
    const hasConnection = Object.values(connection).some((value) => value !== undefined);
    if (hasConnection) this.#checkOther(nodeId);
    if (!isOwn) this.#checkKnown(nodeId);
    const name = isOwn ? this.#ownNameOf(fields) : nameOf(fields);
    if (hasConnection || region !== undefined) {
      if (isOwn) checkUserEntry(federation, "peers", federation.region);
      // Changing a discovered peer must not approve it.
      const unapproved = isOwn || this.entryOf(nodeId) !== undefined ? {} : { trust: [] };
      await services.settings.save("peers", withFields({ ...this.#editable(nodeId), ...unapproved }, fields), author);
    }
    if (name !== undefined) await services.peerMarks.setName(nodeId, name, author);
  }

  /** Forgets the peer and its name. Its block stays. */
  async remove(anyId: string, author: string): Promise<void> {
    const nodeId = this.#listedId(anyId);
    const { services, federation, forget } = this.#parts;
    this.check("remove", nodeId);
    const entry = services.settings.get("peers", nodeId);
    if (entry !== undefined) await services.settings.remove("peers", nodeId, author);
    // The list does not show its entries under former ids.
    for (const { key, owner } of federation.peers) {
      if (owner === "user" && federation.currentId(key) === nodeId)
        await services.settings.remove("peers", key, author);
    }
    await services.peerMarks.setName(nodeId, "", author);
    await forget(nodeId);
  }

  /** Throws what the change would throw, without making it. */
  check(change: "block" | "remove", anyId: string): void {
    if (change === "block") this.#checkOther(anyId);
    else {
      const nodeId = this.#listedId(anyId);
      this.#checkKnown(nodeId);
      const entry = this.#parts.services.settings.get("peers", nodeId);
      if (entry !== undefined && entry.owner !== "user") checkUserEntry(this.#parts.federation, "peers", entry);
    }
  }

  /** Peers must see the name as it was typed. */
  #ownNameOf(fields: PeerFields): string | undefined {
    const name = fields.name?.trim().normalize("NFC");
    if (name === undefined) return undefined;
    checkUserEntry({ allowsUserEntries: true }, "peers", this.#parts.federation.ownName);
    if (name === "" || cleanName(name) === name) return name;
    throw badField("name", `one line of at most ${ANNOUNCED_NAME_CHARS} visible characters`);
  }

  async #unblock(nodeId: string, author: string): Promise<void> {
    const { services, federation } = this.#parts;
    const current = federation.currentId(nodeId);
    for (const entry of federation.peers) {
      if (entry.value.blocked === true && federation.currentId(entry.key) === current)
        checkUserEntry(federation, "peers", entry);
    }
    for (const id of this.#blocksOf(nodeId)) await services.peerMarks.setBlocked(id, false, author);
  }

  /** The ids under which administrators have blocked the peer. */
  #blocksOf(nodeId: string): readonly string[] {
    const { services, federation } = this.#parts;
    const current = federation.currentId(nodeId);
    return services.peerMarks.blocked.filter((id) => federation.currentId(id) === current);
  }

  /** The id of the peer's entry, if it has one. */
  #listedId(nodeId: string): string {
    const { federation } = this.#parts;
    if (this.entryOf(nodeId) !== undefined) return nodeId;
    const current = federation.currentId(nodeId);
    return federation.peers.find(({ key }) => federation.currentId(key) === current)?.key ?? nodeId;
  }

  /** The entry that users own, or a new one. */
  #editable(nodeID: string): PeerSetting {
    const entry = this.entryOf(nodeID);
    checkUserEntry(this.#parts.federation, "peers", entry);
    return entry?.value ?? { nodeID };
  }

  /** Users can trust a member of a group as they trust any other archive. Their entry then replaces that of the group. */
  #trustable(nodeID: string): PeerSetting {
    if (this.entryOf(nodeID)?.owner !== "group") return this.#editable(nodeID);
    checkUserEntry(this.#parts.federation, "peers", undefined);
    return { nodeID };
  }

  #checkOther(nodeId: string): void {
    if (nodeId === this.#parts.nodeId()) throw new PeerSettingsError("OWN_NODE_ID", { nodeId });
  }

  #checkKnown(nodeId: string): void {
    const isListed = this.entryOf(nodeId) !== undefined || this.list().some((row) => row.node_id === nodeId);
    if (!isListed) throw new PeerSettingsError("PEER_UNKNOWN", { nodeId });
  }
}

/** Existing conditions of trust stay. */
function trusted(peer: PeerSetting, first: readonly string[]): PeerSetting & { readonly endpoints: string[] } {
  const { suspend: _suspend, trust = [], endpoints = [], ...rest } = peer;
  const all = [...new Set([...first, ...endpoints])].slice(0, MAX_ENDPOINTS);
  return { ...rest, endpoints: all, ...(trust.length === 0 ? {} : { trust }) };
}

function nameOf(fields: PeerFields): string | undefined {
  const name = fields.name?.trim();
  if (!name || Value.Check(PeerNameSchema, name)) return name;
  throw badField("name", "one line of at most 100 characters");
}

function withFields(peer: PeerSetting, { address, region, weight, suspend, index }: PeerFields): PeerSetting {
  const parsed = <T>(typed: string | undefined, before: T | undefined, parse: (text: string) => T): T | undefined =>
    typed === undefined ? before : typed.trim() === "" ? undefined : parse(typed.trim());
  const members = {
    ...peer,
    endpoints: address === undefined ? peer.endpoints : endpointsOf(address),
    region: parsed(region, peer.region, (text) =>
      checked("region", text, /^[^\p{Cc}]{1,63}$/u, "at most 63 characters"),
    ),
    weight: parsed(weight, peer.weight, (text) => Number(checked("weight", text, /^(?:\d{1,3}|1000)$/, "0 to 1000"))),
    suspend: parsed(suspend, peer.suspend, (text) => isTrue("suspend", text)) || undefined,
    roles: index === undefined ? peer.roles : withIndexRole(peer.roles, isTrue("index", index.trim() || "false")),
  };
  return Object.fromEntries(Object.entries(members).filter(([, value]) => value !== undefined)) as PeerSetting;
}

function endpointsOf(typed: string): string[] {
  const addresses = typed.split(/\s+/).filter((address) => address !== "");
  const endpoints = addresses.flatMap((address) => typedAddress(address) ?? []);
  if (endpoints.length === addresses.length && endpoints.length <= MAX_ENDPOINTS) return [...new Set(endpoints)];
  throw badField("address", `at most ${MAX_ENDPOINTS} addresses such as https://archive.example.org:8443`);
}

function isTrue(field: string, text: string): boolean {
  return checked(field, text, /^(?:true|false)$/, "true or false") === "true";
}

function checked(field: string, text: string, pattern: RegExp, expected: string): string {
  if (pattern.test(text)) return text;
  throw badField(field, expected);
}

function badField(field: string, expected: string): PeerSettingsError {
  return new PeerSettingsError("BAD_FIELD", { field, problem: `expected ${expected}` });
}
