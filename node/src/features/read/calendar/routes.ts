/** Shows the captures of a URL in a calendar, or lists all URLs with a prefix if it ends with `*`. */

import type { FastifyReply } from "fastify";
import { withoutTracking } from "../../../archive/captures/tracking-parameters.ts";
import type { ViewReader } from "../../../archive/reader.ts";
import type { CaptureSearch } from "../../../archive/services/raw-capture-service.ts";
import type { ListedCapture } from "../../../model/captures/listed-captures.ts";
import { allCaptures } from "../../../model/captures/listed-captures.ts";
import { reportArchives } from "../../../web/responses/missing-archives.ts";
import { widerView } from "../../../web/responses/restricted-page.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import { sendNotArchived } from "../replay/not-archived.ts";
import { addressesPage } from "./addresses-page.ts";
import { type ChangeMeter, MEASURED } from "./changes.ts";
import { listAddresses } from "./listed-addresses.ts";
import { calendarPage, type OtherArchivesPart } from "./pages.ts";
import { CaptureTimes } from "./times.ts";

export interface CalendarRequest {
  readonly view: ViewReader;
  readonly url: string;
  /** Timestamp digits; may be empty. */
  readonly asked: string;
}

interface CalendarOptions extends ConsoleRoutesOptions {
  readonly meter: ChangeMeter;
}

/** Maximum captures that a calendar counts: one every hour for 28 years. */
const COUNTED = 250_000;
/** The size limit of the lists that peers send. */
const COUNTED_OF_ALL = 10_000;
const LISTED = 200;
/** Up to this many captures are listed together, whatever their years. */
const FEW = 30;
/** The capture before a period may be a redirect, or have duplicates. */
const PRECEDING = 10;
/** Options after the `*` of a prefix. */
const LIST_OPTIONS = /\*\?(show=all)?&?(?:start=([\w-]*)&)?(?:from=(\d{1,9}))?$/;

export async function sendCaptures(
  reply: FastifyReply,
  { view, url, asked }: CalendarRequest,
  options: CalendarOptions,
  signal: AbortSignal,
): Promise<FastifyReply> {
  const [, all, encoded = "", from = "0"] = LIST_OPTIONS.exec(url) ?? [];
  const prefix = url.replace(LIST_OPTIONS, "*");
  if (!prefix.endsWith("*")) return sendCalendar(reply, { view, url, asked }, options, signal);
  const start = Buffer.from(encoded, "base64url").toString();
  const choice = { isPagesOnly: all === undefined, start, offset: Number(from) };
  const found = await listAddresses(view, prefix, choice, signal);
  const listed = {
    collection: view.name,
    prefix,
    missing: reportArchives(reply, view),
    isOwnOnly: view.audience !== undefined,
  };
  return sendPage(reply, (language) => addressesPage({ ...listed, ...choice, ...found }, language));
}

async function sendCalendar(
  reply: FastifyReply,
  { view, url, asked }: CalendarRequest,
  options: CalendarOptions,
  signal: AbortSignal,
): Promise<FastifyReply> {
  const found =
    !view.spansArchives && view.holderOutcomes().length === 0
      ? await listHere(view, url, signal)
      : await listAll(view, url, options, signal);
  const { timestamps, isCut, others } = found;
  const latest = timestamps.at(-1);
  // Replay shows that page too.
  if (latest === undefined && withoutTracking(url) !== url)
    return sendCalendar(reply, { view, url: withoutTracking(url), asked }, options, signal);
  if (latest === undefined) return sendNotArchived(reply, { view, url }, options, signal);
  const period = periodOf(asked, timestamps) ?? latest.slice(0, 4);
  const listedPeriod = timestamps.length <= FEW && period.length === 4 ? "" : period;
  const { listed, measured } = await found.during(listedPeriod);
  const changes = await options.meter.measure(
    `${view.name} ${url}`,
    (...limits) => view.history(measured, ...limits),
    listedPeriod,
    signal,
  );
  // The URL as recorded, which may differ from what was typed.
  const recorded = listed.at(-1)?.url ?? url;
  const { access, callerOf, services } = options;
  const own = {
    tags: services.tags.of(view.name, { url: recorded }),
    isWritable: access.isWritable(callerOf(reply.request), view.name),
    isManageable: access.isManageable(callerOf(reply.request), view.name),
  };
  const [missing, wider] = [reportArchives(reply, view), view.spansArchives ? undefined : widerView(view)];
  const shown = { collection: view.name, url: recorded, timestamps, isCut, period, listed, missing, wider, others };
  return sendPage(reply, (language) => calendarPage({ ...shown, ...own, listedPeriod, changes }, language));
}

