/**
 * Routes for clients of Memento (RFC 7089), which request a page as it was at a given time. `/{collection}/timegate/{url}`,
 * or the URL directly after the collection, redirects to the nearest capture. `/{collection}/timemap/{format}/{url}`
 * lists all captures of the URL. The paths and formats are those of pywb.
 *
 * With `memento` as the collection, or without one, they cover all archives, this one and its peers, in the formats of
 * MemGator. So does `web`, whose JSON is that of the Wayback Machine.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import type { ViewReader } from "../../../archive/reader.ts";
import { ALL_ARCHIVES, isViewOfArchives, WAYBACK } from "../../../contract/collections/replay-path.ts";
import { timestampOf } from "../../../model/captures/timestamp.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { keepLocation, originOf } from "../../../web/links.ts";
import { acceptedTime } from "../../../web/requests/accept-datetime.ts";
import { archivedUrl } from "../../../web/requests/archived-url.ts";
import { PUBLIC_VIEW } from "../../../web/requests/declarations.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { requestedView, type ViewOptions } from "../../../web/requests/requested-view.ts";
import { isDated, timeGateHeaders } from "../../../web/responses/capture-headers.ts";
import { ARCHIVES_HEADER, coverageText, reportArchives } from "../../../web/responses/missing-archives.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { allowCaching, describeChoice } from "../../../web/responses/replay-caching.ts";
import { CollectionName, ProblemReplies, textReply } from "../../../web/responses/schemas.ts";
import { sendText } from "../../../web/responses/stream-reply.ts";
import { navigationLinks } from "./navigation-links.ts";
import {
  TIME_MAP_TYPES,
  type TimeMapFormat,
  type TimeMapParts,
  timeMapPath,
  waybackRows,
  writeTimeMap,
} from "./time-map.ts";

/** Maximum captures per list. Some clients fail on longer ones. */
const LIST_ROWS = 10_000;
const Format = Type.Union([Type.Literal("link"), Type.Literal("json"), Type.Literal("cdxj")]);
const GATE = {
  description: "`Accept-Datetime` gives the time as an HTTP date. Default: the latest capture.",
  response: { "3xx": textReply("Redirect to the capture", "*/*"), ...ProblemReplies },
};
const MAP = {
  description:
    "At most 10000, oldest first. If there are more, the response links to the next list, whose path has a " +
    "timestamp before the URL. `json` and `cdxj` are those of pywb for a collection, and those of MemGator for all " +
    "archives. Below `/web/`, `json` is that of the Wayback Machine.",
  response: { 200: textReply("The list", ...Object.values(TIME_MAP_TYPES), "text/x-ndjson"), ...ProblemReplies },
};

export const mementoRoutes: FastifyPluginAsyncTypebox<ViewOptions> = async (app, options) => {
  const viewOf = (request: FastifyRequest, name: string) => requestedView(request, name, options);
  app.get(
    "/:collection/timegate/*",
    {
      config: PUBLIC_VIEW,
      schema: {
        summary: "The capture nearest to a time (Memento TimeGate)",
        ...GATE,
        params: Type.Object({ collection: CollectionName, "*": Type.String() }),
      },
    },
    async (request, reply) =>
      redirectToNearest(request, reply, { view: viewOf(request, request.params.collection), slashes: 3 }, options),
  );

  app.get(
    "/timegate/*",
    {
      config: { role: "anyone", runsOn: "primary-if-reachable", ...COSTLY },
      schema: {
        summary: "The capture nearest to a time, of this archive or a peer",
        ...GATE,
        params: Type.Object({ "*": Type.String() }),
      },
    },
    async (request, reply) =>
      redirectToNearest(request, reply, { view: viewOf(request, ALL_ARCHIVES), slashes: 2 }, options),
  );

  app.get(
    "/:collection/timemap/:format/*",
    {
      config: { ...PUBLIC_VIEW, ...COSTLY },
      schema: {
        summary: "All captures of a URL (Memento TimeMap)",
        ...MAP,
        params: Type.Object({ collection: CollectionName, format: Format, "*": Type.String() }),
      },
    },
    async (request, reply) => {
      const { collection, format } = request.params;
      const view = viewOf(request, collection);
      const isWaybackJson = collection === WAYBACK && view.spansArchives && format === "json";
      return sendTimeMap(request, reply, { view, slashes: 4, format, isWaybackJson }, options);
    },
  );

  app.get(
    "/timemap/:format/*",
    {
      config: { role: "anyone", runsOn: "primary-if-reachable", ...COSTLY },
      schema: {
        summary: "All captures of a URL, of this archive and its peers",
        ...MAP,
        params: Type.Object({ format: Format, "*": Type.String() }),
      },
    },
    async (request, reply) => {
      const wantedMap = { view: viewOf(request, ALL_ARCHIVES), slashes: 3, format: request.params.format };
      return sendTimeMap(request, reply, wantedMap, options);
    },
  );
};

interface MementoRequest {
  readonly view: ViewReader;
  /** Number of slashes in the path before the URL. */
  readonly slashes: number;
}

