/**
 * The configuration file a node reads at startup (`--config`). The operator validates it with this schema and renders
 * it into ConfigMap `<n>-config`. Changing anything here requires a restart. Settings that may change at runtime are in
 * the documents (documents.ts) and in the key and token files, which are watched.
 *
 * `docs/reference/configuration.md` is generated from the descriptions. `x-absent` describes the default of a field.
 */
import Type, { type Static } from "typebox";
import { BACKUP_NAME_PATTERN } from "./backup-requests.ts";
import { OpenSearchConfigSchema } from "./opensearch.ts";

const NAME = { pattern: "^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$", maxLength: 63 };
const HOST_PORT = { pattern: "^.+:\\d{1,5}$", maxLength: 260 };
const PATH = { minLength: 1, maxLength: 4096 };

/** Top-level paths that the node serves itself, so they cannot be collection names. */
export const RESERVED_COLLECTION_NAMES = [
  "api",
  "cdx",
  "wasapi",
  "timegate",
  "timemap",
  "memento",
  "healthz",
  "readyz",
  "metrics",
  "console",
] as const;

export const MAX_NETWORKS = 64;

export const CollectionConfigSchema = Type.Object({
  name: Type.String({ ...NAME, description: "Name of the collection, as it appears in paths." }),
  access: Type.Union([Type.Literal("Public"), Type.Literal("Federation"), Type.Literal("Private")], {
    description:
      "Who may read it: everyone, trusted peers, or only holders of the access token. Token holders may read all " +
      "collections.",
  }),
  embargoSeconds: Type.Integer({
    minimum: 0,
    "x-absent": "0",
    description:
      "Captures younger than this are hidden, and only token holders can download whole files. 0: no embargo.",
  }),
  exclude: Type.Array(Type.String({ minLength: 1, maxLength: 2048 }), {
    maxItems: 1000,
    "x-absent": "none",
    description:
      "URLs to hide: a URL or URL prefix, a host, `*.example.org`, or a SURT prefix. If there are any, only " +
      "token holders can download whole files.",
  }),
  networks: Type.Optional(
    Type.Array(
      Type.String({ pattern: "^([0-9.]+/([12]?[0-9]|3[0-2])|[0-9a-fA-F:]+/([0-9]{1,2}|1[01][0-9]|12[0-8]))$" }),
      {
        maxItems: MAX_NETWORKS,
        description:
          "Networks from which anyone may read the collection, such as those of reading rooms: `192.0.2.0/24`. " +
          "See [Reading rooms](../guides/access.md#reading-rooms).",
        "x-absent": "none",
      },
    ),
  ),
});
export type CollectionConfig = Static<typeof CollectionConfigSchema>;

export const CapabilitySchema = Type.Union([
  Type.Literal("crawl"),
  Type.Literal("store"),
  Type.Literal("search"),
  Type.Literal("index"),
]);

const Schedule = { minLength: 1, maxLength: 128 };

export const DEFAULT_CRAWL_LIMITS = {
  pages: 10_000,
  bytes: 10 * 1024 ** 3,
  seconds: 24 * 3_600,
};

export const DEFAULT_POLITENESS = { delayMs: 1_000, perHost: 1 };

const Selector = { minLength: 1, maxLength: 1024 };
const PageStepSchema = Type.Union([
  Type.Object({ click: Type.String({ ...Selector, description: "Click this element (CSS selector)." }) }),
  Type.Object({
    type: Type.String({ maxLength: 1024, description: "Text to type." }),
    into: Type.String({ ...Selector, description: "Field to type into (CSS selector)." }),
  }),
  Type.Object({ wait: Type.String({ ...Selector, description: "Wait until this element exists (CSS selector)." }) }),
]);
export type PageStep = Static<typeof PageStepSchema>;

