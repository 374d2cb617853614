/** What the routes about crawls have in common: their options, the fields that several forms send, and the roles that settings need. */

import Type, { type Static, type TObject } from "typebox";
import { type AccessPolicy, requireRole } from "../../archive/access.ts";
import type { Caller, Role } from "../../archive/caller.ts";
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import type {
  CrawlChange,
  CrawlCommand,
  CrawlRequest,
  CrawlService,
  CrawlStatus,
  RetryCommand,
} from "../../collect/crawl/crawl-service.ts";
import type { CallerOf } from "../../web/requests/authenticate.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import type { CampaignLists } from "../campaigns/listed.ts";
import type { CollectionOwner } from "../collection-settings/pages.ts";
import { SCHEDULES } from "./forms.ts";

export interface CrawlPagesOptions {
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly crawls: CrawlService;
  readonly campaigns: CampaignLists;
  readonly changes: AuditLogService;
  /** Where the configuration is changed. */
  readonly owner: CollectionOwner;
}

/** The handlers check the collection of each crawl. */
export const CRAWLING = { role: "contributor", in: "any-collection", runsOn: "primary" } as const;
/** The archive-wide role needed for saved logins. A role in one collection would let users use the logins of others. */
export const LOGIN_ROLE = "contributor";

/** The role in the whole archive that running a crawl requires; `undefined`: the right to write to its collection is enough. */
export function roleFor(crawl: Pick<CrawlRequest, "networks" | "session" | "proxy">): Role | undefined {
  const { networks, session, proxy } = crawl;
  // Otherwise a contributor could read what is inside the archive's own network, or forge what a site has sent.
  if (networks !== "public" || proxy !== undefined) return "administrator";
  return session === undefined ? undefined : LOGIN_ROLE;
}

/** Crawls of the configuration are shown to contributors of the whole archive. */
export function governingCollection({ owner, collection }: CrawlStatus): string | undefined {
  return owner === "user" ? collection : undefined;
}

export async function visibleCrawl(crawls: CrawlService, id: string, caller: Caller): Promise<CrawlStatus> {
  const crawl = await crawls.status(id);
  requireRole(caller, "contributor", crawl && governingCollection(crawl));
  if (crawl === undefined) throw new HttpProblem("not-found", "there is no such crawl; it may have ended long ago");
  return crawl;
}

const COMMANDS: ReadonlySet<string> = new Set<CrawlCommand | RetryCommand>([
  "pause",
  "resume",
  "stop",
  "repeat",
  "retry",
  "retry-in-browser",
]);

/** Anyone who may write to its collection can halt a crawl. Other changes need the role required to create it. */
export async function changeableCrawl(
  { crawls, access }: CrawlPagesOptions,
  id: string,
  action: CrawlChange["action"],
  caller: Caller,
): Promise<CrawlStatus> {
  const crawl = await visibleCrawl(crawls, id, caller);
  if (crawl.owner !== "user" && !COMMANDS.has(action)) {
    throw new HttpProblem("bad-request", "the configuration defines this crawl: change it there");
  }
  // A crawl whose collection was deleted can still be moved, stopped and deleted.
  if (access.has(crawl.collection)) access.writable(caller, crawl.collection);
  const role = action === "pause" || action === "stop" ? undefined : roleFor(crawl.settings);
  if (role !== undefined) requireRole(caller, role);
  return crawl;
}

export const ScheduleFields = {
  schedule: Type.Optional(Type.Enum(["none", "daily", "weekly", "monthly", "custom"])),
  cron: Type.Optional(Type.String({ maxLength: 128 })),
};

export function scheduleOf({
  schedule = "none",
  cron = "",
}: Static<TObject<typeof ScheduleFields>>): string | undefined {
  if (schedule === "none") return undefined;
  return schedule === "custom" ? cron.trim() : SCHEDULES[schedule];
}

/** The non-empty lines of a text area. */
export function linesOf(text: string): readonly string[] {
  return text.split(/[\r\n]+/).flatMap((line) => line.trim() || []);
}
