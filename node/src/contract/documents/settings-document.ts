/**
 * The third sequenced document: the operator's entries of the settings model, with the credentials that they refer to.
 * A node gets it if its environment has `SETTINGS_VARIABLES`, and then ignores the entries in its configuration file.
 */
import Type, { type Static } from "typebox";
import { BrowserPodsSchema } from "../admin/browser-pods.ts";
import { NodeConfigSchema } from "../config/config-schema.ts";
import { canonicalJson } from "../cryptography/canonical-json.ts";
import { Sha256Digest, Sha256Hex } from "../cryptography/sha256.ts";
import { membersOf } from "../settings/accept-entries.ts";

/** The node validates each entry by itself. */
const Entries = Type.Array(Type.Unknown());
const ByFileName = <T extends Type.TSchema>(value: T) =>
  Type.Record(Type.String({ pattern: "^[a-z0-9][-.a-z0-9]{0,252}$" }), value, { additionalProperties: false });

/** When backups are made, and how long they are kept. Their destination is a mounted Secret. */
const { destination: _destination, ...backupPolicy } = NodeConfigSchema.properties.backup.properties;
const BackupPolicySchema = Type.Object(backupPolicy);
export type BackupPolicy = Static<typeof BackupPolicySchema>;

export const SettingsDocumentSchema = Type.Object({
  sequence: Type.Integer({ minimum: 1 }),
  issuedAt: Type.String({ maxLength: 32 }),
  digest: Sha256Digest,
  /** UID of the ArchiveNode. Sequences of an earlier one with the same name and volume do not count. */
  uid: Type.String({ maxLength: 64 }),
  entries: Type.Object({
    collections: Entries,
    crawls: Entries,
    participations: Type.Optional(Entries),
    groups: Type.Optional(Entries),
    otherArchives: Type.Optional(Entries),
    sites: Type.Optional(Entries),
    /** Notes with a `path`. In `sites`, earlier releases would take them for those of the hosts. */
    sitePrefixes: Type.Optional(Entries),
    siteCare: Type.Optional(Entries),
    sources: Entries,
    /** Each is a `ConfinedSource`. In `sources`, earlier releases would run them without their restrictions. */
    confinedSources: Type.Optional(Entries),
    notifications: Entries,
    watches: Type.Optional(Entries),
    roles: Entries,
    allowInBrowser: Type.Optional(Entries),
    /** At most one. Absent: administrators decide. */
    relay: Type.Optional(Entries),
    /** One for each field. Administrators decide on the other fields. */
    appearance: Type.Optional(Entries),
    translations: Type.Optional(Entries),
  }),
  logLevel: Type.Optional(NodeConfigSchema.properties.logLevel),
  backup: Type.Optional(BackupPolicySchema),
  /** The provider whose groups the roles name. A pod that is configured with another one gives none of them. */
  loginIssuer: Type.Optional(Type.String({ maxLength: 2048 })),
  browserPods: Type.Optional(BrowserPodsSchema),
  /** Identifies the entry of each Crawl object, by its name. The report on crawls repeats it. */
  crawlVersions: Type.Optional(Type.Record(Type.String(), Type.String({ maxLength: 71 }))),
  /** The collections that only ArchiveCollections declare. Their mistakes are not those of the archive. */
  objectCollections: Type.Optional(Type.Array(Type.String())),
  /** `pinOf` each source and crawl that names no collection. */
  pins: Type.Optional(Type.Array(Type.String())),
  /** By ConfigMap, or by the entry of a Crawl. The lists are too large for the document, and are sent by themselves. */
  seedLists: Type.Record(Type.String(), Sha256Hex),
  /** Base64, by Secret and key. Never stored on the data volume. */
  credentials: ByFileName(ByFileName(Type.String())),
  /** The parts of the spec that the entries were made from. The operator reads it back when one becomes invalid. */
  acceptedSpec: Type.Optional(Type.Unknown()),
});
export type SettingsDocument = Static<typeof SettingsDocumentSchema>;

const IN_DOCUMENT = ["crawls", "participations", "sources", "notifications", "allowInBrowser", "logLevel"];

/** A configuration file as a node with a settings document reads it. Its digest changes only if a restart is needed. */
export function withoutEntries(config: unknown): string {
  const { login, backup, ...others } = membersOf(config);
  return `${canonicalJson({
    ...Object.fromEntries(Object.entries(others).filter(([name]) => !IN_DOCUMENT.includes(name))),
    ...(login === undefined ? {} : { login: { ...membersOf(login), roles: [] } }),
    ...(backup === undefined ? {} : { backup: { destination: membersOf(backup)["destination"] } }),
    collections: [],
  })}\n`;
}