export async function redirectToNearest(
  request: FastifyRequest,
  reply: FastifyReply,
  { view, slashes, vary = [] }: MementoRequest & { readonly vary?: readonly string[] },
  options: ViewOptions,
): Promise<FastifyReply> {
  const url = archivedUrl(request.originalUrl, slashes);
  const varied = ["accept-datetime", ...vary];
  reply.header("Vary", varied.join(", "));
  const asked = request.headers["accept-datetime"];
  const signal = deadlineSignal(request, options.deadlineMs);
  const found = await view.nearest(wantedTime(asked), url, signal);
  const isIncomplete = reportArchives(reply, view).length > 0;
  if (found === undefined) throw notHeld(view, isIncomplete);
  await found[Symbol.asyncDispose]();
  // Only Memento clients use these links, which may cost a request to each peer.
  const links = asked === undefined ? [] : await navigationLinks(view, found, originOf(request), signal);
  keepLocation(reply);
  const place = { collection: view.name, pathPrefix: request.pathPrefix };
  for (const [name, value] of timeGateHeaders(place, found, links)) reply.header(name, value);
  // Without a public address, the links are built from the headers of the request.
  const isForBrowserOnly = links.length > 0 && request.publicUrl === undefined;
  // Peers may take seconds, and what was withdrawn meanwhile must not get a new lifetime.
  const choice = { view, status: 302, vary: varied, isPage: true, isForBrowserOnly };
  if (!view.hasNewRestriction()) describeChoice(reply, found, choice, options);
  return reply.code(302).send(null);
}

/** 14 digits. */
function wantedTime(header: string | string[] | undefined): string {
  const time = header === undefined ? timestampOf(new Date()) : acceptedTime(header);
  if (time === undefined) {
    throw new HttpProblem("bad-request", "Accept-Datetime: expected a date such as Thu, 31 May 2007 20:35:00 GMT");
  }
  return time;
}

/** A timestamp before the URL is the start of the list. */
const FROM = /^(\d{14})\/(?=.)/;

function listedPage(requestUrl: string, slashes: number): { readonly from: string | undefined; readonly url: string } {
  const from = FROM.exec(requestUrl.split("/").slice(slashes).join("/"))?.[1];
  return { from, url: archivedUrl(requestUrl, from === undefined ? slashes : slashes + 1) };
}

interface TimeMapRequest extends MementoRequest {
  readonly format: TimeMapFormat;
  readonly isWaybackJson?: boolean;
}

async function sendTimeMap(
  request: FastifyRequest,
  reply: FastifyReply,
  { view, slashes, format, isWaybackJson = false }: TimeMapRequest,
  options: ViewOptions,
): Promise<FastifyReply> {
  const { from, url } = listedPage(request.originalUrl, slashes);
  const signal = deadlineSignal(request, options.deadlineMs);
  const found = await view.listAll(url, { from, limit: LIST_ROWS }, signal);
  const isComplete = reportArchives(reply, view).length === 0;
  // The Wayback Machine's empty list means that there is no capture. An archive may stay away for days, which only the header says.
  const isSettled = found.archives.every(({ hasAnswered, isAway }) => hasAnswered || isAway);
  if (found.captures.length === 0 && !(isWaybackJson && isSettled)) throw notHeld(view, !isComplete);
  // Captures without a valid date cannot be listed in a TimeMap.
  const dated = found.captures.filter(({ timestamp }) => isDated(timestamp));
  const parts = {
    origin: originOf(request),
    view: isWaybackJson ? WAYBACK : view.name,
    url,
    captures: dated,
    next: found.next,
  };
  reply.type(TIME_MAP_TYPES[format]).header("X-Memento-Count", dated.length);
  if (found.next !== undefined) reply.header("Link", `<${timeMapPath(parts, format, found.next)}>; rel="next"`);
  const { spansArchives } = view;
  if (spansArchives) reply.header(ARCHIVES_HEADER, coverageText(found.archives));
  if (isComplete && dated.length > 0 && !view.hasNewRestriction()) {
    // Without a public address, the links in the list are built from the headers of the request.
    const isForBrowserOnly = request.publicUrl === undefined;
    allowCaching(reply, { view, status: 200, vary: [], isForBrowserOnly }, options);
  }
  if (isWaybackJson) return reply.send(waybackRows(dated));
  if (format === "link" || spansArchives) return reply.send(writeTimeMap(format, parts));
  const result = await view.cdx(indexQuery(parts, format), signal, request.pathPrefix);
  return sendText(reply.type(result.contentType), result.lines);
}

/** For a single collection, pywb returns index lines. A capture has one for each file that contains it. */
function indexQuery({ url, captures }: TimeMapParts, output: TimeMapFormat): URLSearchParams {
  const [from = "", to = ""] = [captures[0]?.timestamp, captures.at(-1)?.timestamp];
  return new URLSearchParams({ url, matchType: "exact", from, to, output });
}

function notHeld({ name }: ViewReader, isIncomplete: boolean): HttpProblem {
  const where =
    isViewOfArchives(name) || isIncomplete ? "in none of the archives that responded" : "not in the collection";
  return new HttpProblem("capture-unknown", `this URL is ${where}`);
}
