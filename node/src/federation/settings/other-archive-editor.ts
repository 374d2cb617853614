/** Lists, adds, changes and removes archives that speak Memento or CDX, for commands and their page. */
import type { Entry, Settings } from "../../archive/settings/settings.ts";
import { OTHER_PROTOCOLS, otherArchiveName } from "../../contract/config/other-archive-names.ts";
import { entryProblem } from "../../contract/settings/accept-entries.ts";
import type { SettingOwner } from "../../contract/settings/kinds.ts";
import {
  MAX_OTHER_ARCHIVES,
  OTHER_ARCHIVE_ID,
  type OtherArchiveSetting,
} from "../../contract/settings/other-archives.ts";
import { KNOWN_ARCHIVES } from "../../model/peers/public-archives.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { OtherArchiveClients } from "../other-archives/clients.ts";
import type { ArchiveHealth } from "../other-archives/other-archive.ts";
import { PeerSettingsError } from "./errors.ts";
import type { FederationSettings } from "./federation-settings.ts";

/** As typed. Absent: it stays as it is. Empty: the default. */
export type OtherArchiveFields = {
  readonly [K in "url" | "protocol" | "name" | "replayUrl" | "requestsPerMinute" | "suspend"]?: string | undefined;
};

export interface OtherArchiveRow {
  readonly entry: OtherArchiveSetting;
  readonly name: string;
  readonly owner: SettingOwner;
  readonly state: ArchiveHealth["state"] | "suspended";
  /** In English. */
  readonly problem?: string;
}

const CHECK_MS = 30_000;

export class OtherArchiveEditor {
  readonly #settings: Pick<Settings, "get" | "save" | "remove">;
  readonly #federation: Pick<FederationSettings, "allowsUserEntries" | "otherArchives">;

  constructor(settings: Pick<Settings, "get" | "save" | "remove">, federation: FederationSettings) {
    this.#settings = settings;
    this.#federation = federation;
  }

