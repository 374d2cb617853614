/** Divides a list of the API into pages, in the order of its keys. Pure. */
import Type from "typebox";

const PAGE_ITEMS = 1_000;
export const PAGING = {
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: PAGE_ITEMS, description: "Entries per page" })),
  after: Type.Optional(Type.String({ maxLength: 2_048, description: "`next` of the previous page" })),
};
export const NEXT = Type.Optional(Type.String({ description: "`after` for the next page; absent on the last" }));

/** For the lists that are whole by default. Clients may ask for all entries with any large `limit`. */
export const OPTIONAL_PAGING = {
  ...PAGING,
  limit: Type.Optional(
    Type.Union([Type.Integer(), Type.String()], {
      description: `Entries per page. Ignored unless it is from 1 to ${PAGE_ITEMS}`,
    }),
  ),
};

/** @param isWholeByDefault - without `limit` and `after`, the list is returned as it is */
export function pageOf<Item>(
  all: readonly Item[],
  keyOf: (item: Item) => string,
  { limit: given, after }: { readonly limit?: number | string | undefined; readonly after?: string | undefined },
  isWholeByDefault = false,
): { readonly items: readonly Item[]; readonly next?: string } {
  const asked = Number(given);
  const limit = Number.isInteger(asked) && asked >= 1 && asked <= PAGE_ITEMS ? asked : undefined;
  if (isWholeByDefault && limit === undefined && after === undefined) return { items: all };
  const rest = all
    .filter((item) => after === undefined || keyOf(item) > after)
    .toSorted((one, other) => (keyOf(one) < keyOf(other) ? -1 : 1));
  const items = rest.slice(0, limit ?? PAGE_ITEMS);
  return { items, ...(items.length < rest.length && { next: keyOf(items.at(-1) as Item) }) };
}
