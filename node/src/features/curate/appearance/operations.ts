/** The operations on the name, logo, colour and links of the archive. */

import Type, { type TOptional, type TString } from "typebox";
import { APPEARANCE_FIELDS, type AppearanceField } from "../../../contract/settings/appearance.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { OwnerSchema } from "../../../operations/setting-operations.ts";
import type { FeatureNeeds } from "./needs.ts";

const operation = operationsWith<FeatureNeeds>();

const Field = Type.Enum([...APPEARANCE_FIELDS], { description: "A field of `appearance` in the configuration file" });
/** The settings model validates the values that are not empty. */
const TEXTS = Object.fromEntries(APPEARANCE_FIELDS.map((field) => [field, Type.Optional(Type.String())]));
const Fields = Type.Object(TEXTS as Record<AppearanceField, TOptional<TString>>, {
  additionalProperties: false,
  description: "As `appearance` in the configuration file. An absent field stays, and an empty one is reset",
});

const version = { read: ({ appearance }: FeatureNeeds): unknown => appearance.rows() } as const;

export const APPEARANCE_OPERATIONS = {
  "appearance-show": operation.readOnly({
    summary: "The fields of the archive's appearance",
    output: Type.Array(
      Type.Object({ field: Field, value: Type.String({ description: "Empty: not set" }), owner: OwnerSchema }),
    ),
    version,
    run: async ({ appearance }) => appearance.rows(),
    http: { route: "GET /api/v1/appearance", list: { name: "fields", keyOf: ({ field }) => field } },
  }),
  "appearance-set": operation({
    summary: "Change fields of the archive's appearance",
    description: "Nothing is saved if one of the fields is refused.",
    input: Type.Object({ fields: Fields }),
    output: Type.Array(Field, { description: "The fields that have changed" }),
    version,
    run: ({ appearance }, { fields }, { author }) => appearance.change(fields, author),
    audit: (_input, changed) =>
      changed.length === 0 ? undefined : { action: "change-appearance", subject: changed.join(", ") },
    http: "PATCH /api/v1/appearance",
  }),
};
