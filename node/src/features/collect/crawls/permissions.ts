/** Who may see, start and change a crawl. */

import { requireRole } from "../../../archive/access.ts";
import { type Caller, hasRole, type Role } from "../../../archive/caller.ts";
import type {
  CrawlChange,
  CrawlCommand,
  CrawlRequest,
  CrawlStatus,
  RetryCommand,
} from "../../../collect/crawl/crawl-service.ts";
import { CrawlError } from "../../../collect/crawl/errors.ts";
import type { CrawlLifecycle } from "../../../collect/crawl/lifecycle/crawl-lifecycle.ts";
import { unnamedCollectionProblem } from "../../../contract/collections/default-choice.ts";
import { DEFAULT_POLITENESS } from "../../../contract/settings/crawls.ts";
import { OperationError } from "../../../operations/errors.ts";
import type { Services } from "../../services.ts";

type Parts = Pick<Services, "access" | "crawls">;

/** For operations that check the collection of each crawl themselves. */
export const OF_CONTRIBUTORS = { role: "contributor", in: "any-collection" } as const;
/** The archive-wide role needed for saved logins. A role in one collection would let users use the logins of others. */
export const LOGIN_ROLE = "contributor";
/** The largest values of forms and of the HTTP API. */
export const HIGHEST = { depth: 999_999, pages: 1e9, bytes: 1e15, seconds: 3.6e8 } as const;

/** The role in the whole archive that running a crawl requires; `undefined`: the right to write to its collection is enough. */
export function roleFor(
  crawl: Pick<CrawlRequest, "networks" | "session" | "proxy" | "steps" | "ignoreRobots">,
): Role | undefined {
  const { networks, session, proxy, steps = [], ignoreRobots = [] } = crawl;
  // Overriding the wish of a site's owner is a decision of the institution.
  if (ignoreRobots.length > 0) return "administrator";
  // Steps are exempt from the safety rules, so they can change a site.
  if (steps.length > 0) return "administrator";
  // Otherwise a contributor could read what is inside the archive's own network, or forge what a site has sent.
  if (networks !== "public" || proxy !== undefined) return "administrator";
  return session === undefined ? undefined : LOGIN_ROLE;
}

export function requireRoleFor(crawl: Parameters<typeof roleFor>[0], caller: Caller): void {
  const role = roleFor(crawl);
  if (role !== undefined) requireRole(caller, role);
}

/** For new crawls and campaigns. @throws {CrawlError} `SETTING_INVALID` */
export function requireNamedCollection(
  { access }: Pick<Parts, "access">,
  wanted: { readonly collection?: string | undefined },
  caller: Caller,
): void {
  const all = wanted.collection === undefined ? access.allWritable(caller) : [];
  const reason = unnamedCollectionProblem(all[0]?.name, all);
  if (reason !== undefined) throw new CrawlError("SETTING_INVALID", { reason });
}

/**
 * Checks a request that came over HTTP.
 *
 * @returns the request with its defaults: the caller's first collection, and only public addresses
 */
export function authorizedRequest({ access }: Parts, wanted: CrawlRequest, caller: Caller): CrawlRequest {
  const { collection = access.allWritable(caller)[0]?.name ?? "", networks = "public" } = wanted;
  const request = { ...wanted, collection, networks };
  access.writable(caller, collection);
  requireRoleFor(request, caller);
  const field = localOnlyIn(request);
  if (field !== undefined) throw new OperationError("LOCAL_ONLY", { field });
  return request;
}

const MAX_DELAY_MS = 60_000;

/** What the forms do not allow: a folder of the machine, more load on a site, or higher limits. */
function localOnlyIn({ proxy, delayMs, perHost, depth, limits }: CrawlRequest): string | undefined {
  const polite = DEFAULT_POLITENESS;
  if (proxy?.credentials !== undefined) return "proxy.credentials";
  if (delayMs !== undefined && delayMs < polite.delayMs) return `delayMs below ${polite.delayMs}`;
  // All crawls of a host wait for the longest delay.
  if (delayMs !== undefined && delayMs > MAX_DELAY_MS) return `delayMs above ${MAX_DELAY_MS}`;
  if (perHost !== undefined && perHost > polite.perHost) return `perHost above ${polite.perHost}`;
  const given: Readonly<Record<string, number | undefined>> = { ...limits, depth };
  return Object.entries(HIGHEST)
    .find(([name, highest]) => (given[name] ?? 0) > highest)
    ?.join(" above ");
}

/** Crawls of the configuration are shown to contributors of the whole archive. */
function governingCollection({ owner, collection }: CrawlStatus): string | undefined {
  return owner === "user" ? collection : undefined;
}

export async function visibleCrawls(crawls: CrawlLifecycle, caller: Caller): Promise<readonly CrawlStatus[]> {
  return (await crawls.all()).filter((crawl) => hasRole(caller, "contributor", governingCollection(crawl)));
}

/** It refuses before it says that an id is unknown. */
export async function visibleCrawl(crawls: CrawlLifecycle, id: string, caller: Caller): Promise<CrawlStatus> {
  const crawl = await crawls.status(id);
  requireRole(caller, "contributor", crawl && governingCollection(crawl));
  if (crawl === undefined) throw new OperationError("CRAWL_UNKNOWN", { id });
  return crawl;
}

const COMMANDS: ReadonlySet<string> = new Set<CrawlCommand | RetryCommand>([
  "pause",
  "resume",
  "stop",
  "repeat",
  "retry",
  "retry-in-browser",
  "continue",
]);

/** Anyone who may write to its collection can halt a crawl. Other changes need the role required to create it. */
export async function changeableCrawl(
  { crawls, access }: Parts,
  id: string,
  action: CrawlChange["action"],
  caller: Caller,
  isLocal = false,
): Promise<CrawlStatus> {
  const crawl = await visibleCrawl(crawls, id, caller);
  if (crawl.owner !== "user" && !COMMANDS.has(action)) {
    throw new CrawlError("SETTING_INVALID", { reason: "the configuration defines this crawl: change it there" });
  }
  // A crawl whose collection was deleted can still be moved, stopped and deleted.
  if (!isLocal && access.has(crawl.collection)) access.writable(caller, crawl.collection);
  if (action !== "pause" && action !== "stop") requireRoleFor(crawl.settings, caller);
  return crawl;
}
