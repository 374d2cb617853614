/**
 * The configuration file of a node (`--config`), with all defaults filled in. The operator validates it with this
 * schema and renders it into ConfigMap `<n>-config`. The schemas of its entries are in `settings/`.
 *
 * `docs/reference/configuration.md` is generated from the descriptions. `x-absent` describes the default of a field.
 */

import Type, { type Static } from "typebox";
import { BACKUP_NAME_PATTERN } from "../admin/backup-requests.ts";
import { MAX_SITES } from "../collections/site-record.ts";
import { AllowanceSchema } from "../settings/allowances.ts";
import { APPEARANCE_LIMITS, AppearanceSchema } from "../settings/appearance.ts";
import { CollectionConfigSchema } from "../settings/collections.ts";
import { CrawlConfigSchema } from "../settings/crawls.ts";
import { PATH, SCHEDULE } from "../settings/fields.ts";
import { GROUP_LIMITS, GroupSettingSchema } from "../settings/groups.ts";
import { MirrorSettingSchema } from "../settings/mirrors.ts";
import { ConfiguredDestinationSchema } from "../settings/notifications.ts";
import { MAX_OTHER_ARCHIVES, OtherArchiveSchema } from "../settings/other-archives.ts";
import { ParticipationSchema } from "../settings/participations.ts";
import { PeerSettingSchema } from "../settings/peers.ts";
import { UserPolicySchema } from "../settings/policies.ts";
import { RelaySchema } from "../settings/relay.ts";
import { RoleRuleSchema } from "../settings/roles.ts";
import { SiteCareSettingSchema } from "../settings/site-care.ts";
import { SiteSettingSchema } from "../settings/sites.ts";
import { MAX_DECLARED_SOURCES, SourceConfigSchema } from "../settings/sources.ts";
import { TranslationSchema } from "../settings/translations.ts";
import { MAX_WATCHES, WatchSchema } from "../settings/watches.ts";
import {
  Addressing,
  BackupFolder,
  BucketCredentials,
  BucketName,
  Encryption,
  KmsKey,
  Provider,
  Region,
  ServiceUrl,
  StorageFolder,
} from "./bucket-fields.ts";
import { OpenSearchConfigSchema } from "./opensearch.ts";
import { OutgoingConfigSchema } from "./outgoing-proxy.ts";
import { ScheduleZoneSchema } from "./time-zone.ts";

const HOST_PORT = { pattern: "^.+:\\d{1,5}$", maxLength: 260, examples: ["0.0.0.0:8443"] };
const HTTPS_ORIGIN = { pattern: "^https://[^/?#@]+$", examples: ["https://host.example.org:8443"] };

export const CapabilitySchema = Type.Union([
  Type.Literal("crawl"),
  Type.Literal("store"),
  Type.Literal("search"),
  Type.Literal("index"),
]);

const freePercent = Type.Optional(
  Type.Integer({
    minimum: 1,
    maximum: 100,
    description:
      "Files are evicted from the volume when less than this percentage of it is free. With 100, each file " +
      "is evicted as soon as it is in the bucket and indexed. Files below 16 KiB always stay.",
    "x-absent": "20",
  }),
);

const ObjectStoreConfigSchema = Type.Union(
  [
    Type.Object({
      provider: Type.Optional(Provider),
      endpoint: Type.String({ ...ServiceUrl, description: "URL of the S3 service or the Azure storage account." }),
      bucket: Type.String({
        ...BucketName,
        description: "Bucket or Azure container that holds the files. Must not be changed.",
      }),
      prefix: Type.Optional(
        Type.String({ maxLength: 1024, description: "Prefix of all keys. Must not be changed.", "x-absent": "none" }),
      ),
      region: Region,
      addressing: Type.Optional(Addressing),
      encryption: Type.Optional(Encryption),
      kmsKey: Type.Optional(KmsKey),
      credentials: BucketCredentials,
      freePercent,
    }),
    Type.Object({ folder: StorageFolder, freePercent }),
  ],
  {
    description:
      "A bucket (`endpoint` and `bucket`) or a `folder` that holds the archive files, while the volume keeps the indexes and recently read files.",
    "x-absent": "all archive files are on the volume",
  },
);
export type ObjectStoreConfig = Static<typeof ObjectStoreConfigSchema>;

