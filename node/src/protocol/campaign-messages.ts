/** Requests and responses by which archives learn of campaigns and follow their definitions. */
import Type, { type Static } from "typebox";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { NAME } from "../contract/settings/fields.ts";
import { CampaignNoticeSchema, SignedDefinitionSchema } from "./campaign.ts";
import { SEED_BLOCK_BYTES } from "./campaign-seeds.ts";
import { CursorSchema } from "./document-messages.ts";

export const CAMPAIGN_DEFINITIONS = {
  offersPath: "/campaigns/offers",
  definitionPath: "/campaigns/definition",
  waitPath: "/campaigns/wait",
  seedsPath: "/campaigns/seeds",
  maxOffers: 100,
} as const;

const Name = Type.String(NAME);
const Count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

/** The sites that are finished in a run, and their size. */
const MeasuredSchema = Type.Object({ sites: Count, pages: Count, bytes: Count });
export type Measured = Static<typeof MeasuredSchema>;

export const CampaignOffersSchema = Type.Object({
  offers: Type.Array(Type.Object({ campaign: Name, measured: Type.Optional(MeasuredSchema) }), {
    maxItems: CAMPAIGN_DEFINITIONS.maxOffers,
  }),
});
export type WireOffers = Static<typeof CampaignOffersSchema>;

export const DefinitionQuerySchema = Type.Object({
  owner: NodeIdSchema,
  campaign: Name,
  after: Type.Optional(Type.Integer({ ...Count, description: "The version that the caller has" })),
  id: Type.Optional(Type.String({ maxLength: 32, description: "The `id` of that definition" })),
});
export type DefinitionQuery = Static<typeof DefinitionQuerySchema>;

/** With neither `signed` nor `notice`, the responding archive has the same version as the caller. */
export const DefinitionResponseSchema = Type.Object({
  ...CursorSchema.properties,
  signed: Type.Optional(SignedDefinitionSchema),
  notice: Type.Optional(CampaignNoticeSchema),
});
export type DefinitionResponse = Static<typeof DefinitionResponseSchema>;

export const SeedsQuerySchema = Type.Object({ owner: NodeIdSchema, campaign: Name, block: Sha256Hex });
export const SeedsResponseSchema = Type.Object({ block: Type.String({ maxLength: SEED_BLOCK_BYTES }) });