/** A crawl that the node runs: which pages it fetches, and its politeness settings. */
export const CrawlConfigSchema = Type.Object({
  name: Type.String({ ...NAME, description: "Name of the crawl." }),
  collection: Type.String({ ...NAME, description: "Collection in which the files are stored." }),
  seeds: Type.Array(Type.String({ minLength: 1, maxLength: 2048 }), {
    maxItems: 100_000,
    default: [],
    description: "Seed URLs. For a feed (RSS, Atom), the pages of new entries are captured, on any host.",
    "x-absent": "those of `seedsFile`",
  }),
  seedsFile: Type.Optional(
    Type.String({
      ...PATH,
      description:
        "File with additional seed URLs: text, CSV or a bookmark export, optionally compressed with gzip. See " +
        "[Lists of URLs](../guides/crawl.md#lists-of-urls).",
      "x-absent": "none",
    }),
  ),
  scope: Type.Union([Type.Literal("Page"), Type.Literal("Prefix"), Type.Literal("Host"), Type.Literal("Domain")], {
    default: "Prefix",
    description:
      "Which links are followed: none, those below the folder of a seed, those on its host, or those on its registered domain.",
  }),
  depth: Type.Optional(
    Type.Integer({ minimum: 0, description: "Maximum number of links from a seed.", "x-absent": "no limit" }),
  ),
  schedule: Type.Optional(
    Type.String({
      ...Schedule,
      description: "When to crawl: cron with five fields, in UTC.",
      "x-absent": "once, and again when seeds, scope, depth, collection, `browser`, `session` or `share` change",
    }),
  ),
  browser: Type.Optional(
    Type.Boolean({
      description: "Open pages in Chromium, for sites that are rendered by scripts.",
      "x-absent": "scripts are not run",
    }),
  ),
  steps: Type.Optional(
    Type.Array(
      Type.Object({
        url: Type.String({
          minLength: 1,
          maxLength: 2048,
          description: "URL prefix of the pages to which the steps apply.",
        }),
        do: Type.Array(PageStepSchema, { minItems: 1, maxItems: 50, description: "Steps, run in order." }),
      }),
      {
        maxItems: 100,
        description: "Actions to run in pages that the browser opened. Elements that a page lacks are skipped.",
        "x-absent": "only the actions that run in every page",
      },
    ),
  ),
  session: Type.Optional(
    Type.String({
      ...NAME,
      description: "Login that was saved with `archive-node session` or on the crawls page.",
      "x-absent": "no login",
    }),
  ),
  share: Type.Optional(
    Type.Literal("Federation", {
      description: "Trusted peers that have the same crawl each take a part of its sites.",
      "x-absent": "this node crawls all sites",
    }),
  ),
  limits: Type.Object(
    {
      pages: Type.Integer({ minimum: 1, default: DEFAULT_CRAWL_LIMITS.pages, description: "Pages." }),
      bytes: Type.Integer({ minimum: 1, default: DEFAULT_CRAWL_LIMITS.bytes, description: "Bytes received." }),
      seconds: Type.Integer({ minimum: 1, default: DEFAULT_CRAWL_LIMITS.seconds, description: "Duration." }),
    },
    {
      default: DEFAULT_CRAWL_LIMITS,
      description: "The crawl ends when it reaches any of these limits.",
      "x-absent": "the defaults of its fields",
    },
  ),
  hostLimits: Type.Optional(
    Type.Object(
      {
        pages: Type.Optional(Type.Integer({ minimum: 1, description: "Pages per host.", "x-absent": "no limit" })),
        bytes: Type.Optional(
          Type.Integer({ minimum: 1, description: "Bytes received per host.", "x-absent": "no limit" }),
        ),
      },
      { description: "Nothing more is fetched from a host that reached one of these.", "x-absent": "none" },
    ),
  ),
  exclude: Type.Optional(
    Type.Array(Type.String({ minLength: 1, maxLength: 512 }), {
      maxItems: 1000,
      description:
        "Regular expressions ([RE2](https://github.com/google/re2/wiki/Syntax)). URLs that contain a match are " +
        "not fetched.",
      "x-absent": "none",
    }),
  ),
  ignoreRobots: Type.Optional(
    Type.Array(Type.String({ minLength: 1, maxLength: 260 }), {
      maxItems: 10_000,
      description:
        "Hosts whose `robots.txt` is ignored, such as those under legal deposit: `example.org`, or " +
        "`*.example.org` to include all subdomains. `*`: all hosts.",
      "x-absent": "none",
    }),
  ),
  userAgent: Type.Optional(
    Type.String({
      pattern: "^[ -~]{1,500}$",
      description: "User agent of the crawler. Its first word is matched against `robots.txt`.",
      "x-absent": "`archive-node/1.0 (web archive)`",
    }),
  ),
  contact: Type.Optional(
    Type.String({
      pattern: "^[!-~]{1,200}$",
      description: "Contact URL or e-mail address for site owners. It is appended to the user agent.",
      "x-absent": "none",
    }),
  ),
  headers: Type.Optional(
    Type.Record(Type.String({ pattern: "^[A-Za-z0-9-]{1,64}$" }), Type.String({ pattern: "^[ -~]{0,4000}$" }), {
      description:
        "Additional request headers, such as `Accept-Language`. They are sent only to the registered domains of " +
        "the seeds, and those that may be secret are not stored.",
      "x-absent": "none",
    }),
  ),
  delayMs: Type.Integer({
    minimum: 0,
    default: DEFAULT_POLITENESS.delayMs,
    description: "Delay between two requests to a host, in milliseconds.",
  }),
  perHost: Type.Integer({
    minimum: 1,
    maximum: 16,
    default: DEFAULT_POLITENESS.perHost,
    description: "Concurrent requests per host.",
  }),
});
export type CrawlConfig = Static<typeof CrawlConfigSchema>;

