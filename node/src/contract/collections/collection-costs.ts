/** What a collection may cost here: whether its text is indexed, and its quota. Peers never get these. Pure. */
import Type, { type Static } from "typebox";

export const CollectionCostsSchema = Type.Object({
  fullText: Type.Optional(
    Type.Boolean({
      description:
        "`false`: the text of its pages is not indexed or searched. Captures are still found by URL. " +
        "See [Search](../understand/search.md#switch-off-full-text).",
      "x-absent": "true",
    }),
  ),
  quota: Type.Optional(
    Type.Integer({
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      description: "Bytes that its files may take. See [Quotas](collections.md#quotas).",
      "x-absent": "no limit",
    }),
  ),
});
export type CollectionCosts = Static<typeof CollectionCostsSchema>;

/** Only the members of this setting that are valid and not the default. */
export function costsOf(entry: { readonly fullText?: unknown; readonly quota?: unknown }): CollectionCosts {
  const { fullText, quota } = entry;
  const isSize = typeof quota === "number" && Number.isSafeInteger(quota) && quota >= 0;
  return { ...(fullText === false && { fullText }), ...(isSize && { quota }) };
}

/** The names of the collections whose full text is switched off. */
export function withoutFullText(collections: readonly (CollectionCosts & { readonly name: string })[]): string[] {
  return collections.flatMap(({ name, fullText }) => (fullText === false ? name : []));
}
