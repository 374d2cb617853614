/** The requests and the status of crawls, as pages and commands use them. */

import Type, { type Static } from "typebox";
import type { CrawlProxy } from "../../contract/config/outgoing-proxy.ts";
import { type Scheduled, ScheduleZoneInput } from "../../contract/config/time-zone.ts";
import { count, flag, optionalText, type ValueOf } from "../../contract/schemas/schema-fields.ts";
import { CAPTURE_SCHEMAS } from "../../contract/settings/capture-options.ts";
import type { CrawlConfig } from "../../contract/settings/crawls.ts";
import { CrawlConfigSchema } from "../../contract/settings/crawls.ts";
import type { SettingOwner } from "../../contract/settings/kinds.ts";
import { RunSummarySchema } from "./lifecycle/run-summary.ts";
import { CrawlReportSchema } from "./report/crawl-report.ts";
import type { CrawlState } from "./run/crawl-calls.ts";

/** Only the crawls of users have a user name and the id of a saved password. */
export interface ProxySetting extends CrawlProxy {
  readonly username?: string;
  readonly passwordSecret?: string;
}

const limit = (description: string) => Type.Optional(Type.Integer({ minimum: 1, description }));
const Seed = Type.String({ maxLength: 2048, description: "Without a scheme, HTTPS is tried and then HTTP" });
export const Patterns = Type.Array(Type.String(), { description: "URLs that match one of these (RE2) are excluded" });
export const Schedule = Type.Optional(Type.String({ maxLength: 128, description: "Cron with five fields" }));

/**
 * It declares no defaults, because they depend on the other fields and on the caller: a single page is fetched at the
 * pace of a browser, and a local user may crawl any network. An edit keeps the `credentials` that it does not replace.
 */
export const CrawlRequestSchema = Type.Object({
  seed: Seed,
  moreSeeds: Type.Optional(Type.Array(Seed)),
  ...Type.Pick(CrawlConfigSchema, ["title"]).properties,
  ...CAPTURE_SCHEMAS,
  ...Type.Pick(CrawlConfigSchema, [
    "browser",
    "interact",
    "readOnlyPosts",
    "steps",
    "hostLimits",
    "ignoreRobots",
    "credentials",
    "publish",
  ]).properties,
  scope: Type.Optional(
    Type.Enum(["Page", "Prefix", "Host", "Domain"], {
      description: "Which links are followed. Default: none (`Page`)",
    }),
  ),
  collection: Type.Optional(
    Type.String({ minLength: 1, maxLength: 63, description: "Default: the first that the caller may write to" }),
  ),
  session: optionalText("Name of a saved login. It needs the role `contributor` in the whole archive"),
  trial: Type.Optional(
    Type.Boolean({
      description: "Runs are trials, and the schedule waits, until one is kept. An edit without it changes nothing",
    }),
  ),
  exclude: Type.Optional(Patterns),
  schedule: Schedule,
  timeZone: ScheduleZoneInput,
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

/** The members of limits are never `undefined`, because they are spread over the defaults. */
export interface CrawlInput extends Omit<ValueOf<typeof CrawlRequestSchema>, "limits" | "hostLimits"> {
  readonly limits?: Partial<CrawlConfig["limits"]> | undefined;
  readonly hostLimits?: CrawlConfig["hostLimits"] | undefined;
}

/** Within the node, it may also list networks. */
export interface CrawlRequest extends Omit<CrawlInput, "networks"> {
  readonly networks?: CrawlConfig["networks"] | undefined;
}

/** Its URL may contain the user name and the password. */
export type ProxyRequest = NonNullable<CrawlRequest["proxy"]>;

/** The definition of a crawl. */
export interface CrawlSettings extends CrawlConfig {
  readonly proxy?: ProxySetting;
  /** For the crawls of users: id of the saved credentials of the seeds. */
  readonly credentialsSecret?: string;
  /** For the crawls of users: each run is a trial, and the schedule waits, until a trial is kept. */
  readonly trial?: boolean;
}

/** Applies to the crawls of all owners. */
export type CrawlCommand = "pause" | "resume" | "stop" | "repeat";
/** Reopens the last run for URLs that yielded no page, or were cut short. It also applies to the crawls of all owners. */
export type RetryCommand = "retry" | "retry-in-browser" | "continue";

export type CrawlChange =
  /** `onlyChanges`: a repeated run refers to what earlier runs stored, as a scheduled one does. */
  | { readonly action: CrawlCommand | RetryCommand | "delete"; readonly onlyChanges?: boolean | undefined }
  /** Puts the crawl on trial, and starts a run. */
  | { readonly action: "try" }
  /** Replaces the definition. */
  | { readonly action: "edit"; readonly request: CrawlRequest }
  /** Replaces the schedule and its time zone. */
  | ({ readonly action: "schedule" } & Scheduled)
  /** Replaces all patterns. */
  | { readonly action: "exclude"; readonly patterns: readonly string[] };

/** Why a crawl cannot run now. It starts or continues as soon as that changes. */
export interface CrawlObstacle {
  readonly kind:
    | "collection"
    | "quota"
    | "session"
    | "seeds"
    | "encoding"
    | "pattern"
    | "proxy"
    | "credentials"
    | "login"
    | "browser";
  /** The full, missing or (for `login`) open collection, the missing session or seed file, the proxy without a password, or what is wrong with a pattern or an encoding. */
  readonly subject: string;
}

const time = (description: string) => Type.Optional(Type.Number({ description: `${description}, epoch milliseconds` }));
/** A paused run still has the state `running` while it finishes its file. */
export const RunFiguresSchema = Type.Object({
  isCurrent: flag("Otherwise the settings have just changed, and the other fields describe the previous ones"),
  isOver: flag("No run is in progress or requested, and all that was fetched can be read"),
  isPaused: flag("The run and the schedule are suspended"),
  round: count("Counts its runs"),
  pages: count("Pages fetched, without their resources"),
  bytes: count("Bytes received"),
  excluded: count("URLs that robots.txt or the settings exclude"),
  failed: count("URLs that could not be fetched, and resources with an error status"),
  seeds: Type.Optional(count("Seeds of the run")),
  sitesLeft: Type.Optional(count("Sites of a shared crawl that no node has stored yet")),
  trouble: optionalText("Why the browser last failed to render a page"),
  begunMs: time("Start of the run"),
  endedMs: time("End of the run"),
  nextMs: time("Start of the next scheduled run"),
  timestamp: optionalText("Of the first seed's capture, 14 digits"),
  trialId: optionalText("Present if the run is a trial, or was one"),
  hold: Type.Optional(
    Type.Object(
      { hasPublished: flag("Earlier runs have stored pages in the collection") },
      { description: "Its captures wait on trial: it has a login, but neither a private collection nor `publish`" },
    ),
  ),
  lastRun: Type.Optional(RunSummarySchema),
  report: Type.Optional(CrawlReportSchema),
});

/** A crawl with the figures of its current or last run. */
export interface CrawlStatus extends Readonly<Static<typeof RunFiguresSchema>> {
  readonly id: string;
  /** Only the owner can change the definition. */
  readonly owner: SettingOwner;
  readonly obstacle?: CrawlObstacle;
  /** The first seed. */
  readonly seed: string;
  readonly collection: string;
  readonly settings: CrawlSettings;
  readonly state: CrawlState;
}
