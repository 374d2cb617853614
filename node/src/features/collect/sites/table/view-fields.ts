/** The filter, order and page of the table of sites, as the fields that links and forms carry to lead back to it. Pure. */
import Type, { type Static } from "typebox";
import { MAX_SITES } from "../../../../contract/collections/site-record.ts";
import { SITE_FREQUENCIES } from "../../../../contract/settings/site-care.ts";
import { CollectionName } from "../../../../web/responses/schemas.ts";
import { SITE_TABLE_FILTERS } from "./limits.ts";
import { type TableView, TableViewSchema } from "./schemas.ts";

export const View = Type.Object({
  collection: CollectionName,
  ...TableViewSchema.properties,
  state: Type.Optional(Type.Enum(["", ...SITE_TABLE_FILTERS])),
  frequency: Type.Optional(Type.Enum(["", ...SITE_FREQUENCIES])),
  page: Type.Optional(Type.Integer({ minimum: 1, maximum: MAX_SITES })),
});

export function viewOf({ q, state, frequency, sort, reverse }: Static<typeof View>): TableView {
  return {
    ...(q && { q }),
    ...(state && { state }),
    ...(frequency && { frequency }),
    ...(sort && { sort }),
    ...(reverse && { reverse }),
  };
}