const LoginConfigSchema = Type.Object(
  {
    issuer: Type.String({
      pattern: "^(https://|http://(localhost|127\\.0\\.0\\.1)[:/])",
      maxLength: 2048,
      description: "Issuer URL of the provider.",
    }),
    clientId: Type.String({ minLength: 1, maxLength: 256, description: "Client ID of this archive at the provider." }),
    credentials: Type.Optional(
      Type.String({
        ...PATH,
        description:
          "Folder with the file `client-secret`, and `ca.crt` if the provider's certificate is not from a public " +
          "CA. The secret is read at each login.",
        "x-absent": "the archive is a public client",
      }),
    ),
    label: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 64,
        description: "Name of the provider on the login page.",
        "x-absent": "its host",
      }),
    ),
    scope: Type.Optional(
      Type.String({
        pattern: "^openid( |$)",
        maxLength: 512,
        description: "Scopes to request from the provider.",
        "x-absent": "`openid profile email`",
      }),
    ),
    groupsClaim: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 128,
        description: "Claim that lists the user's groups or roles. Dots select a nested claim.",
        "x-absent": "`groups`",
      }),
    ),
    roles: Type.Array(RoleRuleSchema, {
      default: [],
      maxItems: 256,
      description: "Role assignments. Users without a role cannot log in.",
    }),
  },
  {
    description: "Logins with accounts of an OpenID Connect provider.",
    "x-absent": "users log in with tokens",
  },
);

const Listener = (description: string, absent = "closed") =>
  Type.Optional(Type.String({ ...HOST_PORT, description, "x-absent": absent }));

