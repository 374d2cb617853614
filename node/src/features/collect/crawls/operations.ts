/** The operations on crawls. */

import Type from "typebox";
import { hasRole } from "../../../archive/caller.ts";
import type { ChangeAction, ChangeDetails } from "../../../archive/edits/audit-log.ts";
import type {
  CrawlChange,
  CrawlCommand,
  CrawlRequest,
  CrawlSettings,
  CrawlStatus,
  RetryCommand,
} from "../../../collect/crawl/crawl-service.ts";
import { CrawlRequestSchema, Patterns, Schedule } from "../../../collect/crawl/crawl-service.ts";
import { checkDeletable } from "../../../collect/crawl/errors.ts";
import { ScheduleZoneInput, scheduleText } from "../../../contract/config/time-zone.ts";
import { crawlName, cutOffBy } from "../../../model/crawls/crawl-requests.ts";
import { OperationError } from "../../../operations/errors.ts";
import { type Call, type Fields, operationsWith, unchanged } from "../../../operations/operation.ts";
import { entryRemoved } from "../../../operations/preview.ts";
import type { Services } from "../../services.ts";
import { type BrowserNeeds, browserSeeds, rememberBrowser } from "../sites/care/remembered-browser.ts";
import { INCOMPLETE_PAGES, incompletePages } from "./incomplete-pages.ts";
import {
  authorizedRequest,
  changeableCrawl,
  OF_CONTRIBUTORS,
  requireNamedCollection,
  visibleCrawl,
  visibleCrawls,
} from "./permissions.ts";
import { CrawlId, CrawlStatusSchema, SHOWN_SETTINGS } from "./schemas.ts";

export type CrawlNeeds = Pick<Services, "access" | "crawls" | "webUrl"> &
  BrowserNeeds & {
    readonly settings: Pick<Services["settings"], "get">;
  };
const operation = operationsWith<CrawlNeeds>();

const PATH = "/api/v1/crawls";
const OfCrawl = Type.Object({ id: CrawlId });
const WITH_STATUS = { ...OF_CONTRIBUTORS, output: CrawlStatusSchema };

/** Only for the crawls of users: a precondition is tested before the role, and must not confirm a configured name. */
function stored({ settings }: CrawlNeeds, { id }: { readonly id: string }): CrawlSettings | undefined {
  const entry = settings.get("crawls", id);
  return entry?.owner === "user" ? entry.value : undefined;
}
const version = { key: "id", read: stored } as const;

function shown(status: CrawlStatus, { caller, isLocal }: Call): CrawlStatus {
  const crawl = { ...status, cutOffBy: cutOffBy(status) };
  if (isLocal) return crawl;
  const { proxy } = crawl.settings;
  const members = SHOWN_SETTINGS.map((name) => [name, crawl.settings[name]]);
  const username = hasRole(caller, "administrator") ? proxy?.username : undefined;
  const settings = { ...Object.fromEntries(members), proxy: proxy && { url: proxy.url, username } } as CrawlSettings;
  return { ...crawl, settings };
}

/** The reverse of `shown`. */
function requestOf({ name: _name, seeds, ...sent }: Fields, before: CrawlSettings | undefined): Fields {
  const [seed, ...moreSeeds] = [seeds].flat();
  // An edit keeps these. Their present values may be ones that nobody can choose over HTTP, as for a single page.
  const ifChanged = (name: "delayMs" | "perHost") => (sent[name] === before?.[name] ? undefined : sent[name]);
  const networks = before !== undefined && before.networks === undefined ? "private" : undefined;
  return { seed, moreSeeds, networks, ...sent, delayMs: ifChanged("delayMs"), perHost: ifChanged("perHost") };
}

async function statusOf({ crawls }: CrawlNeeds, id: string, call: Call): Promise<CrawlStatus> {
  return shown(await visibleCrawl(crawls, id, call.caller), call);
}

function start(needs: CrawlNeeds, wanted: CrawlRequest, { caller, author, isLocal }: Call): Promise<string> {
  requireNamedCollection(needs, wanted, caller);
  return needs.crawls.start(isLocal ? wanted : authorizedRequest(needs, wanted, caller), author);
}

/** @returns the status afterwards, or the last one of a crawl that is gone */
async function change(needs: CrawlNeeds, id: string, wanted: CrawlChange, call: Call): Promise<CrawlStatus> {
  const before = await changeableCrawl(needs, id, wanted.action, call.caller, call.isLocal);
  const allowed =
    wanted.action === "edit" ? { ...wanted, request: edited(needs, before, wanted.request, call) } : wanted;
  const remembers = wanted.action === "retry-in-browser" && before.trialId === undefined;
  const patched = remembers && (await browserSeeds(needs, before, call.signal)).lacking;
  if (!(await needs.crawls.change(id, allowed, call.author))) throw new OperationError("CRAWL_UNKNOWN", { id });
  if (patched) await rememberBrowser(needs, before.collection, patched, call);
  const after = shown((await needs.crawls.status(id)) ?? before, call);
  return hadNoEffect(wanted, before, after) ? unchanged(after) : after;
}

