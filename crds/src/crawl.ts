/**
 * Kind Crawl: a crawl at one ArchiveNode, or a campaign of several archives. Its author need not be allowed to change
 * archives, so it names no Secret, and uses only what `spec.allowInCrawls` of each archive lists.
 */

import type { Static } from "typebox";
import { collectionName } from "./archive-node/collection.ts";
import { CrawlStatusSchema } from "./crawl/status.ts";
import type { DeepReadonly, KindDefinition, KubernetesObject } from "./kind.ts";
import {
  captureOptions,
  crawlLimits,
  encoding,
  excludedUrls,
  headers,
  hostLimits,
  ignoreRobots,
  interact,
  politeness,
  publish,
  readOnlyPosts,
  scope,
  steps,
  userAgent,
} from "./schema/crawl-fields.ts";
import { durationRangeRule } from "./schema/durations.ts";
import {
  cron,
  duration,
  groupName,
  labelName,
  labelSelector,
  NAME_IN_ARCHIVE,
  objectName,
  reference,
  timeZone,
  url,
} from "./schema/formats.ts";
import type { JsonSchema } from "./schema/json-schema.ts";
import { cronRule, selectorRule } from "./schema/meaning.ts";
import {
  atomicList,
  boolean,
  type CelRule,
  cel,
  type Docs,
  integer,
  mapList,
  object,
  set,
  string,
} from "./schema/structure.ts";

/** The owner of a campaign decides these. */
const OF_OWNER = ["seeds", "seedsRefs", "scope", "depth", "exclude", "hostLimits", "schedule", "steps"];
const OF_CAMPAIGN = ["invite", "assign", "lease"];

const SPEC_RULES: readonly CelRule[] = [
  cel({
    id: "crawl-object-nodes",
    rule: "has(self.nodes) != has(self.nodeSelector)",
    message: "exactly one of nodes and nodeSelector must be set",
  }),
  cel({
    id: "crawl-object-seeds",
    rule: "has(self.seeds) || has(self.seedsRefs) || has(self.join)",
    message: "a Crawl needs something to fetch: set seeds, seedsRefs or join",
    fieldPath: ".seeds",
    reason: "FieldValueRequired",
  }),
  cel({
    id: "crawl-object-join-alone",
    rule: `!has(self.join) || !(${[...OF_OWNER, ...OF_CAMPAIGN].map((field) => `has(self.${field})`).join(" || ")})`,
    message: `with join, the owner of the campaign decides these fields; remove them: ${[...OF_OWNER, ...OF_CAMPAIGN].join(", ")}`,
    fieldPath: ".join",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "crawl-object-group-without-join",
    rule: "!has(self.group) || !has(self.join)",
    message: "with join, the owner of the campaign decides who is invited; remove group",
    fieldPath: ".group",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "crawl-object-time-zone-without-join",
    rule: "!has(self.timeZone) || !has(self.join)",
    message: "with join, the owner of the campaign decides the schedule; remove timeZone",
    fieldPath: ".timeZone",
    reason: "FieldValueForbidden",
  }),
  ...Object.keys(captureOptions)
    .filter((field) => !OF_OWNER.includes(field))
    .map((field) =>
      cel({
        id: `crawl-object-${field.replace(/[A-Z]/g, "-$&").toLowerCase()}-without-join`,
        rule: `!has(self.${field}) || !has(self.join)`,
        message: `with join, the owner of the campaign decides the scope; remove ${field}`,
        fieldPath: `.${field}`,
        reason: "FieldValueForbidden",
      }),
    ),
  cel({
    id: "crawl-object-posts-without-join",
    rule: "!has(self.readOnlyPosts) || !has(self.join)",
    message: "with join, no POST addresses can be allowed; remove readOnlyPosts",
    fieldPath: ".readOnlyPosts",
    reason: "FieldValueForbidden",
  }),
  cel({
    id: "crawl-object-join-stays",
    rule: "has(self.join) == has(oldSelf.join)",
    message: "join cannot be added or removed after creation: create a new Crawl",
    fieldPath: ".join",
    reason: "FieldValueForbidden",
  }),
];

/** Adds to the description of a field which list of an ArchiveNode permits it. */
function ifListed<S extends object>(field: S, what: string, list: string): S {
  const { description } = field as JsonSchema;
  return {
    ...field,
    description: `${description} Each ArchiveNode must list the ${what} in \`spec.allowInCrawls.${list}\`.`,
  };
}

