/** What commands, forms and the HTTP API ask of a campaign, as JSON, and the defaults of a new one. */

import Type, { type Static } from "typebox";
import { Sha256Hex } from "../../contract/cryptography/sha256.ts";
import { NodeIdSchema } from "../../contract/documents/documents.ts";
import { CAMPAIGN_LIMITS, CampaignSettingSchema, NO_LIMIT } from "../../contract/settings/campaign.ts";
import {
  byOption,
  CAPTURE_BOUNDS,
  CAPTURE_DECLARATIONS,
  SWITCH_SCHEMAS,
} from "../../contract/settings/capture-options.ts";
import {
  type CrawlConfig,
  CrawlConfigSchema,
  DEFAULT_CAMPAIGN_LIMITS,
  DEFAULT_POLITENESS,
} from "../../contract/settings/crawls.ts";
import { NAME } from "../../contract/settings/fields.ts";
import { ParticipationSchema } from "../../contract/settings/participations.ts";
import { SITE_STATES } from "./campaign-view.ts";

export const isLimit = (amount: number | undefined): amount is number => amount !== undefined && amount < NO_LIMIT;

export function newEntry(name: string, collection: string): CrawlConfig {
  return {
    ...{ name, collection, seeds: [], scope: "Prefix", campaign: {}, ...DEFAULT_POLITENESS },
    ...DEFAULT_CAMPAIGN_LIMITS,
  };
}

/** Of a list of seeds as it is sent, so after any compression. */
export const SEED_LIST_BYTES = 32 * 1024 ** 2;

export const SeedChangeSchema = Type.Object({
  added: Type.Integer({ minimum: 0 }),
  removed: Type.Integer({ minimum: 0 }),
  skipped: Type.Integer({ minimum: 0, description: "Entries that are not web URLs." }),
  skippedExamples: Type.Array(Type.String()),
});

const CLOSED = { additionalProperties: false } as const;
const { exclude, browser, interact, networks } = CrawlConfigSchema.properties;
const { capacity, leaseSeconds } = CampaignSettingSchema.properties;
const limit = (description: string) => Type.Optional(Type.Integer({ minimum: 1, description }));
const removableLimit = (description: string, minimum = 1) =>
  Type.Optional(
    Type.Union([Type.Integer({ minimum }), Type.Null()], { description: `${description} \`null\`: no limit.` }),
  );
const text = (maxLength: number, description: string) =>
  Type.Optional(Type.Union([Type.String({ maxLength }), Type.Null()], { description }));

export const OptionsSchema = Type.Object(
  {
    scope: Type.Optional(Type.Enum(["Page", "Prefix", "Host", "Domain"], { description: "Which links are followed." })),
    ...byOption(CAPTURE_BOUNDS, (name) => {
      const { minimum, description, inCampaigns = description } = CAPTURE_DECLARATIONS[name];
      return removableLimit(inCampaigns, minimum);
    }),
    exclude,
    schedule: text(128, "Cron with five fields. `null`: it runs once."),
    timeZone: text(64, "IANA name, such as `Europe/Berlin`, for `schedule`. `null`: UTC."),
    ...SWITCH_SCHEMAS,
    browser,
    interact,
    hostLimits: Type.Optional(
      Type.Object({ pages: limit("Pages per host."), bytes: limit("Bytes received per host.") }, CLOSED),
    ),
    limits: Type.Optional(
      Type.Object(
        {
          pages: removableLimit("Pages."),
          bytes: removableLimit("Bytes received."),
          seconds: removableLimit("Duration."),
        },
        {
          ...CLOSED,
          description: "Of each participant in each run, unless it has its own. It can only lower `bytes`.",
        },
      ),
    ),
    delayMs: Type.Optional(Type.Integer({ minimum: 0, description: "Between two requests to a host." })),
    group: text(63, "Invites the approved members of this group, also later ones. `null`: none. For administrators."),
    leaseSeconds,
    capacity,
    session: text(63, "A saved login, which only this archive uses. `null`: none."),
    publish: CrawlConfigSchema.properties.publish,
    networks,
  },
  CLOSED,
);
export type Options = Static<typeof OptionsSchema>;

const Peers = Type.Array(NodeIdSchema, {
  maxItems: CAMPAIGN_LIMITS.invited,
  description: "Node ids of trusted peers.",
});

export const CreationSchema = Type.Object(
  {
    name: Type.Optional(Type.String({ ...NAME, description: "Generated if absent." })),
    collection: Type.Optional(Type.String({ ...NAME, description: "In which the files are stored." })),
    invite: Type.Optional(Peers),
    ...OptionsSchema.properties,
  },
  CLOSED,
);
export type Creation = Static<typeof CreationSchema>;

/** The others are secrets, or are set only in files and manifests. */
export const OWN_TERMS = [
  "capacity",
  "limits",
  "acceptChanges",
  "networks",
  "browser",
  "keepAll",
  "minDelayMs",
  "session",
  "publish",
  "suspend",
] as const;
export const OwnTermsSchema = Type.Pick(ParticipationSchema, [...OWN_TERMS], CLOSED);
export type OwnTerms = Static<typeof OwnTermsSchema>;

export const AcceptanceSchema = Type.Object(
  {
    name: Type.Optional(Type.String({ ...NAME, description: "Local name. Default: the owner's." })),
    collection: Type.Optional(Type.String({ ...NAME, description: "Local name of the owner's collection." })),
    digest: Type.Optional(Type.String({ ...Sha256Hex, description: "Of the offer. Refuses one that has changed." })),
    ...OwnTermsSchema.properties,
  },
  CLOSED,
);

export const SiteQuerySchema = Type.Object(
  {
    run: Type.Optional(Type.Integer({ minimum: 0, maximum: 8.64e15, description: "Default: the current run." })),
    state: Type.Optional(Type.Enum(SITE_STATES)),
    crawler: Type.Optional(NodeIdSchema),
    text: Type.Optional(Type.String({ maxLength: 255, description: "Part of the site's name." })),
    hasProblems: Type.Optional(Type.Boolean({ description: "Only sites that are refused, blocked or have problems." })),
    after: Type.Optional(Type.String({ maxLength: 255, description: "The last site of the previous page." })),
    limit: Type.Integer({ minimum: 1, maximum: 5_000, default: 100 }),
  },
  CLOSED,
);

export const COMMAND_ACTIONS = [
  "pause",
  "resume",
  "stop",
  "start",
  "retry",
  "continue",
  "invite",
  "uninvite",
  "assign",
  "unassign",
  "use-browser",
  "no-browser",
] as const;

export const CommandSchema = Type.Object(
  {
    action: Type.Enum(COMMAND_ACTIONS),
    onlyChanges: Type.Optional(
      Type.Boolean({ description: "For `start`: stores revisits for unchanged content, as a scheduled run does." }),
    ),
    peers: Type.Optional(
      Type.Array(NodeIdSchema, {
        maxItems: CAMPAIGN_LIMITS.invited,
        description: "For `invite` and `uninvite`. Exactly one for `assign`.",
      }),
    ),
    sites: Type.Optional(
      Type.Array(Type.String({ minLength: 1, maxLength: 2_048 }), {
        maxItems: CAMPAIGN_LIMITS.listedSites,
        description: "For `assign`, `unassign`, `use-browser` and `no-browser`.",
      }),
    ),
  },
  CLOSED,
);
export type CampaignCommand = Static<typeof CommandSchema>;
