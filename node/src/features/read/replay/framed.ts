/** Shows an archived page in a frame, with a toolbar that describes it. */

import type { FastifyReply, FastifyRequest } from "fastify";
import { hasRole } from "../../../archive/caller.ts";
import type { ViewReader } from "../../../archive/reader.ts";
import type { RawCapture } from "../../../archive/services/raw-capture-service.ts";
import { PEER_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { isTruncated } from "../../../model/captures/truncation.ts";
import { policySource } from "../../../model/replay/site-host.ts";
import { findInView } from "../../../replay/lookup/find-requested-capture.ts";
import { lastWorking } from "../../../replay/lookup/last-working.ts";
import { isOtherUrl, substituteNotes } from "../../../replay/notice/notices.ts";
import { originOf } from "../../../web/links.ts";
import type { TicketHolder } from "../../../web/login/logins.ts";
import { selectedLanguage } from "../../../web/requests/language.ts";
import { reportArchives } from "../../../web/responses/missing-archives.ts";
import { neighboursOf } from "../../../web/responses/neighbour-captures.ts";
import { needsPeerView } from "../../../web/responses/restricted-page.ts";
import { sendPage, wantsPage } from "../../../web/responses/send-page.ts";
import { sendRedirect } from "../../../web/responses/send-redirect.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { perLanguage } from "../../../web/ui/language.ts";
import { pagePath } from "../../../web/ui/paths.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import type { CalendarRequest } from "../calendar/routes.ts";
import { documentTypeOf } from "./document-card.ts";
import { linkedCapture } from "./linked-capture.ts";
import { sendNotArchived } from "./not-archived.ts";
import { type Frame, type ReplayPage, replayPage, type SiteHost } from "./pages.ts";

interface FramedRequest extends CalendarRequest {
  /** The name of the view as the request spelled it. */
  readonly inPath: string;
}

export async function sendFramed(
  reply: FastifyReply,
  { view: requested, url, asked, inPath }: FramedRequest,
  options: ConsoleRoutesOptions,
  signal: AbortSignal,
): Promise<FastifyReply> {
  const capture = await findInView(requested, { url, timestamp: asked, use: "page" }, signal);
  if (capture === undefined) return sendAbsent(reply, { view: requested, url }, options, signal);
  await capture[Symbol.asyncDispose]();
  const view = await viewOfPage(requested, capture, options, signal);
  const { timestamp, heldBy } = capture;
  const address = addressOf(url, capture.url);
  const collection = view.name;
  // Redirect, so that the browser's URL always identifies the capture shown, for example when it is bookmarked.
  // A substitute keeps the time of the capture that it stands in for, so that the toolbar can say so.
  const askedAt = capture.insteadOf?.timestamp ?? timestamp;
  if (askedAt !== asked && !mustExplain(reply, requested))
    return sendRedirect(reply, pagePath(view === requested ? inPath : collection, askedAt, address));
  const neighbours = await neighboursOf(view, capture, signal);
  const working = await lastWorking(view, capture, signal);
  const holder = requested.nameOf(heldBy);
  const missing = reportArchives(reply, requested);
  const isToolbarOnly = reply.request.headers["archive-part"] === "toolbar";
  if (isToolbarOnly) reply.header("vary", "Archive-Part");
  const shown = {
    isToolbarOnly,
    isLanguageSelected: selectedLanguage(reply.request) !== undefined,
    collection,
    url: capture.url,
    address,
    isOtherUrl: isOtherUrl(address, capture.url),
    timestamp,
    askedAt,
    notes: notesOn(capture),
    holder,
    missing,
    isTruncated: isTruncated(capture),
    isPdf: documentTypeOf(capture) === "application/pdf",
    neighbours,
    workedAt: working?.timestamp,
  };
  // The page checks that the browser can reach the site's host.
  const siteHosts = options.sites?.policySources;
  const hostIn = async (name: string) => (askedAt === asked ? hostOf(name, shown, options, signal) : undefined);
  const restricted = await restrictedCollection(view, capture, options, signal);
  if (restricted !== undefined) {
    const place = ticketOf(restricted, reply.request, options);
    const site = withCode(await hostIn(restricted), restricted, reply.request, options);
    return sendPage(
      reply,
      (language) => replayPage({ ...shown, place, isRestricted: true, site }, language),
      siteHosts,
    );
  }
  // A peer may show the page to members of the federation only. Only its public resources are found.
  if (heldBy !== undefined && view.audience === "member") {
    return sendPage(reply, (language) => replayPage({ ...shown, isRestricted: true, site: undefined }, language));
  }
  const site = await hostIn(collection);
  const replayHost = options.sites?.shared;
  const frameSources = replayHost && [policySource(replayHost)];
  return sendPage(reply, (language) => replayPage({ ...shown, site, replayHost }, language), siteHosts, frameSources);
}

/** A missing archive may have the capture that a link meant. After a redirect, or on a site's host, nothing would say so. */
function mustExplain({ request }: FastifyReply, view: ViewReader): boolean {
  return wantsPage(request) && view.spansArchives && view.missingArchives().length > 0;
}

async function sendAbsent(
  reply: FastifyReply,
  absent: Pick<FramedRequest, "view" | "url">,
  options: ConsoleRoutesOptions,
  signal: AbortSignal,
): Promise<FastifyReply> {
  const link = { ...absent, archive: originOf(reply.request) };
  const linked = wantsPage(reply.request) ? await linkedCapture(link, options, signal) : undefined;
  if (linked === undefined) return sendNotArchived(reply, absent, options, signal);
  return sendRedirect(reply, pagePath(linked.collection, linked.timestamp, linked.url));
}

/**
 * The captured URL with the requested query, whose order and case the index ignores, but the page's scripts may not. It
 * also keeps a path that was requested in another case, so that the toolbar can say that the page may be another one.
 */
function addressOf(requested: string, captured: string): string {
  const partsOf = (url: string) => /^([^/?]*\/\/[^/?]*)?([^?]*)(.*)$/s.exec(url) ?? [];
  const [, origin = "", path = "", query = ""] = partsOf(captured);
  const [, , askedPath = "", askedQuery = ""] = partsOf(requested);
  const differs = (one: string, other: string) => isOtherUrl(origin + one, origin + other);
  const isOtherCase = differs(askedPath, path) && !differs(askedPath.toLowerCase(), path.toLowerCase());
  return origin + (isOtherCase ? askedPath : path) + (askedQuery || query);
}

/** `document`: browsers show no PDF or office file in a sandboxed frame. */
export type NoFrame = "unavailable" | "document";

/** A page in a frame of the archive leaves its notices to the page around it. */
export interface DescribedFrame extends Frame, Pick<ReplayPage, "isTruncated" | "notes"> {}

/** The frame that replay shows for exactly this time, for another page of the archive. */
export async function frameOf(
  requested: ViewReader,
  { url, timestamp }: Pick<RawCapture, "url" | "timestamp">,
  options: ConsoleRoutesOptions,
  { request, signal }: { readonly request: FastifyRequest; readonly signal: AbortSignal },
): Promise<DescribedFrame | NoFrame> {
  const capture = await requested.accepting("*/*").nearest(timestamp, url, signal);
  await capture?.[Symbol.asyncDispose]();
  const askedAt = capture?.insteadOf?.reason === "variant" ? capture.insteadOf.timestamp : capture?.timestamp;
  if (capture === undefined || askedAt !== timestamp) return "unavailable";
  if (documentTypeOf(capture) !== undefined) return "document";
  const view = await viewOfPage(requested, capture, options, signal);
  const restricted = await restrictedCollection(view, capture, options, signal);
  const place = restricted === undefined ? view.name : ticketOf(restricted, request, options);
  const isRestricted = restricted !== undefined || (capture.heldBy !== undefined && view.audience === "member");
  const notices = { isTruncated: isTruncated(capture), notes: notesOn(capture) };
  return { place: place ?? view.name, timestamp, address: capture.url, isRestricted, ...notices };
}

/** The view for its resources and links. Those of a page of a Memento or CDX archive come from the same archive. */
async function viewOfPage(
  requested: ViewReader,
  capture: RawCapture,
  { access }: ConsoleRoutesOptions,
  signal: AbortSignal,
): Promise<ViewReader> {
  const other = requested.otherArchives().find(({ id }) => id === capture.heldBy);
  if (other !== undefined) return requested.reader.view(other.view);
  const isRestricted = await needsPeerView(requested, capture, access, signal);
  return isRestricted ? requested.reader.view(PEER_ARCHIVES) : requested;
}

/**
 * Scripts of an archived page can read the collection that its images come from. So it is the one that has the page,
 * also for a reader who sees all archives.
 *
 * @returns `undefined` for public content
 */
async function restrictedCollection(
  view: ViewReader,
  { url, timestamp, heldBy }: Pick<RawCapture, "url" | "timestamp" | "heldBy">,
  { access }: ConsoleRoutesOptions,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (view.isPublic || (heldBy !== undefined && view.audience !== undefined)) return undefined;
  if (!view.spansArchives) return view.name;
  const held = await view.bestLocal(url, timestamp, signal);
  return held === undefined || access.isPublic({ collections: [held.collection] }) ? undefined : held.collection;
}

async function hostOf(
  collection: string,
  { url, askedAt: timestamp }: { readonly url: string; readonly askedAt: string },
  { sites, readerFor }: ConsoleRoutesOptions,
  signal: AbortSignal,
): Promise<SiteHost | undefined> {
  const origin = URL.parse(url)?.origin;
  if (sites === undefined || origin === undefined) return undefined;
  const label = await sites.labelOf({ collection, timestamp, origin }, { readerFor }, signal);
  return label === undefined ? undefined : { label, space: sites.configured };
}

/** @returns `undefined` for a caller with a token in a header: it has no session with which its access there could end */
function withCode(
  host: SiteHost | undefined,
  collection: string,
  request: FastifyRequest,
  options: ConsoleRoutesOptions,
): SiteHost | undefined {
  if (host === undefined || request.headers.authorization !== undefined) return undefined;
  const holder = holderOf(collection, request, options);
  const code = options.logins.sites.newCode(host.label, "login" in holder ? holder : { readingRoom: true });
  return code === undefined ? undefined : { ...host, code };
}

const ticketOf = (collection: string, request: FastifyRequest, options: ConsoleRoutesOptions): string | undefined =>
  options.logins.ticketFor(collection, holderOf(collection, request, options));

/** Why the caller may read the collection or trial. What it gets for the page's resources ends with that reason. */
function holderOf(
  collection: string,
  request: FastifyRequest,
  { access, callerOf, logins }: ConsoleRoutesOptions,
): TicketHolder {
  const caller = callerOf(request);
  const parent = access.parentOfTrial(collection);
  const [ruling, role] = parent === undefined ? [collection, "reader" as const] : [parent, "contributor" as const];
  if (caller.kind !== "token" || !hasRole(caller, role, ruling)) return { readingRoom: true };
  const login = request.headers.authorization === undefined ? logins.loginOf(request, ruling, role) : undefined;
  return login === undefined ? { tokenId: caller.tokenId } : { login };
}

function notesOn(capture: Parameters<typeof substituteNotes>[0]) {
  return perLanguage((language) => substituteNotes(capture, catalog("toolbar")[language]));
}
