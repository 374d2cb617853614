/** The input and the results of the operations on crawls. */
import Type from "typebox";
import { RunFiguresSchema } from "../../../collect/crawl/crawl-service.ts";
import { optionalText } from "../../../contract/schemas/schema-fields.ts";
import { CrawlConfigSchema } from "../../../contract/settings/crawls.ts";
import { OwnerSchema } from "../../../operations/setting-operations.ts";

export const CrawlId = Type.String({ maxLength: 63, description: "Id of the crawl" });

/** All that a caller over HTTP gets of a definition, besides the proxy. Headers and steps can hold secrets. */
export const SHOWN_SETTINGS = [
  "name",
  "title",
  "collection",
  "seeds",
  "seedsFile",
  "scope",
  "depth",
  "linkedPages",
  "schedule",
  "timeZone",
  "browser",
  "interact",
  "readOnlyPosts",
  "session",
  "exclude",
  "ignoreRobots",
  "networks",
  "suspend",
  "limits",
  "hostLimits",
  "delayMs",
  "perHost",
] as const;

export const CrawlStatusSchema = Type.Object({
  id: CrawlId,
  owner: OwnerSchema,
  seed: Type.String({ description: "The first seed" }),
  collection: Type.String(),
  settings: Type.Object({
    ...Type.Pick(CrawlConfigSchema, [...SHOWN_SETTINGS]).properties,
    proxy: Type.Optional(Type.Object({ url: Type.String(), username: optionalText("Only for administrators") })),
  }),
  state: Type.String({
    description:
      "`waiting`, `elsewhere`, `running`, `paused`, `finished`, `page-limit`, `byte-limit`, `time-limit`, " +
      "`unreachable` or `stopped`. `finished` only means that the queue is empty: see `cutOffBy`",
  }),
  cutOffBy: optionalText(
    "The limit that has left URLs out, also in the state `finished`: `page-limit`, `byte-limit`, `time-limit`, " +
      "`host-limit` or `queue-limit`",
  ),
  obstacle: Type.Optional(
    Type.Object({ kind: Type.String(), subject: Type.String() }, { description: "Why it cannot run now" }),
  ),
  ...RunFiguresSchema.properties,
});