  /** @param clients - absent if no node runs */
  list(clients: Pick<OtherArchiveClients, "get"> | undefined): readonly OtherArchiveRow[] {
    return this.#federation.otherArchives.map(({ value: entry, owner }) => {
      const { state = "unknown", problem } = clients?.get(entry.id)?.health() ?? {};
      const health = entry.suspend === true ? { state: "suspended" as const } : { state, ...(problem && { problem }) };
      return { entry, owner, name: otherArchiveName(entry), ...health };
    });
  }

  /** @throws {PeerSettingsError} `PEER_UNKNOWN` */
  get(id: string, clients: Pick<OtherArchiveClients, "get"> | undefined): OtherArchiveRow {
    const row = this.list(clients).find(({ entry }) => entry.id === id);
    if (row === undefined) throw new PeerSettingsError("PEER_UNKNOWN", { nodeId: id });
    return row;
  }

  /** Sends one request, unless the archive is suspended or has asked for a pause. @throws {PeerSettingsError} */
  async check(id: string, clients: Pick<OtherArchiveClients, "get">, signal: AbortSignal): Promise<OtherArchiveRow> {
    const limit = AbortSignal.timeout(CHECK_MS);
    let isLate = false;
    try {
      await clients.get(id)?.check(anySignal([signal, limit]));
    } catch (error) {
      if (!limit.aborted) throw error;
      isLate = true;
    }
    const row = this.get(id, clients);
    return isLate ? { ...row, state: "failing", problem: `no response within ${CHECK_MS / 1_000} s` } : row;
  }

  /**
   * Adding an address again changes its entry, and switches it on.
   *
   * @param typed - `url` may be the id of a well-known archive, which needs no `protocol`
   * @throws {PeerSettingsError} @throws {SettingsError} @throws {StorageError}
   */
  async add(typed: OtherArchiveFields, author: string): Promise<OtherArchiveSetting> {
    if (!this.#federation.allowsUserEntries) throw new PeerSettingsError("DOCUMENTS_MANAGED", {});
    const named = KNOWN_ARCHIVES.find(({ id }) => id === typed.url?.trim());
    const fields = { ...typed, ...(named && { url: named.url, protocol: named.protocol }), suspend: "" };
    const wanted = withFields({ id: "new" }, fields);
    const isSame = ({ url, protocol }: OtherArchiveSetting) => url === wanted.url && protocol === wanted.protocol;
    const all = this.#federation.otherArchives.map(({ value }) => value);
    const existing = all.find(isSame);
    if (existing !== undefined) return this.change(existing.id, fields, author);
    const known = KNOWN_ARCHIVES.find(isSame);
    const entry = { ...known, ...wanted, id: this.#freeId(known?.id ?? new URL(wanted.url).hostname) };
    await this.replace(entry, author);
    return entry;
  }

  /** Creates the entry with this id, or replaces it. @throws as `add` */
  async replace(entry: OtherArchiveSetting, author: string): Promise<void> {
    const { allowsUserEntries, otherArchives } = this.#federation;
    if (!allowsUserEntries) throw new PeerSettingsError("DOCUMENTS_MANAGED", {});
    if (otherArchives.some(({ key }) => key === entry.id)) this.editable(entry.id);
    else if (otherArchives.length >= MAX_OTHER_ARCHIVES)
      throw badField("url", `at most ${MAX_OTHER_ARCHIVES} such archives can be added: remove one first`);
    await this.#settings.save("otherArchives", withFields(entry, {}), author);
  }

  /** @throws {PeerSettingsError} @throws {SettingsError} @throws {StorageError} */
  async change(id: string, fields: OtherArchiveFields, author: string): Promise<OtherArchiveSetting> {
    const entry = withFields(this.editable(id).value, fields);
    await this.#settings.save("otherArchives", entry, author);
    return entry;
  }

  /** Captures that were copied from it are kept. @throws {PeerSettingsError} @throws {StorageError} */
  async remove(id: string, author: string): Promise<OtherArchiveSetting> {
    const { value } = this.editable(id);
    await this.#settings.remove("otherArchives", id, author);
    return value;
  }

  /** @throws {PeerSettingsError} unless users may change the entry */
  editable(id: string): Entry<OtherArchiveSetting> {
    const entry = this.#settings.get("otherArchives", id);
    if (entry === undefined) throw new PeerSettingsError("PEER_UNKNOWN", { nodeId: id });
    if (entry.owner !== "user") throw new PeerSettingsError("DOCUMENTS_MANAGED", { key: id });
    return entry;
  }

  #freeId(host: string): string {
    const short = host.replace(/[^a-z0-9.]+/g, "-").slice(0, OTHER_ARCHIVE_ID.maxLength - "-99".length);
    const base = short.replace(/^[-.]+|[-.]+$/g, "") || "archive";
    let id = base;
    for (let n = 2; this.#settings.get("otherArchives", id) !== undefined; n += 1) id = `${base}-${n}`;
    return id;
  }
}

const badField = (field: string, problem: string) => new PeerSettingsError("BAD_FIELD", { field, problem });

const READERS: Readonly<Record<keyof OtherArchiveFields, (text: string) => unknown>> = {
  // People copy the address of a TimeMap from the documentation of an archive.
  url: (text) => absolute(text).replace(/(?<=\/)timemap\/link(?:\/.*)?$/, ""),
  protocol: (text) => text.toLowerCase(),
  name: (text) => text,
  replayUrl: absolute,
  requestsPerMinute: Number,
  suspend: (text) => ({ true: true, false: false })[text] ?? text,
};

function absolute(text: string): string {
  return URL.parse(text.includes("://") ? text : `https://${text}`)?.href ?? text;
}

/** @throws {PeerSettingsError} `BAD_FIELD` */
function withFields(before: Partial<OtherArchiveSetting>, fields: OtherArchiveFields): OtherArchiveSetting {
  const members = new Map<string, unknown>(Object.entries(before));
  for (const [name, read] of Object.entries(READERS)) {
    const text = fields[name as keyof OtherArchiveFields]?.trim();
    if (text === "") members.delete(name);
    else if (text !== undefined) members.set(name, read(text));
  }
  if (!members.has("url")) throw badField("url", "expected an address such as https://archive.example.org/web/");
  if (!OTHER_PROTOCOLS.some((one) => one === members.get("protocol"))) throw badField("protocol", "use memento or cdx");
  const entry = Object.fromEntries(members) as OtherArchiveSetting;
  const found = entryProblem("otherArchives", entry);
  if (found !== undefined) throw badField(found.path.slice(1), found.problem);
  return entry.protocol === "memento" && !entry.url.endsWith("/") ? { ...entry, url: `${entry.url}/` } : entry;
}
