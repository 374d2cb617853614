/** The schemas of the operations on the records of sites. */

import Type, { type TNull, type TOptional, type TProperties, type TUnion } from "typebox";
import { SITE_URL } from "../../../../contract/collections/site-address.ts";
import { SiteFieldsSchema } from "../../../../contract/collections/site-record.ts";
import { BOUND_SCHEMAS } from "../../../../contract/settings/capture-options.ts";
import { ContinuationSchema } from "../../../../contract/settings/sites.ts";

export const Address = Type.String({ ...SITE_URL, description: "A host or a URL prefix, such as `example.org/club/`" });

type Clearable<P extends TProperties> = { [K in keyof P]: TOptional<TUnion<[P[K], TNull]>> };

function clearable<P extends TProperties>(properties: P): Clearable<P> {
  const entries = Object.entries(properties).map(([name, schema]) => {
    const { description } = schema as { readonly description: string };
    return [name, Type.Optional(Type.Union([schema, Type.Null()], { description }))];
  });
  return Object.fromEntries(entries) as Clearable<P>;
}

const { limits } = SiteFieldsSchema.properties;

export const ShownRecord = Type.Object({
  address: Address,
  ...SiteFieldsSchema.properties,
  addedAt: Type.Optional(Type.String({ description: "When the site was added, if that is known. Read-only" })),
  isOnTrial: Type.Optional(Type.Boolean({ description: "No trial of this new site has been kept yet. Read-only" })),
  isHeld: Type.Optional(Type.Boolean({ description: "It is on trial, and its list marks it as private. Read-only" })),
});

/**
 * A change to one site's record. An empty text or list clears its field. Numbers have no empty value, so bounds and
 * limits also accept `null`, which clears them.
 */
export const RecordChange = Type.Object({
  ...ShownRecord.properties,
  ...clearable({ ...BOUND_SCHEMAS, continuesAt: ContinuationSchema }),
  limits: Type.Optional(Type.Object(clearable(limits.properties), { description: "Limits for one crawl of the site" })),
});

export const ChangeCounts = Type.Object({
  added: Type.Integer({ description: "New sites" }),
  changed: Type.Integer({ description: "Sites with a new value" }),
  unchanged: Type.Integer({ description: "Sites that had these values already" }),
  notForMirrors: Type.Integer({ description: "Descriptions of the collection that exceed the limit for mirrors" }),
});
