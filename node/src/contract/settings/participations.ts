/** Entries of the kind `participations`: the campaigns of peers in which this archive takes part, and on which terms. */
import Type, { type Static } from "typebox";
import { Sha256Hex } from "../cryptography/sha256.ts";
import { CAMPAIGN_DEFAULTS, CAMPAIGN_LIMITS } from "./campaign.ts";
import { RESERVED_COLLECTION_NAMES } from "./collections.ts";
import { CrawlConfigSchema, CrawlNetworksSchema, headersProblem } from "./crawls.ts";
import type { EntryKind, FieldProblem, Members } from "./entry-kind.ts";
import { NAME } from "./fields.ts";

const { session, publish, headers, proxy, ignoreRobots, userAgent, contact } = CrawlConfigSchema.properties;
const limit = (description: string) =>
  Type.Optional(Type.Integer({ minimum: 1, description, "x-absent": "the limit of the campaign" }));

export const ParticipationSchema = Type.Object({
  name: Type.String({ ...NAME, description: "Name of the campaign in this archive. No crawl may have it." }),
  peer: Type.String({ ...Sha256Hex, description: "Node id of the owner, which must be a trusted peer." }),
  campaign: Type.String({ ...NAME, description: "Name of the crawl at the owner." }),
  collection: Type.String({ ...NAME, description: "Local name of the mirror of the owner's collection." }),
  capacity: Type.Optional(
    Type.Integer({
      minimum: 0,
      maximum: CAMPAIGN_LIMITS.capacity,
      description: "Sites that this archive crawls at a time. Its share of the work is proportional.",
      "x-absent": String(CAMPAIGN_DEFAULTS.capacity),
    }),
  ),
  limits: Type.Optional(
    Type.Object(
      {
        pages: limit("Pages."),
        bytes: limit("Bytes received. If the limit of the campaign is lower, that applies."),
        seconds: limit("Duration."),
      },
      {
        description: "This archive takes no more work in a run when it reaches one of these.",
        "x-absent": "those of the campaign",
      },
    ),
  ),
  acceptChanges: Type.Optional(
    Type.Boolean({
      description: "Approves new seeds, wider terms and further runs in advance, but no new `steps`.",
      "x-absent": "the first definition is approved, and later additions wait for an administrator",
    }),
  ),
  acceptSteps: Type.Optional(
    Type.Boolean({
      description:
        "With `acceptChanges`: also approves new `steps`, with which the owner can make this archive change sites.",
      "x-absent": "`false`",
    }),
  ),
  networks: Type.Optional(
    Type.Array(CrawlNetworksSchema.items, {
      maxItems: 100,
      description: "Private networks in which seeds may be, such as `10.1.0.0/16`.",
      "x-absent": "only public addresses",
    }),
  ),
  browser: Type.Optional(
    Type.Boolean({ description: "Takes sites that need a browser, if this archive has one.", "x-absent": "true" }),
  ),
  keepAll: Type.Optional(
    Type.Boolean({
      description: "Copies all files of the collection that this archive may hold.",
      "x-absent": "only its own files, second copies, and earlier files of the sites that it crawls again",
    }),
  ),
  minDelayMs: Type.Optional(
    Type.Integer({
      minimum: 0,
      description: "Least delay between two requests to a host, in milliseconds.",
      "x-absent": "the delay of the campaign",
    }),
  ),
  session,
  publish,
  headers,
  proxy,
  ignoreRobots,
  userAgent,
  contact,
  suspend: Type.Optional(Type.Boolean({ description: "Crawls nothing for the campaign.", "x-absent": "false" })),
});
export type Participation = Static<typeof ParticipationSchema>;

export const PARTICIPATIONS: EntryKind<Participation> = {
  schema: ParticipationSchema,
  editKind: "participation",
  keyOf: ({ name }) => name,
  keyField: "name",
  problemOf: (entry) => collectionProblem(entry) ?? headersProblem(entry),
  fallback: withRestrictionsOf,
};

function collectionProblem({ collection }: Participation): FieldProblem | undefined {
  if (!(RESERVED_COLLECTION_NAMES as readonly string[]).includes(collection)) return undefined;
  return { path: "/collection", problem: `the name "${collection}" is reserved for a path of the node` };
}

/** A suspension, fewer networks and the end of an advance approval apply even if the rest of the entry is invalid. */
function withRestrictionsOf(valid: Participation | undefined, written: Members): Participation | undefined {
  if (valid === undefined) return undefined;
  const { networks, suspend = false, acceptChanges, acceptSteps } = written;
  return {
    ...valid,
    networks: (valid.networks ?? []).filter((network) => Array.isArray(networks) && networks.includes(network)),
    acceptChanges: valid.acceptChanges === true && acceptChanges === true,
    ...(valid.acceptSteps && { acceptSteps: acceptSteps === true }),
    ...(suspend !== false && { suspend: true }),
  };
}
