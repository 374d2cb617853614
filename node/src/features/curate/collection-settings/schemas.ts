/** The inputs and results of the operations on collections. */
import Type, { type Static } from "typebox";
import { CollectionRulesSchema } from "../../../contract/collections/collection-rules.ts";
import { CollectionDescriptionSchema } from "../../../contract/collections/collection-settings.ts";
import { CustodySchema } from "../../../contract/collections/custody.ts";
import { CollectionConfigSchema } from "../../../contract/settings/collections.ts";
import { NAME } from "../../../contract/settings/fields.ts";
import { DAY_SECONDS } from "../../../contract/time-units.ts";
import { OwnerSchema } from "../../../operations/setting-operations.ts";

export const MAX_EMBARGO_DAYS = 36_500;

/** Without a pattern, so that the operation can say what is wrong with a name. */
export const TypedName = Type.String({ minLength: 1, maxLength: 63, description: "Name of the collection" });

/** A default would replace the stored value of a member that was left out. */
function optionalText(field: "title" | "text" | "language" | "contact") {
  const { default: _default, ...constraints } = CollectionDescriptionSchema.properties[field] as { default?: string };
  return Type.Optional(Type.String(constraints));
}

export const DescriptionChangeSchema = Type.Object(
  {
    ...CollectionDescriptionSchema.properties,
    title: optionalText("title"),
    text: optionalText("text"),
    language: optionalText("language"),
    contact: optionalText("contact"),
  },
  { additionalProperties: false, description: "What readers are told about it" },
);
export type DescriptionChange = Static<typeof DescriptionChangeSchema>;

const rules = CollectionRulesSchema.properties;
const custody = CustodySchema.properties;

export const CollectionChangeSchema = Type.Object({
  name: TypedName,
  publicName: Type.Optional(
    Type.String({
      maxLength: NAME.maxLength,
      description:
        "Another name for readers. Empty: none. Former ones keep working. Only an administrator of the whole archive changes it",
    }),
  ),
  access: Type.Optional(rules.access),
  embargoSeconds: Type.Optional(
    Type.Integer({
      minimum: 0,
      maximum: MAX_EMBARGO_DAYS * DAY_SECONDS,
      description: "Captures younger than this are hidden. 0: no embargo",
    }),
  ),
  exclude: Type.Optional(rules.exclude),
  visibilityRules: rules.visibilityRules,
  networks: rules.networks,
  fullText: Type.Optional(Type.Boolean({ description: "Whether the text of its pages is indexed and searched" })),
  quota: Type.Optional(
    Type.Union([Type.Literal("none"), Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })], {
      description: "Bytes that its files may take, or `none`. Only an administrator of the whole archive raises it",
    }),
  ),
  group: Type.Optional(
    Type.String({ maxLength: NAME.maxLength, description: "The group that keeps copies of it. Empty: none" }),
  ),
  custodians: custody.custodians,
  holders: Type.Optional(
    Type.Union([Type.Literal("all"), Type.Required(CustodySchema).properties.holders], {
      description:
        "Node ids of the only peers that may mirror it besides its custodians and campaign participants, or `all`",
    }),
  ),
  copies: Type.Optional(
    Type.Object(custody.copies.properties, {
      additionalProperties: false,
      description: "How many archives should hold each file. It is replaced as a whole",
    }),
  ),
  description: Type.Optional(DescriptionChangeSchema),
});
export type CollectionChange = Static<typeof CollectionChangeSchema>;

export const CollectionViewSchema = Type.Object({
  ...Type.Required(CollectionChangeSchema).properties,
  publicName: Type.Optional(Type.String({ description: "The name that the links of its pages use, if not its own" })),
  formerNames: Type.Optional(
    Type.Array(Type.String(), { description: "Earlier public names, which still lead to it" }),
  ),
  nameWarning: Type.Optional(Type.String({ description: "If `/NAME` is a page of the archive. In English" })),
  embargoSeconds: rules.embargoSeconds,
  quota: CollectionChangeSchema.properties.quota,
  group: custody.group,
  description: CollectionDescriptionSchema,
  owner: OwnerSchema,
  isClosed: Type.Boolean({ description: "It is private, whatever `access` says, because its latest rules are lost" }),
});
export type CollectionView = Static<typeof CollectionViewSchema>;

export const CollectionEntrySchema = Type.Object({
  key: TypedName,
  owner: OwnerSchema,
  value: Type.Object({
    ...CollectionConfigSchema.properties,
    publicNames: Type.Optional(Type.Array(Type.String(), { description: "Its present and former public names" })),
    mirror: Type.Optional(
      Type.Object(
        {
          owner: Type.String({ description: "Node id" }),
          collection: Type.String({ description: "The owner's name for the collection" }),
        },
        { description: "Present if another archive owns it" },
      ),
    ),
  }),
});