interface FoundCaptures {
  readonly timestamps: CaptureTimes;
  readonly isCut: boolean;
  readonly others?: OtherArchivesPart;
  /** The first captures of a year or a day; of all time, if the period is empty. */
  readonly during: (period: string) => Promise<{
    readonly listed: readonly ListedCapture[];
    /** More of them, and some before. */
    readonly measured: CaptureSearch["captures"];
  }>;
}

async function listHere(view: ViewReader, url: string, signal: AbortSignal): Promise<FoundCaptures> {
  const exact = { url, matchType: "exact" } as const;
  const timestamps = new CaptureTimes(await view.localTimes(url, COUNTED, signal));
  const listing = { ...exact, fields: "url,timestamp,status,mime,digest", limit: String(LISTED) };
  const during = async (period: string) => {
    const { start, end } = timestamps.rangeOf(period);
    const from = timestamps.at(Math.max(0, start - PRECEDING));
    const count = end - timestamps.rangeOf(from ?? "").start;
    // Otherwise a whole batch of captures is read for the few that are listed.
    const to = end - start > LISTED ? timestamps.at(start + LISTED)?.slice(0, 8) : undefined;
    const [listed, measured] = await Promise.all([
      allCaptures(view, { ...listing, ...(period !== "" && { from: period, to: to ?? period }) }, signal),
      view.listLocal(url, { from, limit: Math.min(count, MEASURED + PRECEDING) }, signal),
    ]);
    return { listed, measured };
  };
  return { timestamps, isCut: timestamps.length >= COUNTED, during };
}

/** Includes the captures of peers, or of the other holders. */
async function listAll(
  view: ViewReader,
  url: string,
  { peerName }: ConsoleRoutesOptions,
  signal: AbortSignal,
): Promise<FoundCaptures> {
  const found = await view.listAll(url, { from: undefined, limit: COUNTED_OF_ALL }, signal);
  const { captures, next } = found;
  const outcomes = new Map(found.archives.map((outcome) => [outcome.nodeId, outcome]));
  const archives = view.otherArchives();
  const others = {
    archives,
    shortened: archives.filter(({ id, view: own }) => outcomes.get(id)?.hasMore === true && own !== view.name),
    views: new Map(
      captures.flatMap(({ timestamp, otherArchive }) => (otherArchive ? [[timestamp, otherArchive.view]] : [])),
    ),
  };
  return {
    others,
    timestamps: new CaptureTimes(Float64Array.from(captures, ({ timestamp }) => Number(timestamp)).sort()),
    isCut: next !== undefined,
    during: async (period) => ({
      measured: captures,
      listed: captures
        .filter(({ timestamp }) => timestamp.startsWith(period))
        .slice(0, LISTED)
        .map(({ status, heldBy, ...capture }) => ({
          ...capture,
          holder: heldBy && peerName(heldBy),
          ...(status === undefined ? {} : { status: String(status) }),
        })),
    }),
  };
}

/** The requested day or year, if it has captures. */
function periodOf(requested: string, timestamps: CaptureTimes): string | undefined {
  const day = requested.length >= 8 ? requested.slice(0, 8) : requested.slice(0, 4);
  return requested.length >= 4 && timestamps.countOf(day) > 0 ? day : undefined;
}