function hadNoEffect({ action }: CrawlChange, before: CrawlStatus, after: CrawlStatus): boolean {
  if (action === "stop") return before.isOver && after.isOver && before.round === after.round;
  // A suspended crawl counts as paused, and the command still keeps it paused afterwards.
  if (action === "pause") return before.isPaused && before.settings.suspend !== true;
  return action === "resume" && !before.isPaused;
}

function edited(needs: CrawlNeeds, before: CrawlStatus, wanted: CrawlRequest, call: Call): CrawlRequest {
  const { collection = before.collection, networks = "public" } = wanted;
  const complete = { ...wanted, collection, networks };
  const request = call.isLocal ? complete : authorizedRequest(needs, complete, call.caller);
  // Crawls of the command line may reach every network, which an edit cannot express.
  const reachesAll = networks === "private" && before.settings.networks === undefined;
  return reachesAll ? { ...request, networks: undefined } : request;
}

/** Uses the stored definition, whose URLs have no passwords. */
function defined(
  action: ChangeAction,
  { collection, seeds, proxy, steps, ignoreRobots, trial }: CrawlSettings,
): ChangeDetails {
  const [first = "", ...more] = seeds;
  const urls = more.length === 0 ? first : `${first} (+${more.length})`;
  const parts = [
    urls,
    trial && "as a trial",
    proxy && `proxy ${proxy.url}`,
    steps && "with steps",
    ignoreRobots && "ignoring robots.txt",
  ];
  return { action, collection, subject: parts.filter(Boolean).join(", ") };
}

function started(settings: CrawlSettings): ChangeDetails {
  if (settings.schedule === undefined) return defined("start-crawl", settings);
  const entry = defined("schedule-crawl", settings);
  return { ...entry, subject: `${entry.subject}: ${scheduleText(settings)}` };
}

function changed(action: ChangeAction, crawl: CrawlStatus, detail?: string): ChangeDetails {
  const name = crawlName(crawl);
  return { action, collection: crawl.collection, subject: detail === undefined ? name : `${name}: ${detail || "-"}` };
}

function command(action: CrawlCommand | RetryCommand, loggedAs: ChangeAction, summary: string) {
  return operation({
    ...WITH_STATUS,
    summary,
    input: OfCrawl,
    run: (needs, { id }, call) => change(needs, id, { action }, call),
    audit: (_input, crawl) => changed(loggedAs, crawl),
    http: `POST ${PATH}/:id/${action}`,
  });
}