const ServiceUrl = { minLength: 1, maxLength: 2048 };
const BucketName = { minLength: 1, maxLength: 255 };
const Region = Type.Optional(
  Type.String({ minLength: 1, maxLength: 64, description: "Region of the bucket.", "x-absent": "`us-east-1`" }),
);
const Addressing = Type.Union([Type.Literal("Path"), Type.Literal("VirtualHost")], {
  description:
    "How requests address the bucket. `Path`: in the URL path. `VirtualHost`: as a subdomain of the service, " +
    "which some services require.",
  "x-absent": "`Path`",
});
export type BucketAddressing = Static<typeof Addressing>;
const BucketCredentials = Type.Optional(
  Type.String({
    ...PATH,
    description:
      "Folder with the files `access-key-id` and `secret-access-key`, and optionally `session-token` and `ca.crt`. Without the two keys, the role of the process is used: see [Access with a role](../guides/buckets.md#access-with-a-role).",
    "x-absent": "the role of the process; without a role, requests are not signed",
  }),
);

/** A location from which the node imports archive files automatically. */
export const SourceConfigSchema = Type.Object({
  name: Type.String({ ...NAME, description: "Name of the source." }),
  collection: Type.String({ ...NAME, description: "Collection in which the files are stored." }),
  schedule: Type.Optional(
    Type.String({
      ...Schedule,
      description: "When to check for new files: cron with five fields, in UTC.",
      "x-absent": "every five minutes",
    }),
  ),
  from: Type.Union(
    [
      Type.Object({
        folder: Type.String({ ...PATH, description: "Archive files in this folder and its subfolders." }),
      }),
      Type.Object({
        urls: Type.Array(Type.String(ServiceUrl), { minItems: 1, maxItems: 64, description: "URLs of archive files." }),
      }),
      Type.Object({
        wasapi: Type.String({ ...ServiceUrl, description: "URL of the `webdata` endpoint of a WASAPI service." }),
        sourceCollection: Type.Optional(
          Type.String({
            minLength: 1,
            maxLength: 253,
            description: "Collection of that service.",
            "x-absent": "all that the credentials can read",
          }),
        ),
        credentials: Type.Optional(
          Type.String({
            ...PATH,
            description:
              "Folder with the files `username` and `password`, or `token`; and `host`, the host that may receive them.",
            "x-absent": "none are sent",
          }),
        ),
      }),
      Type.Object({
        s3: Type.String({ ...ServiceUrl, description: "URL of an S3 service." }),
        bucket: Type.String({ ...BucketName, description: "Bucket with archive files." }),
        prefix: Type.Optional(
          Type.String({ maxLength: 1024, description: "Key prefix.", "x-absent": "the whole bucket" }),
        ),
        region: Region,
        addressing: Type.Optional(Addressing),
        credentials: BucketCredentials,
      }),
    ],
    { description: "The location: `folder`, `urls`, `wasapi` or `s3`, with its related fields." },
  ),
});
export type SourceConfig = Static<typeof SourceConfigSchema>;

