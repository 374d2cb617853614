/** Whether the text of a collection's pages is indexed. Pure. */
import Type, { type Static } from "typebox";

export const IndexingSchema = Type.Object({
  fullText: Type.Optional(
    Type.Boolean({
      description:
        "`false`: the text of its pages is not indexed or searched. Captures are still found by URL. " +
        "See [Search](../guides/search.md#switch-off-full-text).",
      "x-absent": "true",
    }),
  ),
});
export type IndexingSetting = Static<typeof IndexingSchema>;

/** Only the member of this setting, and only if it is not the default. */
export function indexingOf({ fullText }: { readonly fullText?: unknown }): IndexingSetting {
  return fullText === false ? { fullText } : {};
}

/** The names of the collections whose full text is switched off. */
export function withoutFullText(collections: readonly (IndexingSetting & { readonly name: string })[]): string[] {
  return collections.flatMap(({ name, fullText }) => (fullText === false ? name : []));
}
