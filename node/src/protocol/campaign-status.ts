/** A campaign and an invitation in the HTTP API and in commands. Both contain the terms of the signed definition. */
import Type, { type Static } from "typebox";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { SETTING_OWNERS } from "../contract/settings/kinds.ts";
import { OwnTermsSchema } from "../model/crawls/campaign-requests.ts";
import { CampaignProgressSchema } from "../model/crawls/campaign-view.ts";
import { SignedDefinitionSchema } from "./campaign.ts";

const Terms = SignedDefinitionSchema.properties.definition.properties.terms;
const Count = Type.Integer({ minimum: 0 });
const Digest = Type.String({ description: "Identifies these seeds and terms." });
const BrowserSites = Type.Integer({ minimum: 0, description: "Sites that need a browser." });
const Invited = Type.Array(NodeIdSchema, { description: "Without the owner." });
const Names = Type.Record(Type.String(), Type.String(), { description: "Names of the archives, by node id." });

export const CampaignStatusSchema = Type.Object({
  name: Type.String({ description: "In this archive." }),
  role: Type.Enum(["owner", "participant"]),
  managedBy: Type.Enum([...SETTING_OWNERS], { description: "Who can change its entry here." }),
  self: Type.String({ description: "The node id of this archive." }),
  owner: NodeIdSchema,
  campaign: Type.String({ description: "Its name at the owner." }),
  collection: Type.String({ description: "In this archive." }),
  capacity: Type.Integer({ minimum: 0, description: "Sites that this archive crawls at a time." }),
  ownTerms: Type.Optional(OwnTermsSchema),
  group: Type.Optional(
    Type.Object(
      {
        name: Type.String(),
        leftOut: Type.Array(Type.Object({ nodeId: NodeIdSchema, reason: Type.Enum(["not-approved", "too-many"]) }), {
          description: "Its members that are not invited.",
        }),
      },
      { description: "At the owner: the group that it invites." },
    ),
  ),
  problem: Type.Optional(Type.String({ description: "Why its definition is missing or outdated." })),
  ended: Type.Optional(Type.Enum(["deleted", "uninvited", "owner-untrusted", "unsupported"])),
  definition: Type.Optional(
    Type.Object({
      version: Type.Integer({ minimum: 0, description: "`progress` is current if it has the same." }),
      terms: Terms,
      seeds: Count,
      sites: Count,
      browser: Type.Boolean({ description: "All sites need a browser." }),
      browserSites: BrowserSites,
      invited: Invited,
      leaseSeconds: Count,
      paused: Type.Boolean(),
    }),
  ),
  pending: Type.Optional(
    Type.Object(
      {
        sites: Type.Integer({ minimum: 0, description: "Sites that are new or have new seeds." }),
        terms: Type.Array(Type.String(), {
          description: "Names of the terms that became wider. `new-run`: the owner has started the campaign again.",
        }),
        approvedTerms: Type.Optional(Terms),
        digest: Digest,
      },
      { description: "What waits for this archive's approval." },
    ),
  ),
  progress: Type.Optional(CampaignProgressSchema),
  names: Names,
});
export type CampaignStatus = Static<typeof CampaignStatusSchema>;

const OfferSchema = Type.Object({
  owner: NodeIdSchema,
  campaign: Type.String(),
  terms: Terms,
  seeds: Count,
  sites: Count,
  browserSites: BrowserSites,
  invited: Invited,
  estimate: Type.Object(
    {
      pages: Count,
      bytes: Count,
      basis: Type.Enum(["measured", "assumed"], { description: "Finished sites, or typical sizes." }),
      measuredSites: Type.Optional(Count),
    },
    { description: "Of one run, for all participants together." },
  ),
  digest: Digest,
  local: Type.Optional(Type.String({ description: "Its name here, if this archive takes part." })),
});
export type Offer = Static<typeof OfferSchema>;

export const OffersSchema = Type.Object({
  offers: Type.Array(OfferSchema),
  unanswered: Type.Array(NodeIdSchema, { description: "Trusted peers that did not respond." }),
  names: Names,
});
export type Offers = Static<typeof OffersSchema>;