const ObjectStoreConfigSchema = Type.Object(
  {
    endpoint: Type.String({ ...ServiceUrl, description: "URL of the S3 service." }),
    bucket: Type.String({ ...BucketName, description: "Bucket that holds the files. Must not be changed." }),
    prefix: Type.Optional(
      Type.String({ maxLength: 1024, description: "Prefix of all keys. Must not be changed.", "x-absent": "none" }),
    ),
    region: Region,
    addressing: Type.Optional(Addressing),
    credentials: BucketCredentials,
    freePercent: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: 100,
        description:
          "Files are evicted from the volume when less than this percentage of it is free. With 100, each file " +
          "is evicted as soon as it is in the bucket and indexed.",
        "x-absent": "20",
      }),
    ),
  },
  {
    description: "A bucket that holds the archive files, while the volume keeps the indexes and recently read files.",
    "x-absent": "all archive files are on the volume",
  },
);
export type ObjectStoreConfig = Static<typeof ObjectStoreConfigSchema>;

const RoleRuleSchema = Type.Object({
  group: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 256,
      description: "Name, path or id of a group at the provider.",
      "x-absent": "everyone with an account at the provider",
    }),
  ),
  role: Type.Union([Type.Literal("reader"), Type.Literal("contributor"), Type.Literal("administrator")], {
    description: "Role of its members: see [Roles](../guides/access.md#roles).",
  }),
  collection: Type.Optional(
    Type.String({ ...NAME, description: "Only in this collection.", "x-absent": "in the whole archive" }),
  ),
});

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
      minItems: 1,
      maxItems: 256,
      description: "Role assignments. Users without a role cannot log in.",
    }),
  },
  {
    description: "Logins with accounts of an OpenID Connect provider.",
    "x-absent": "users log in with access tokens",
  },
);

const Listener = (description: string, absent = "closed") =>
  Type.Optional(Type.String({ ...HOST_PORT, description, "x-absent": absent }));

