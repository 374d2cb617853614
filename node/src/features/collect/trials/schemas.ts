/** The input and the results of the operations on trials. */
import Type, { type Static } from "typebox";
import { SITE_URL } from "../../../contract/collections/site-address.ts";
import { MAX_SITES } from "../../../contract/collections/site-record.ts";
import { SITE_STATES, SiteRunSchema, STATE_CAUSES } from "../../../model/sites/site-history.ts";
import { TypedName } from "../../curate/collection-settings/schemas.ts";

export const TrialViewSchema = Type.Object({
  id: Type.Optional(
    Type.String({ description: "Replaces the collection's name in the URLs of its captures. Absent until it begins" }),
  ),
  collection: Type.String(),
  kind: Type.Enum(["site", "crawl"], { type: "string" }),
  name: Type.String({ description: "The address of the site, or the id of the crawl" }),
  title: Type.String({ description: "Empty if there is none" }),
  stage: Type.Enum(["queued", "running", "ready", "discarded"], {
    type: "string",
    description: "`ready`: it waits for a decision. `discarded`: listed only while its site or crawl stays on trial",
  }),
  isOnTrial: Type.Boolean({ description: "The site or crawl has no ordinary runs until a trial is kept" }),
  isHeld: Type.Optional(
    Type.Boolean({ description: "It has what a login shows, or its list marks it as private. Keep it only by name" }),
  ),
  state: Type.Optional(Type.Enum(SITE_STATES, { type: "string", description: "What its run found, once that ended" })),
  cause: Type.Optional(Type.Enum(STATE_CAUSES, { type: "string", description: "Of a site: why it is not `fine`" })),
  pages: Type.Integer({ description: "Pages so far" }),
  run: Type.Optional(SiteRunSchema),
  obstacle: Type.Optional(
    Type.Object({ kind: Type.String(), subject: Type.String() }, { description: "Why it waits, such as `quota`" }),
  ),
  start: Type.Optional(
    Type.Object({ url: Type.String(), timestamp: Type.String() }, { description: "The capture of its start page" }),
  ),
  expiresMs: Type.Optional(Type.Number({ description: "When the archive discards it, epoch milliseconds" })),
});
export type TrialView = Static<typeof TrialViewSchema>;

export const SelectionSchema = Type.Object({
  collection: TypedName,
  names: Type.Array(Type.String(SITE_URL), {
    minItems: 1,
    maxItems: MAX_SITES,
    description: "Addresses of sites, ids of crawls, or ids of trials",
  }),
});

export const OutcomeSchema = Type.Object({
  done: Type.Array(Type.String(), { description: "The addresses of the sites and the ids of the crawls" }),
  refused: Type.Array(Type.Object({ name: Type.String(), problem: Type.String() }), {
    description: "What was left as it is. It does not hold back the others",
  }),
});
export type Outcome = Static<typeof OutcomeSchema>;
