/** The input and the results of the operations on crawls. */
import Type, { type Static } from "typebox";
import { RunSummarySchema } from "../../collect/crawl/lifecycle/run-summary.ts";
import { CrawlReportSchema } from "../../collect/crawl/report/crawl-report.ts";
import { CrawlConfigSchema } from "../../contract/settings/crawls.ts";
import { OwnerSchema } from "../../operations/setting-operations.ts";

const text = (description: string) => Type.Optional(Type.String({ description }));
const flag = (description: string) => Type.Boolean({ description });
const count = (description: string) => Type.Integer({ minimum: 0, description });
const limit = (description: string) => Type.Optional(Type.Integer({ minimum: 1, description }));
const time = (description: string) => Type.Optional(Type.Number({ description: `${description}, epoch milliseconds` }));
const Seed = Type.String({ maxLength: 2048, description: "Without a scheme, HTTPS is tried and then HTTP" });

export const CrawlId = Type.String({ maxLength: 63, description: "Id of the crawl" });
export const Patterns = Type.Array(Type.String(), { description: "URLs that match one of these (RE2) are excluded" });
export const Schedule = Type.Optional(Type.String({ maxLength: 128, description: "Cron with five fields, in UTC" }));

/** It declares no defaults, because they depend on the other fields and on the caller. */
export const CrawlRequestSchema = Type.Object({
  seed: Seed,
  moreSeeds: Type.Optional(Type.Array(Seed)),
  ...Type.Pick(CrawlConfigSchema, ["credentials", "depth", "browser", "interact", "hostLimits"]).properties,
  scope: Type.Optional(
    Type.Enum(["Page", "Prefix", "Host", "Domain"], {
      description: "Which links are followed. Default: none (`Page`)",
    }),
  ),
  collection: Type.Optional(
    Type.String({ minLength: 1, maxLength: 63, description: "Default: the first that the caller may write to" }),
  ),
  session: text("Name of a saved login. It needs the role `contributor` in the whole archive"),
  exclude: Type.Optional(Patterns),
  schedule: Schedule,
  networks: Type.Optional(
    Type.Enum(["public", "private"], {
      description: "Where the seeds may be. Default over HTTP: `public`. Only administrators can choose `private`",
    }),
  ),
  limits: Type.Optional(Type.Object({ pages: limit("Pages"), bytes: limit("Bytes"), seconds: limit("Duration") })),
  delayMs: Type.Optional(count("Between two requests to a host. Over HTTP at least 1000")),
  perHost: Type.Optional(
    Type.Integer({ minimum: 1, maximum: 16, description: "Concurrent requests per host. Over HTTP only 1" }),
  ),
  proxy: Type.Optional(
    Type.Object(
      {
        url: Type.String({ maxLength: 2048 }),
        username: Type.Optional(Type.String({ maxLength: 256 })),
        password: Type.Optional(
          Type.String({ maxLength: 1024, description: "An edit without it keeps the saved one" }),
        ),
        credentials: Type.Optional(
          Type.String({ minLength: 1, maxLength: 4096, description: "A local folder. Refused over HTTP" }),
        ),
      },
      { description: "Replaces the proxy of the node. Only for administrators" },
    ),
  ),
});
export type CrawlInput = Static<typeof CrawlRequestSchema>;

/** All that a caller over HTTP gets of a definition, besides the proxy. Headers and steps can hold secrets. */
export const SHOWN_SETTINGS = [
  "name",
  "collection",
  "seeds",
  "seedsFile",
  "scope",
  "depth",
  "schedule",
  "browser",
  "interact",
  "session",
  "exclude",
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
    proxy: Type.Optional(Type.Object({ url: Type.String(), username: text("Only for administrators") })),
  }),
  state: Type.String({
    description:
      "`waiting`, `elsewhere`, `running`, `paused`, `finished`, `page-limit`, `byte-limit`, `time-limit`, " +
      "`unreachable` or `stopped`",
  }),
  obstacle: Type.Optional(
    Type.Object({ kind: Type.String(), subject: Type.String() }, { description: "Why it cannot run now" }),
  ),
  isCurrent: flag("Otherwise the settings have just changed, and the other members describe the previous ones"),
  isOver: flag("No run is in progress or requested, and all that was fetched can be read"),
  isPaused: flag("The run and the schedule are suspended"),
  round: count("Counts its runs"),
  pages: count("Pages fetched, without their resources"),
  bytes: count("Bytes received"),
  excluded: count("URLs that robots.txt or the settings exclude"),
  failed: count("URLs that could not be fetched"),
  seeds: Type.Optional(count("Seeds of the run")),
  sitesLeft: Type.Optional(count("Sites of a shared crawl that no node has stored yet")),
  trouble: text("Why the browser last failed to render a page"),
  begunMs: time("Start of the run"),
  endedMs: time("End of the run"),
  nextMs: time("Start of the next scheduled run"),
  timestamp: text("Of the first seed's capture, 14 digits"),
  lastRun: Type.Optional(RunSummarySchema),
  report: Type.Optional(CrawlReportSchema),
});