export const CRAWL_OPERATIONS = {
  "crawl-list": operation.readOnly({
    ...OF_CONTRIBUTORS,
    summary: "The crawls that the caller may see, with their status",
    output: Type.Array(CrawlStatusSchema),
    run: async ({ crawls }, _input, call) => (await visibleCrawls(crawls, call.caller)).map((one) => shown(one, call)),
    http: { route: `GET ${PATH}`, list: { name: "crawls", keyOf: ({ id }: CrawlStatus) => id } },
  }),
  "crawl-status": operation.readOnly({
    ...OF_CONTRIBUTORS,
    summary: "One crawl, with the figures of its current or last run",
    input: OfCrawl,
    output: Type.Object({
      ...CrawlStatusSchema.properties,
      webUrl: Type.String({ description: "Of the archive's pages" }),
    }),
    version,
    run: async (needs, { id }, call) => ({
      ...(await statusOf(needs, id, call)),
      webUrl: call.webUrl ?? needs.webUrl(),
    }),
    http: `GET ${PATH}/:id`,
  }),
  "crawl-omissions": operation.readOnly({
    ...OF_CONTRIBUTORS,
    summary: "For each page of a crawl, what was cut short, held back or cannot be recorded",
    input: Type.Object({ id: CrawlId, ...INCOMPLETE_PAGES.input }),
    output: Type.Object(INCOMPLETE_PAGES.output),
    run: async ({ crawls }, { id, ...page }, { caller, signal }) => {
      const list = (await visibleCrawl(crawls, id, caller)).isOver ? "omitted-or-queued" : "omitted";
      return incompletePages((query) => crawls.urls(id, { ...query, list }, signal), page);
    },
    http: `GET ${PATH}/:id/omissions`,
  }),
  "crawl-create": operation({
    ...WITH_STATUS,
    summary: "Start or schedule a crawl",
    input: CrawlRequestSchema,
    run: async (needs, wanted, call) => statusOf(needs, await start(needs, wanted, call), call),
    audit: (_input, { settings }) => started(settings),
    http: { route: `POST ${PATH}`, status: 201 },
  }),
  "crawl-start": operation({
    ...OF_CONTRIBUTORS,
    summary: "Start or schedule a crawl, and return only its id",
    input: CrawlRequestSchema,
    output: CrawlId,
    run: start,
    audit: (_input, id, { settings }) => {
      const entry = settings.get("crawls", id);
      return entry && started(entry.value);
    },
  }),
  "crawl-edit": operation({
    ...WITH_STATUS,
    summary: "Replace the settings of a crawl",
    description:
      "Absent fields get their defaults, except `title`, `collection`, `credentials`, `steps`, `hostLimits`, `delayMs` and `perHost`, " +
      "which stay. Other seeds or another scope start a new run.",
    input: Type.Object({ id: CrawlId, ...CrawlRequestSchema.properties }),
    version,
    run: (needs, { id, ...request }, call) => change(needs, id, { action: "edit", request }, call),
    audit: (_input, { settings }) => defined("edit-crawl", settings),
    http: `PUT ${PATH}/:id`,
    sentBack: {
      at: ["settings"],
      toInput: (sent, needs, { id }) => requestOf(sent, stored(needs, { id: String(id) })),
    },
  }),
  "crawl-schedule": operation({
    ...WITH_STATUS,
    summary: "Set or remove the schedule of a crawl",
    description: "Without `schedule`, it is removed.",
    input: Type.Object({ id: CrawlId, schedule: Schedule, timeZone: ScheduleZoneInput }),
    version,
    run: (needs, { id, ...when }, call) => change(needs, id, { action: "schedule", ...when }, call),
    audit: (when, crawl) => changed("schedule-crawl", crawl, scheduleText(when)),
    http: `PUT ${PATH}/:id/schedule`,
  }),
  "crawl-exclude": operation({
    ...WITH_STATUS,
    summary: "Replace the patterns of the URLs that a crawl excludes",
    description: "They also apply to the queue of a run in progress.",
    input: Type.Object({ id: CrawlId, patterns: Patterns }),
    version,
    run: (needs, { id, patterns }, call) => change(needs, id, { action: "exclude", patterns }, call),
    audit: ({ patterns }, crawl) => changed("exclude-from-crawl", crawl, patterns.join(" ")),
    http: `PUT ${PATH}/:id/exclusions`,
  }),
  "crawl-delete": operation({
    ...WITH_STATUS,
    summary: "Delete a crawl that has ended",
    description: "Its captures stay in the archive. The result is its last status.",
    input: OfCrawl,
    version,
    run: (needs, { id }, call) => change(needs, id, { action: "delete" }, call),
    preview: async (needs, { id }, { caller, isLocal }) => {
      const crawl = await changeableCrawl(needs, id, "delete", caller, isLocal);
      checkDeletable(crawl);
      return entryRemoved(crawlName(crawl));
    },
    audit: (_input, crawl) => changed("delete-crawl", crawl),
    http: { route: `DELETE ${PATH}/:id`, status: 204 },
  }),
  "crawl-pause": command("pause", "pause-crawl", "Suspend the run and the schedule of a crawl"),
  "crawl-resume": command("resume", "resume-crawl", "Continue a paused crawl"),
  "crawl-stop": command("stop", "stop-crawl", "End the run of a crawl, and keep what it has fetched"),
  "crawl-repeat": operation({
    ...WITH_STATUS,
    summary: "Run a crawl again",
    input: Type.Object({
      id: CrawlId,
      onlyChanges: Type.Optional(
        Type.Boolean({
          description: "Stores revisits for unchanged content, as a scheduled run does. Default: stores everything",
        }),
      ),
    }),
    run: (needs, { id, onlyChanges }, call) => change(needs, id, { action: "repeat", onlyChanges }, call),
    audit: ({ onlyChanges }, crawl) =>
      changed("repeat-crawl", crawl, onlyChanges === true ? "only changes" : undefined),
    http: `POST ${PATH}/:id/repeat`,
  }),
  "crawl-continue": command(
    "continue",
    "continue-crawl",
    "Capture what the last run cut short, with a larger budget, and the links of its traps",
  ),
  "crawl-retry": command("retry", "retry-crawl", "Fetch the URLs again that failed in the last run"),
  "crawl-retry-in-browser": command(
    "retry-in-browser",
    "retry-crawl-in-browser",
    "Fetch those pages of the last run again that need a browser",
  ),
};