/** An older node ignores fields that it does not know, and still starts. */
export const NodeConfigSchema = Type.Object({
  schemaVersion: Type.Literal(1, { description: "Version of this format.", "x-absent": "1" }),
  name: Type.String({
    minLength: 1,
    maxLength: 253,
    description:
      "Name of the archive in its log, notifications and backups. The operator uses that of the ArchiveNode.",
    "x-absent": "the host name",
  }),
  namespace: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 63,
      description: "Distinguishes the backups of archives that have the same name.",
      "x-absent": "in Kubernetes, the namespace in `primary.url`",
    }),
  ),
  dataDir: Type.String({ ...PATH, description: "The data folder.", "x-absent": "`--data` must name it" }),
  capabilities: Type.Array(CapabilitySchema, {
    maxItems: 4,
    description: "The capabilities that the node provides and announces to its peers.",
    "x-absent": "`store`, `search`, `index`, and `crawl` while there are crawls",
  }),
  collections: Type.Array(CollectionConfigSchema, {
    maxItems: 256,
    description:
      "The collections. `serve --crawl` and `serve --in-place` use the first, as do the commands `crawl` and `kubectl archive upload` unless one is named. Commands such as `archive-node upload` use `default`.",
    "x-absent": "`default`, which is public until an administrator changes it",
  }),
  sites: Type.Optional(
    Type.Array(SiteSettingSchema, {
      maxItems: MAX_SITES,
      description:
        "Titles and descriptions of [sites](../curate/collections.md#describe-and-feature-sites), and which of them are featured.",
      "x-absent": "none",
    }),
  ),
  siteCare: Type.Optional(
    Type.Array(SiteCareSettingSchema, {
      maxItems: MAX_SITES,
      description:
        "The private part of [site records](site-records.md): notes for the staff, and how sites are crawled.",
      "x-absent": "none",
    }),
  ),
  sources: Type.Optional(
    Type.Array(SourceConfigSchema, {
      maxItems: MAX_DECLARED_SOURCES,
      description: "Locations from which the node imports archive files automatically.",
      "x-absent": "none",
    }),
  ),
  crawls: Type.Optional(
    Type.Array(CrawlConfigSchema, {
      maxItems: 32,
      description: "Sites that the node fetches. If `capabilities` is set, it must include `crawl`.",
      "x-absent": "none",
    }),
  ),
  peers: Type.Optional(
    Type.Array(PeerSettingSchema, {
      maxItems: 4000,
      description: "Archives that this one trusts or blocks.",
      "x-absent": "none",
    }),
  ),
  otherArchives: Type.Optional(
    Type.Array(OtherArchiveSchema, {
      maxItems: MAX_OTHER_ARCHIVES,
      description:
        "[Archives that speak Memento or CDX](other-archives.md). The addresses that readers look up are sent to them.",
      "x-absent": "none",
    }),
  ),
  policies: Type.Optional(
    Type.Array(UserPolicySchema, {
      maxItems: 256,
      description: "What is copied from which peers.",
      "x-absent": "none",
    }),
  ),
  mirrors: Type.Optional(
    Type.Array(MirrorSettingSchema, {
      maxItems: 256,
      description: "Collections of peers that this archive keeps, under the rules of their owners.",
      "x-absent": "none",
    }),
  ),
  groups: Type.Optional(
    Type.Array(GroupSettingSchema, {
      maxItems: GROUP_LIMITS.groups,
      description: "Groups of archives that this archive founds or joins.",
      "x-absent": "none",
    }),
  ),
  participations: Type.Optional(
    Type.Array(ParticipationSchema, {
      maxItems: 256,
      description: "[Campaigns](../federate/crawl-together.md) of peers in which this archive takes part.",
      "x-absent": "none",
    }),
  ),
  objectStore: Type.Optional(ObjectStoreConfigSchema),
  openSearch: Type.Optional(OpenSearchConfigSchema),
  backup: Type.Optional(
    Type.Object(
      {
        destination: Type.Union([Type.String(PATH), BackupFolder], {
          description:
            "An object with `folder`, or the path of a folder with the settings of a bucket: the files `endpoint`, `bucket`, `access-key-id` and `secret-access-key`, and optionally `prefix`, `region`, `addressing`, [`encryption`, `kms-key`](object-storage.md#encryption), `session-token` and `ca.crt`. The two keys can also have the names `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`. Without them, the role of the process is used. For [Azure](azure.md): `provider` with the text `Azure`, and `account-key` or `sas-token` instead of the two keys.",
        }),
        schedule: Type.Optional(
          Type.String({
            ...SCHEDULE,
            description: "When to back up: cron with five fields.",
            "x-absent": "a day after the previous backup",
          }),
        ),
        timeZone: ScheduleZoneSchema,
        copies: Type.Optional(
          Type.Integer({
            minimum: 1,
            description: "Backups beyond this number are deleted, oldest first, except those that do not expire.",
            "x-absent": "all of them",
          }),
        ),
        ageSeconds: Type.Optional(
          Type.Integer({
            minimum: 0,
            description:
              "Backups older than this are deleted, except the newest and [those that do not expire](backups.md#if-a-backup-has-files-that-the-archive-has-lost).",
            "x-absent": "no limit",
          }),
        ),
        drillDays: Type.Optional(
          Type.Integer({
            minimum: 0,
            description: "Days between [restore drills](../operate/test-backups.md). 0: only on request.",
            "x-absent": "30",
          }),
        ),
        includeInPlace: Type.Optional(
          Type.Boolean({
            description: "Also back up the files that stay at sources with `inPlace`.",
            "x-absent": "backups list these files and their withdrawals, but do not contain them",
          }),
        ),
      },
      { description: "Backups into a bucket or a folder.", "x-absent": "no backups" },
    ),
  ),
  restoreFrom: Type.Optional(
    Type.Union([Type.String(PATH), BackupFolder], {
      description:
        "A location as in `backup.destination`. An archive that never had files is restored from the " +
        "default backup there.",
      "x-absent": "the archive starts empty",
    }),
  ),
  restoreBackup: Type.Optional(
    Type.String({
      pattern: BACKUP_NAME_PATTERN,
      description: "Name of the backup that `restoreFrom` restores, such as `2026-12-20T02:30:00Z`.",
      "x-absent": "the default backup, usually the newest",
    }),
  ),
  restoreIfPresent: Type.Optional(
    Type.Boolean({
      description:
        "Starts empty if `restoreFrom` has no backup of this archive, and names the backups of others. A bucket or folder that cannot be read still stops the node.",
      "x-absent": "a missing backup stops the node",
    }),
  ),
  listen: Type.Object(
    {
      federation: Type.String({
        ...HOST_PORT,
        description: "HTTPS with the node's own certificate: everything, for readers and peers.",
        "x-absent": "127.0.0.1:8443",
      }),
      mtls: Listener("HTTPS for peers that present a client certificate."),
      web: Listener(
        "Pages and API over plain HTTP, for a proxy that terminates TLS.",
        "closed; without `files`, 127.0.0.1:8480 or a free port, for local clients only",
      ),
      replay: Listener("Archived content only, over plain HTTP."),
      admin: Listener("Mutual TLS, for the operator only. Needs `files.adminTls`."),
      metrics: Listener("`/metrics`, `/healthz` and `/readyz` over plain HTTP."),
    },
    { description: "`host:port` of each listener.", "x-absent": "the defaults of its fields" },
  ),
  publicUrl: Type.Optional(
    Type.String({
      maxLength: 260,
      description:
        "Address at which readers open the archive, such as `https://archive.example.org` or `https://example.org/wayback/`. It is " +
        "used for OpenID logins, absolute links, notifications and tunnels of peers.",
      "x-absent": "the address of each request",
    }),
  ),
  replayHost: Type.Optional(
    Type.String({
      maxLength: 260,
      description:
        "One more host name, on which pages of public collections run without rewritten URLs, such as " +
        "`https://replay.example.org`. It needs `publicUrl`, and must have the same registered domain. A proxy must " +
        "forward it to `listen.web` and preserve `Host`.",
      "x-absent": "readers without `archivedSites` see pages with rewritten URLs",
    }),
  ),
  archivedSites: Type.Optional(
    Type.Object(
      {
        url: Type.String({
          pattern: "^https://\\*\\.[a-z0-9-]+(\\.[a-z0-9-]+)*(:\\d{1,5})?$",
          maxLength: 260,
          description:
            "Public URL of the sites: `https://*.DOMAIN`. A proxy with a wildcard certificate must forward all " +
            "subdomains of DOMAIN to `listen.web` and preserve `Host`.",
        }),
        archive: Type.String({
          ...HTTPS_ORIGIN,
          maxLength: 260,
          description:
            "Public URL of the archive itself: `https://HOST`. It must have a different registered domain, or " +
            "archived scripts could set cookies for the archive.",
        }),
      },
      {
        description: "Host names for archived sites, each of which is shown on its own host.",
        "x-absent": "only local browsers see sites on their own hosts, as subdomains of `localhost`",
      },
    ),
  ),
  login: Type.Optional(LoginConfigSchema),
  behindProxy: Type.Optional(
    Type.Boolean({
      description:
        "Whether clients can reach the ports only through a proxy. Its `X-Forwarded-For` then identifies the " +
        "client for rate limits, but not for reading rooms. `false`: that header counts only from this machine. `trustedProxies` overrides this field.",
      "x-absent": "`true` if the file has `listen`, else `false`",
    }),
  ),
  trustedProxies: Type.Optional(
    Type.Array(
      Type.String({
        pattern:
          "^([0-9]{1,3}([.][0-9]{1,3}){3}(/([12]?[0-9]|3[0-2]))?|[0-9a-fA-F]*:[0-9a-fA-F:]+(/([0-9]{1,2}|1[01][0-9]|12[0-8]))?)$",
      }),
      {
        maxItems: 64,
        description:
          "Addresses or networks of all proxies between readers and the node, including the nearest one. Only these " +
          "may forward a client's address, so an empty list trusts no proxy. See " +
          "[Client addresses](network.md#client-addresses).",
        "x-absent": "a proxy on this machine, and for rate limits the nearest one, as `behindProxy` says",
      },
    ),
  ),
  tlsEndsAt: Type.Optional(
    Type.Union([Type.Literal("node"), Type.Literal("proxy")], {
      description:
        "Where TLS of `listen.federation` is terminated for peers. `proxy`: at a proxy that presents the node's " +
        "own certificate, preserves `Host`, adds `X-Forwarded-For` and connects to the node over TLS.",
      "x-absent": "`node`",
    }),
  ),
  files: Type.Optional(
    Type.Object(
      {
        keys: Type.String({ ...PATH, description: "Folder with identity, service key and certificate." }),
        access: Type.String({ ...PATH, description: "Folder with the access token." }),
        trust: Type.String({ ...PATH, description: "Folder with the trust document." }),
        federation: Type.String({ ...PATH, description: "Folder with the federation document." }),
        adminTls: Type.Optional(
          Type.String({
            ...PATH,
            description: "Folder with the certificates of `listen.admin`.",
            "x-absent": "there is no such port",
          }),
        ),
      },
      {
        description: "Folders of externally managed files, such as those from the operator. The node watches them.",
        "x-absent": "the node creates and renews its own keys and token, all in `dataDir`",
      },
    ),
  ),
  primary: Type.Optional(
    Type.Object(
      {
        name: Type.String({
          minLength: 1,
          maxLength: 253,
          description:
            "Name of the primary, such as that of its pod. Each process needs its own name in the environment variable `ARCHIVE_MEMBER`. Those with another name are read replicas.",
        }),
        url: Type.String({
          ...HTTPS_ORIGIN,
          maxLength: 512,
          description: "`listen.federation` of the primary, as the others reach it: `https://HOST:PORT`.",
        }),
        term: Type.Optional(
          Type.Integer({
            minimum: 0,
            description:
              "Raise it whenever `name` changes, so that the former primary hands over data that the new one lacks.",
            "x-absent": "0",
          }),
        ),
        replicas: Type.Optional(
          Type.Array(Type.String({ ...HTTPS_ORIGIN, maxLength: 512 }), {
            maxItems: 64,
            description:
              "`listen.federation` of each read replica: `https://HOST:PORT`. The primary passes reads of peers to them, and restores its files from them if it has lost its volume.",
            "x-absent": "the other pods of the archive's StatefulSets",
          }),
        ),
      },
      {
        description:
          "For an archive with read replicas: the process that accepts writes. All processes have the same configuration, keys, access token and documents, and a volume each.",
        "x-absent": "one process",
      },
    ),
  ),
  outgoing: Type.Optional(OutgoingConfigSchema),
  allowInBrowser: Type.Optional(AllowanceSchema),
  relay: Type.Optional(RelaySchema),
  appearance: Type.Optional(AppearanceSchema),
  translations: Type.Optional(
    Type.Array(TranslationSchema, {
      maxItems: APPEARANCE_LIMITS.languages,
      description: "Further [languages of the pages](../curate/languages.md).",
      "x-absent": "those that administrators add",
    }),
  ),
  notifications: Type.Optional(
    Type.Union([ConfiguredDestinationSchema, Type.Array(ConfiguredDestinationSchema, { maxItems: 16 })], {
      description:
        "Who is notified of [events and problems](../operate/monitoring.md#notifications): one destination, or a list of them.",
      "x-absent": "those that administrators add",
    }),
  ),
  watches: Type.Optional(
    Type.Array(WatchSchema, {
      maxItems: MAX_WATCHES,
      description:
        "[Pages and searches](../read/compare-and-watch.md#watch-a-page-or-a-search) about whose changes notifications are sent.",
      "x-absent": "none",
    }),
  ),
  coordination: Type.Optional(
    Type.Object(
      {
        redis: Type.Object(
          {
            urlFile: Type.String({
              ...PATH,
              description: "File with the `rediss://` URL. Reloaded when it changes.",
            }),
            caFile: Type.Optional(
              Type.String({
                ...PATH,
                description: "File with CA certificates (PEM). Reloaded when it changes.",
                "x-absent": "the public and system CAs",
              }),
            ),
          },
          { description: "Redis, which is shared by the pods and survives their restarts." },
        ),
      },
      {
        description: "Where used signatures and cached search results are stored.",
        "x-absent": "in the memory of the process",
      },
    ),
  ),
  limits: Type.Object(
    {
      uploadBytes: Type.Integer({
        minimum: 1,
        description: "Maximum size of an upload, or of a file from a peer.",
        "x-absent": "64 GiB",
      }),
      concurrentUploads: Type.Integer({
        minimum: 1,
        maximum: 256,
        description: "Concurrent uploads. Additional ones get 503 with `Retry-After`.",
        "x-absent": "8",
      }),
      reserveBytes: Type.Integer({
        minimum: 0,
        description:
          "Uploads stop when less than this is free on the volume. Crawls, mirrors and policies pause earlier.",
        "x-absent": "256 MiB",
      }),
    },
    { description: "Limits of uploads and other new files.", "x-absent": "the defaults of its fields" },
  ),
  logLevel: Type.Union([Type.Literal("debug"), Type.Literal("info"), Type.Literal("warn"), Type.Literal("error")], {
    description: "Minimum level of logged messages.",
    "x-absent": "`info`",
  }),
});
export type NodeConfig = Static<typeof NodeConfigSchema>;
export type BackupConfig = NonNullable<NodeConfig["backup"]>;

export const DEFAULT_LIMITS: NodeConfig["limits"] = {
  uploadBytes: 64 * 1024 ** 3,
  concurrentUploads: 8,
  reserveBytes: 256 * 1024 ** 2,
};