/** An older node ignores fields that it does not know, and still starts. */
export const NodeConfigSchema = Type.Object({
  schemaVersion: Type.Literal(1, { description: "Version of this format." }),
  name: Type.String({
    minLength: 1,
    maxLength: 253,
    description: "Name of the archive in its log: the ArchiveNode, or the host outside Kubernetes.",
  }),
  dataDir: Type.String({ ...PATH, description: "The data folder." }),
  capabilities: Type.Array(CapabilitySchema, {
    maxItems: 4,
    description: "The capabilities that the node provides and announces to its peers.",
  }),
  collections: Type.Array(CollectionConfigSchema, {
    minItems: 1,
    maxItems: 256,
    description: "The collections. The first is used when no collection is specified.",
  }),
  sources: Type.Optional(
    Type.Array(SourceConfigSchema, {
      maxItems: 16,
      description: "Locations from which the node imports archive files automatically.",
      "x-absent": "none",
    }),
  ),
  crawls: Type.Optional(
    Type.Array(CrawlConfigSchema, {
      maxItems: 32,
      description: "Sites that the node fetches. `capabilities` must include `crawl`.",
      "x-absent": "none",
    }),
  ),
  objectStore: Type.Optional(ObjectStoreConfigSchema),
  openSearch: Type.Optional(OpenSearchConfigSchema),
  backup: Type.Optional(
    Type.Object(
      {
        destination: Type.String({
          ...PATH,
          description:
            "Folder with the files `endpoint`, `bucket`, `access-key-id` and `secret-access-key`, and optionally `prefix`, `region`, `addressing`, `session-token` and `ca.crt`. Without the two keys, the role of the process is used.",
        }),
        schedule: Type.Optional(
          Type.String({
            ...Schedule,
            description: "When to back up: cron with five fields, in UTC.",
            "x-absent": "a day after the previous backup",
          }),
        ),
        copies: Type.Optional(
          Type.Integer({
            minimum: 1,
            description: "Number of most recent backups to keep.",
            "x-absent": "all of them",
          }),
        ),
        ageSeconds: Type.Optional(
          Type.Integer({
            minimum: 0,
            description: "Backups older than this are deleted, except the newest.",
            "x-absent": "no limit",
          }),
        ),
      },
      { description: "Backups into a bucket of an S3 service.", "x-absent": "no backups" },
    ),
  ),
  restoreFrom: Type.Optional(
    Type.String({
      ...PATH,
      description:
        "Folder with the same files as `backup.destination`. An archive without any files is restored from the " +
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
        "Starts empty if the bucket of `restoreFrom` has no backup of this archive. A bucket that cannot be read still stops the node.",
      "x-absent": "a missing backup stops the node",
    }),
  ),
  listen: Type.Object(
    {
      federation: Type.String({
        ...HOST_PORT,
        description: "HTTPS with the node's own certificate: everything, for readers and peers.",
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
    { description: "`host:port` of each listener." },
  ),
  publicUrl: Type.Optional(
    Type.String({
      maxLength: 260,
      description:
        "Address at which readers open the archive, such as `https://archive.example.org`, without a path. It is " +
        "used for OpenID logins, absolute links and notifications.",
      "x-absent": "the address of each request",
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
          pattern: "^https://[^/?#@]+$",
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
        "client. `false`: clients can connect directly and could forge that header.",
      "x-absent": "`true`",
    }),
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
            "Name of the primary, such as that of its pod. A process whose environment variable `ARCHIVE_MEMBER` has another value is a read replica.",
        }),
        url: Type.String({
          pattern: "^https://[^/?#@]+$",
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
          Type.Array(Type.String({ pattern: "^https://[^/?#@]+$", maxLength: 512 }), {
            maxItems: 64,
            description:
              "`listen.federation` of each read replica: `https://HOST:PORT`. A primary that lost its volume restores its files from them when it starts.",
            "x-absent": "the pods of the same StatefulSet",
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
  notifications: Type.Optional(
    Type.Object(
      {
        webhookFile: Type.Optional(
          Type.String({
            ...PATH,
            description: "File with a URL to which each notification is posted as JSON.",
            "x-absent": "none",
          }),
        ),
        webhookFormat: Type.Optional(
          Type.Union([Type.Literal("json"), Type.Literal("teams"), Type.Literal("discord"), Type.Literal("slack")], {
            description: "Format of the webhook's requests.",
            "x-absent": "that of the service in the URL, or else `json`",
          }),
        ),
        email: Type.Optional(
          Type.Object(
            {
              serverFile: Type.String({
                ...PATH,
                description: "File with the URL of the mail server: `smtps://USER:PASSWORD@HOST`.",
              }),
              from: Type.String({ minLength: 3, maxLength: 320, description: "Sender address." }),
              to: Type.Array(Type.String({ minLength: 3, maxLength: 320 }), {
                minItems: 1,
                maxItems: 16,
                description: "Recipient addresses.",
              }),
              heloName: Type.Optional(
                Type.String({
                  pattern: "^[A-Za-z0-9][-.A-Za-z0-9]*$",
                  maxLength: 253,
                  description: "Host name with which the node greets the mail server (`EHLO`).",
                  "x-absent":
                    "the first fully qualified name among that of the machine, the host of `publicUrl` and the domain of `from`",
                }),
              ),
            },
            { description: "Notifications by e-mail.", "x-absent": "none" },
          ),
        ),
      },
      {
        description:
          "Who is notified when a crawl ends, fails or is blocked, a backup fails, or a peer is unreachable for five minutes.",
        "x-absent": "no notifications",
      },
    ),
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
                "x-absent": "the public CAs",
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
      uploadBytes: Type.Integer({ minimum: 1, description: "Maximum size of an upload." }),
      concurrentUploads: Type.Integer({
        minimum: 1,
        maximum: 256,
        description: "Concurrent uploads. Additional ones get 503 with `Retry-After`.",
      }),
      reserveBytes: Type.Integer({
        minimum: 0,
        description: "Uploads stop when less than this is free on the volume.",
      }),
    },
    { description: "Limits of uploads, in bytes." },
  ),
  logLevel: Type.Union([Type.Literal("debug"), Type.Literal("info"), Type.Literal("warn"), Type.Literal("error")], {
    description: "Minimum level of logged messages.",
  }),
});
export type NodeConfig = Static<typeof NodeConfigSchema>;
export type BackupConfig = NonNullable<NodeConfig["backup"]>;

export const DEFAULT_LIMITS: NodeConfig["limits"] = {
  uploadBytes: 64 * 1024 ** 3,
  concurrentUploads: 8,
  reserveBytes: 256 * 1024 ** 2,
};
