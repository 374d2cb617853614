/** Adoptions: a member claims the collection of a lost owner. The owner has signed nothing, so a claim grants nothing. */
import Type, { type Static } from "typebox";
import { recordedId } from "../contract/identity/recorded-id.ts";
import { NAME } from "../contract/settings/fields.ts";

/** An adopter leaves out earlier ones. */
export const MAX_ADOPTIONS = 4;

export const AdoptionSchema = Type.Object({
  /** The lost owner, and its name for the collection. */
  owner: recordedId<"document">(),
  collection: Type.String(NAME),
  /** The time of the adoption, and later than the owner's last record that the adopter had. */
  version: Type.Integer({ minimum: 0, maximum: 8.64e15 }),
});
export type Adoption = Static<typeof AdoptionSchema>;

/** Oldest first. */
export const AdoptionsSchema = Type.Array(AdoptionSchema, { maxItems: MAX_ADOPTIONS });