const capacity = (docs: Docs) => integer(docs, { minimum: 0, maximum: 256 });

const nodes = mapList(
  {
    description: "The ArchiveNodes that run it. Several make it a campaign, which the first one owns.",
    absent: "`nodeSelector` must be set.",
  },
  "name",
  object(
    { description: "One ArchiveNode." },
    {
      required: { name: objectName({ description: "Its name, in this namespace." }) },
      optional: {
        capacity: capacity({ description: "Its capacity in a campaign.", absent: "`spec.capacity`." }),
        collection: collectionName(
          "crawl-object-node-collection",
          "nodes[].collection",
          "The collection at this archive, in place of `spec.collection`.",
        ),
      },
    },
  ),
  { minItems: 1, maxItems: 32 },
);

const assign = mapList(
  { description: "Gives sites to certain participants, such as those in `status.refusedSites`.", absent: "None." },
  "site",
  object(
    {
      description: "One site.",
      cel: [
        cel({
          id: "crawl-object-assign-one-of",
          rule: "has(self.node) != has(self.peer)",
          message: "each item of assign must have exactly one of node and peer",
        }),
      ],
    },
    {
      required: {
        site: string(
          { description: "Its registered domain or address, such as `example.org`." },
          {
            maxLength: 255,
            pattern: "^([-a-z0-9._]+|\\[[0-9a-f:]+\\])$",
            expected: "a domain or an address in lower case, such as example.org, without https://",
          },
        ),
      },
      optional: {
        node: objectName({ description: "One of the ArchiveNodes." }),
        peer: objectName({ description: "One of the invited FederationPeers." }),
      },
    },
  ),
  { maxItems: 256 },
);

const join = object(
  {
    description:
      "Accepts the campaign of another archive, which must have invited the ArchiveNodes. `spec.allowInCrawls.peers` of each must list the peer. The campaign's `interact` applies.",
    absent: "The Crawl has its own seeds.",
  },
  {
    required: {
      peerRef: reference({ description: "FederationPeer of the owner." }),
      campaign: string({ description: "Name of the campaign at its owner." }, { minLength: 1, ...NAME_IN_ARCHIVE }),
    },
    optional: {
      acceptChanges: boolean({
        description:
          "Approves new seeds, runs started by hand and wider terms, such as higher limits, in advance, but no `steps`.",
        absent: "They need the approval of an administrator of the archive.",
      }),
      privateNetworks: boolean({
        description:
          "Also fetches sites in `spec.allowInCrawls.networks` of the ArchiveNodes. The owner chooses the seeds and gets the files, so it can then read those networks.",
        absent: "Only public addresses.",
      }),
    },
  },
);

