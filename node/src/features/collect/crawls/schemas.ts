/** The input and the results of the operations on crawls. */

import Type from "typebox";
import { RunFiguresSchema } from "../../../collect/crawl/crawl-service.ts";
import { optionalText } from "../../../contract/schemas/schema-fields.ts";
import { CAPTURE_OPTIONS, CAPTURE_SCHEMAS } from "../../../contract/settings/capture-options.ts";
import { CrawlConfigSchema } from "../../../contract/settings/crawls.ts";
import { OwnerSchema } from "../../../operations/setting-operations.ts";

export const CrawlId = Type.String({ maxLength: 63, description: "Id of the crawl" });

const BEFORE_OPTIONS = ["name", "title", "collection", "seeds", "seedsFile", "encoding", "scope"] as const;
const AFTER_OPTIONS = [
  "schedule",
  "timeZone",
  "browser",
  "interact",
  "readOnlyPosts",
  "session",
  "publish",
  "exclude",
  "ignoreRobots",
  "networks",
  "suspend",
  "limits",
  "hostLimits",
  "delayMs",
  "perHost",
] as const;

/** All that a caller over HTTP gets of a definition, besides the proxy. Headers and steps can hold secrets. */
export const SHOWN_SETTINGS = [...BEFORE_OPTIONS, ...CAPTURE_OPTIONS, ...AFTER_OPTIONS, "trial" as const];

export const CrawlStatusSchema = Type.Object({
  id: CrawlId,
  owner: OwnerSchema,
  seed: Type.String({ description: "The first seed" }),
  collection: Type.String(),
  settings: Type.Object({
    ...Type.Pick(CrawlConfigSchema, [...BEFORE_OPTIONS]).properties,
    ...CAPTURE_SCHEMAS,
    ...Type.Pick(CrawlConfigSchema, [...AFTER_OPTIONS]).properties,
    trial: Type.Optional(Type.Boolean({ description: "Its runs are trials, until one is kept" })),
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