export const CrawlSpecSchema = object(
  { description: "What to crawl, when and where.", cel: SPEC_RULES },
  {
    required: {
      collection: collectionName(
        "crawl-object-collection",
        "collection",
        "Collection that receives the files. `spec.allowInCrawls.collections` of each ArchiveNode must list it. At the other participants of a campaign, it is a mirror of the owner's collection.",
      ),
    },
    optional: {
      title: string(
        {
          description: "What the archive's pages and notifications call the crawl. Not for campaigns.",
          absent: "Its name.",
        },
        { minLength: 1, maxLength: 200 },
      ),
      nodes,
      nodeSelector: labelSelector({
        description:
          "The ArchiveNodes that run it; `{}` matches all. Several make it a campaign. A new Crawl is owned by the first by name that allows it. At most 32 take part.",
        absent: "`nodes` must be set.",
        cel: [selectorRule("crawl-object-node-selector-expressions", "nodeSelector")],
      }),
      seeds: set(
        { description: "Seed URLs.", absent: "`seedsRefs` or `join` must be set." },
        url({ description: "URL." }),
        { minItems: 1, maxItems: 1000 },
      ),
      seedsRefs: atomicList(
        {
          description:
            "ConfigMaps whose key `seeds` has more URLs, one per line. A ConfigMap holds 1 MiB: about 30,000 URLs, or 150,000 compressed with gzip.",
          absent: "Only `seeds`.",
        },
        reference({ description: "ConfigMap." }),
        { minItems: 1, maxItems: 16 },
      ),
      encoding,
      scope,
      ...captureOptions,
      exclude: excludedUrls,
      limits: {
        ...crawlLimits,
        description:
          "A run ends at any of these limits. In a campaign, they apply to each participant, and the run stays open while sites remain.",
        "x-absent": "10,000 pages, 10 GiB, 24 hours. A campaign has none. With `join`, those of the campaign.",
      },
      hostLimits: { ...hostLimits, "x-absent": "None. A campaign has 10,000 pages and 10 GiB." },
      politeness: {
        ...politeness,
        description: "Rate limits per host. With `join`, those of the campaign apply, unless `delay` is longer.",
      },
      schedule: cron(cronRule("crawl-object-schedule", "schedule"), {
        description: "When to crawl, in `timeZone`.",
        absent:
          "Once. A crawl at one archive starts again when its seeds, scope, depth, collection, `linkedPages`, `browser` or `session` change.",
      }),
      timeZone: timeZone("crawl-object-time-zone", "timeZone"),
      suspend: boolean({ description: "Pauses the crawl and its schedule.", absent: "false." }),
      browser: boolean({
        description: "Open pages in Chromium, in the browser pods of the ArchiveNodes.",
        absent: "Scripts are not run. With `join`, the campaign decides.",
      }),
      interact,
      readOnlyPosts,
      steps: steps("crawl-object-one-step", "steps"),
      session: labelName({
        description: "Saved login. Each ArchiveNode needs it, and must list it in `spec.allowInCrawls.sessions`.",
        absent: "The crawl is not logged in.",
      }),
      publish,
      headers: ifListed(headers, "names", "headers"),
      userAgent: ifListed(userAgent, "value", "userAgents"),
      ignoreRobots: ifListed(ignoreRobots, "hosts", "ignoreRobots"),
      proxy: labelName({
        description: "Name of a proxy in `spec.allowInCrawls.proxies`. Each ArchiveNode uses its own of that name.",
        absent: "That of the archive, if it has one.",
      }),
      capacity: capacity({
        description: "Sites that each ArchiveNode of a campaign crawls at a time. Work is divided in this proportion.",
        absent: "8.",
      }),
      invite: atomicList(
        {
          description:
            "Archives that are invited to the campaign. `spec.allowInCrawls.peers` of its owner must list them.",
          absent: "None.",
        },
        reference({ description: "FederationPeer." }),
        { maxItems: 32 },
      ),
      group: groupName({
        description:
          "A group of the owner. Up to 64 members are invited while the owner has approved them, also those that join later. `spec.allowInCrawls.groups` of the owner must list the group.",
        absent: "None.",
      }),
      assign,
      lease: duration({
        description: "How long a silent participant keeps its sites.",
        absent: "`10m`.",
        cel: [durationRangeRule("crawl-object-lease-range", "lease", { min: "5s", max: "24h" })],
      }),
      join,
    },
  },
);

const ROOT_RULES: readonly CelRule[] = [
  cel({
    id: "crawl-object-name",
    rule: "self.metadata.name.size() <= 50 && !self.metadata.name.contains('.')",
    message: "metadata.name must have at most 50 characters and no dot, because it is part of the name in the archive",
  }),
];

export const CrawlDefinition = {
  kind: "Crawl",
  plural: "crawls",
  singular: "crawl",
  shortNames: [],
  description: "A crawl at one archive, or a campaign of several.",
  spec: CrawlSpecSchema,
  status: CrawlStatusSchema,
  rootRules: ROOT_RULES,
  columns: [
    { name: "Phase", type: "string", jsonPath: ".status.phase" },
    { name: "Pages", type: "integer", jsonPath: ".status.pages" },
    { name: "Bytes", type: "integer", jsonPath: ".status.bytes" },
    { name: "Failures", type: "integer", jsonPath: ".status.failures" },
    // As text: kubectl shows a date in the future as <invalid>.
    { name: "NextRun", type: "string", jsonPath: ".status.nextRun" },
    { name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" },
    { name: "Sites", type: "string", jsonPath: ".status.sites.summary", priority: 1 },
    { name: "Owner", type: "string", jsonPath: ".status.owner.name", priority: 1 },
    { name: "Schedule", type: "string", jsonPath: ".spec.schedule", priority: 1 },
    { name: "Reason", type: "string", jsonPath: '.status.conditions[?(@.type=="Ready")].reason', priority: 1 },
  ],
} as const satisfies KindDefinition;

export type CrawlSpec = DeepReadonly<Static<typeof CrawlSpecSchema>>;
export type CrawlStatus = DeepReadonly<Static<typeof CrawlStatusSchema>>;
export type Crawl = KubernetesObject<"Crawl", CrawlSpec, CrawlStatus>;
