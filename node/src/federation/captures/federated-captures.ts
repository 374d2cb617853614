/**
 * Finds the captures of a URL in this archive and at its peers, and serves the nearest one wherever it is stored.
 * The view of all archives asks all peers; that of a divided collection asks its other holders.
 *
 * Captures from this archive and from trusted peers take precedence. Those from untrusted peers are only a fallback:
 * otherwise anyone could substitute their own content for any page.
 */

import type {
  Audience,
  CaptureListService,
  CaptureSearch,
  CaptureSearchService,
  HeldElsewhere,
  ListedCapture,
  ListPage,
  RawCapture,
  RawCaptureService,
  View,
} from "../../archive/archive.ts";
import {
  type CaptureUse,
  isAvoidableError,
  isError,
  replacesError,
  spelledLike,
} from "../../archive/captures/capture-choice.ts";
import { isPageOrData, variedHeaders } from "../../archive/captures/variant-choice.ts";
import { type CaptureQueryOutcome, noteOutcomes } from "../../archive/services/archive-outcomes.ts";
import type { DividedOf } from "../../archive/services/divided-collections.ts";
import { digestKey } from "../../archive/warc/digest.ts";
import { CodedError } from "../../contract/coded-error.ts";
import { earliestTimestamp, epochSecondsOf } from "../../model/captures/timestamp.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { captureOf, keeping } from "./cached-capture.ts";
import { dividedIn, isFinal } from "./divided-view.ts";
import { MementoError } from "./errors.ts";
import { mergeLists, withUntrusted } from "./merge-lists.ts";
import type { PeerCaptures } from "./peer-capture.ts";
import {
  HOLDER_TIMEOUT_MS,
  hasRequestBody,
  type PeerCaptureList,
  type PeerCaptureQueries,
  type PeerQuery,
} from "./query-peers.ts";

/** Timeouts for peers, in milliseconds. Shorter when this archive has a capture itself. */
const TIMEOUTS_MS = { withoutLocal: 3_000, withLocal: 1_000, list: 5_000 } as const;
/** Number of captures tried, nearest first, before the URL counts as not archived. */
const MAX_TRIES = 3;
/** Of a URL and its substitute in a query. Servers accept 16 KiB for it together with the headers. */
const MAX_URLS_CHARS = 14_000;

export interface FederatedCapturesDeps {
  readonly captures: RawCaptureService;
  readonly lists: Pick<CaptureListService, "best" | "list">;
  readonly peers: Pick<PeerCaptureQueries, "ask" | "shown" | "served" | "outcomes" | "away">;
  readonly remote: Pick<PeerCaptures, "open">;
  readonly dividedOf: DividedOf;
  /** Whether the rate limit allows sending another anonymous query to all peers. */
  readonly mayAskAnonymously: () => boolean;
}

type PeerDeps = Pick<FederatedCapturesDeps, "peers" | "remote">;
/** Whom to ask, and on whose behalf. */
type Others = Pick<PeerQuery, "audience" | "divided" | "peers">;

export function createFederatedCaptures(deps: FederatedCapturesDeps): CaptureSearchService {
  return {
    nearest: async (view, timestamp, url, signal, use = "page") => {
      const others = othersFor(deps, view);
      const { accept, requestedUrl } = view;
      if (view.peers?.nodeId !== undefined) {
        if (others === undefined) throw new MementoError("HOLDER_FAILED", {});
        return nearestAtPeer(deps, { timestamp, url, use, accept, ...others }, signal);
      }
      if (others !== undefined)
        return nearestOfAll(deps, view, { timestamp, url, use, accept, requestedUrl, ...others }, signal);
      const own = await deps.captures.nearest(view, timestamp, url, signal, use);
      if (own?.timestamp !== timestamp) noteOutcomes(view.outcomes, outcomesOfPeers(deps, view, []));
      return own;
    },
    listAll: (...requested) => listAll(deps, ...requested),
    holderOutcomes: (view) => dividedIn(view, deps.dividedOf).flatMap((divided) => deps.peers.outcomes(divided)),
  };
}

/**
 * Opens the captures of this archive, and fetches the content of those of index-only mirrors from their holders. Holders
 * have the bytes themselves, so requests cannot loop.
 */
export function withContentOfHolders(
  deps: PeerDeps & Pick<FederatedCapturesDeps, "captures" | "dividedOf">,
): RawCaptureService {
  return {
    nearest: async (view, time, url, signal, use = "page") => {
      try {
        return await deps.captures.nearest(view, time, url, signal, use);
      } catch (error) {
        if (!(error instanceof CodedError) || error.code !== "HELD_ELSEWHERE") throw error;
        const { collection, timestamp } = error.details as HeldElsewhere;
        const mirror = deps.dividedOf(collection);
        if (mirror?.contentHolders === undefined) throw error;
        const divided = { ...mirror, holders: mirror.contentHolders };
        const wanted = { timestamp, url, use, accept: view.accept, audience: divided.audience, divided };
        const found = candidatesIn(await nearestLists(deps, wanted, HOLDER_TIMEOUT_MS, signal));
        const exact = found.filter(({ capture }) => capture.timestamp === timestamp);
        const opened = await openFirst(deps, exact, wanted, signal);
        if (opened === undefined) throw error;
        return opened;
      }
    },
  };
}

/**
 * Opens the capture of a resource nearest to a time at a trusted peer, in order to store it in this archive.
 *
 * @param audience - who will be able to read it here; peers return only what they show to the same audience
 */
export async function nearestOfTrustedPeers(
  deps: PeerDeps,
  audience: Audience,
  resource: Pick<Wanted, "url" | "timestamp">,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const wanted: Wanted = { ...resource, use: "resource", audience };
  const found = candidatesIn(await nearestLists(deps, wanted, TIMEOUTS_MS.withoutLocal, signal));
  const trusted = found.filter(({ isTrusted }) => isTrusted);
  return openFirst(deps, trusted, wanted, signal);
}

/** No other archive stands in for a peer that is asked by its id, so its failure must not look like an absent capture. */
async function nearestAtPeer(deps: PeerDeps, wanted: Wanted, signal: AbortSignal): Promise<RawCapture | undefined> {
  const [from] = await nearestLists(deps, wanted, TIMEOUTS_MS.withoutLocal, signal);
  if (from?.hasAnswered !== true) throw new MementoError("HOLDER_FAILED", {});
  const [listed] = from.captures;
  return listed && openAtPeer(deps, from, listed, wanted, signal);
}

async function openFirst(
  deps: PeerDeps,
  found: readonly Candidate[],
  wanted: Wanted,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  for (const { from, capture } of bestFirst(found, wanted).slice(0, MAX_TRIES)) {
    const opened = await unlessFailed(async () => from && openAtPeer(deps, from, capture, wanted, signal), [], signal);
    if (opened !== undefined) return opened;
  }
  return undefined;
}

/** Uses the content that came with the look-up, or is cached with it. Otherwise it takes a second request. */
async function openAtPeer(
  { remote, peers }: PeerDeps,
  { nodeId, content, keep }: PeerCaptureList,
  listed: ListedCapture,
  wanted: Wanted,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  peers.served(nodeId);
  const received = content && (await unlessAborted(content, signal));
  if (received !== undefined && !needsVariant(received, wanted)) return captureOf(received, listed, nodeId);
  const asked = hasRequestBody(wanted.url) ? { ...listed, url: wanted.url } : listed;
  const found = await remote.open(nodeId, asked, signal, wanted);
  if (found === undefined) return undefined;
  const opened = { ...found, url: listed.url };
  if (opened.timestamp === listed.timestamp) return keeping(opened, keep);
  // The peer serves the capture nearest to the time, which need not be the one that it listed.
  let isShown = false;
  try {
    // The peer has applied its rules for the requested URL only to the time that it listed.
    if (wanted.requestedUrl !== undefined) return undefined;
    isShown = (await peers.shown([{ url: listed.url, timestamp: opened.timestamp }], wanted, signal)).length > 0;
    return isShown ? asAskedByReader(opened, wanted) : undefined;
  } finally {
    if (!isShown) await opened[Symbol.asyncDispose]();
  }
}

/** The peer was asked for the exact time of a part of a page, but the reader may not have. */
function asAskedByReader(opened: RawCapture, { timestamp }: Wanted): RawCapture {
  const { insteadOf } = opened;
  return insteadOf?.reason === "variant" && insteadOf.timestamp !== timestamp
    ? { ...opened, insteadOf: undefined }
    : opened;
}

/** Only the holder can tell for which request a capture was recorded. */
function needsVariant({ headers }: Pick<RawCapture, "headers">, { accept }: Wanted): boolean {
  return accept !== undefined && variedHeaders(headers).length > 0 && isPageOrData(headers);
}

/** @returns `undefined` if only this archive is read */
function othersFor({ mayAskAnonymously, dividedOf }: FederatedCapturesDeps, view: View): Others | undefined {
  const { audience, peers } = view;
  if (audience !== undefined) {
    return audience === "member" || mayAskAnonymously() ? { audience, ...(peers && { peers }) } : undefined;
  }
  const [divided] = dividedIn(view, dividedOf);
  return divided && { audience: divided.audience, divided };
}

interface Wanted extends Others, Pick<View, "requestedUrl"> {
  readonly timestamp: string;
  readonly url: string;
  readonly use: CaptureUse;
  /** As in `View`. */
  readonly accept?: string | undefined;
}

interface Candidate {
  readonly capture: ListedCapture;
  /** Absent: this archive. */
  readonly from: PeerCaptureList | undefined;
  readonly isTrusted: boolean;
}

async function nearestOfAll(
  deps: FederatedCapturesDeps,
  view: View,
  wanted: Wanted,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const { timestamp, url, use, divided } = wanted;
  const own = await deps.lists.best(view, url, timestamp, signal, use);
  await using unused = new AsyncDisposableStack();
  const failures: unknown[] = [];
  /** Set if this archive cannot read its capture. A peer may have a copy, which is better than a substitute. */
  const local: { lost?: ListedCapture | undefined; substitute?: RawCapture | undefined } = {};
  const here = async () => {
    const open = () => deps.captures.nearest(view, timestamp, url, signal, use);
    const opened = await unlessFailed(open, failures, signal);
    if (opened !== undefined && opened.insteadOf?.reason !== "unreadable") return opened;
    Object.assign(local, { lost: own, substitute: unused.use(opened) });
    return undefined;
  };
  const atPeer = async (from: PeerCaptureList, candidate: Candidate) => {
    const { lost, substitute } = local;
    if (substitute !== undefined && !isBetter(candidate, substitute, timestamp)) return undefined;
    const open = () =>
      openAtPeer(deps, from, candidate.capture, wanted, signal).catch((error: unknown) => {
        noteOutcomes(view.outcomes, [{ nodeId: from.nodeId, hasAnswered: false }]);
        throw error;
      });
    const opened = await unlessFailed(open, failures, signal);
    return opened && inPlaceOf(lost, candidate.capture, opened);
  };
  const isEnough = own !== undefined && isFinal(own, wanted, divided?.kind);
  const final = isEnough ? await here() : undefined;
  if (final !== undefined) return final;
  const responses = await nearestLists(deps, wanted, timeoutMsFor(wanted, own), signal);
  noteOutcomes(view.outcomes, outcomesOfPeers(deps, view, responses));
  const found = candidatesIn(responses);
  if (own !== undefined && !isEnough) found.unshift({ capture: own, from: undefined, isTrusted: true });
  for (const candidate of bestFirst(found, wanted).slice(0, MAX_TRIES)) {
    const opened = await (candidate.from === undefined ? here() : atPeer(candidate.from, candidate));
    if (opened !== undefined) return opened;
  }
  unused.move();
  if (local.substitute === undefined && failures.length > 0) throw failures[0];
  return local.substitute;
}

function isBetter({ capture, isTrusted }: Candidate, substitute: RawCapture, timestamp: string): boolean {
  const distanceOf = (time: string) => Math.abs(epochSecondsOf(time) - epochSecondsOf(earliestTimestamp(timestamp)));
  const isCopy = capture.timestamp === substitute.insteadOf?.timestamp;
  return isTrusted && (isCopy || distanceOf(capture.timestamp) < distanceOf(substitute.timestamp));
}

function inPlaceOf(lost: ListedCapture | undefined, listed: ListedCapture, opened: RawCapture): RawCapture {
  if (lost === undefined) return opened;
  if (lost.timestamp === opened.timestamp && digestKey(lost.digest) === digestKey(listed.digest)) return opened;
  return { ...opened, insteadOf: { reason: "unreadable", timestamp: lost.timestamp } };
}

function timeoutMsFor({ divided }: Others, own: ListedCapture | undefined): number {
  if (divided !== undefined) return HOLDER_TIMEOUT_MS;
  return own === undefined ? TIMEOUTS_MS.withoutLocal : TIMEOUTS_MS.withLocal;
}

async function nearestLists(
  deps: Pick<FederatedCapturesDeps, "peers">,
  { timestamp, use, accept: _accept, ...wanted }: Wanted,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<readonly PeerCaptureList[]> {
  const { url, requestedUrl } = wanted;
  // A peer would refuse a longer request, and then be skipped as unavailable.
  if (requestedUrl && new URLSearchParams({ url, requestedUrl }).toString().length > MAX_URLS_CHARS) return [];
  const asked = {
    near: timestamp,
    ...(use === "resource" && { use }),
    ...(requestedUrl && { requested_url: requestedUrl }),
  };
  return queryPeers(deps, { ...wanted, asked, limit: 1 }, timeoutMs, signal);
}

/** Of all peers of a view of all archives, also those that were not asked. */
function outcomesOfPeers(
  { peers }: Pick<FederatedCapturesDeps, "peers">,
  view: View,
  responses: readonly PeerCaptureList[],
): readonly CaptureQueryOutcome[] {
  if (view.audience === undefined) return [];
  const asked = responses.map(({ nodeId, hasAnswered, isUnasked }) => ({
    nodeId,
    hasAnswered,
    ...(isUnasked && { isUnasked }),
  }));
  return [...asked, ...peers.away(view.peers, asked)];
}

function candidatesIn(responses: readonly PeerCaptureList[]): Candidate[] {
  // Of equal captures, one whose content is already on its way is taken.
  return responses
    .toSorted((a, b) => Number(b.content !== undefined) - Number(a.content !== undefined))
    .flatMap((from) => from.captures.map((capture) => ({ capture, from, isTrusted: from.peer.isTrusted })));
}

/**
 * A capture that cannot be opened may also be stored elsewhere: the local file may be damaged, the original of a
 * revisit may be missing, or a peer may be offline. The failure is reported only if no other archive has the capture.
 */
async function unlessFailed(
  open: () => Promise<RawCapture | undefined>,
  failures: unknown[],
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  try {
    return await open();
  } catch (error) {
    signal.throwIfAborted();
    // Connection errors of peers are not shown to readers.
    if (error instanceof CodedError && error.name !== "PeerError") failures.push(error);
    return undefined;
  }
}

/** Chooses among archives as `replay/nearest.ts` does within one. */
function bestFirst(found: readonly Candidate[], { timestamp, url, use }: Wanted): readonly Candidate[] {
  const wantedSeconds = epochSecondsOf(earliestTimestamp(timestamp));
  const isAsSpelled = spelledLike(url);
  const ranked = found
    .map((candidate) => {
      const { capture, isTrusted } = candidate;
      const isExact = use === "page" && capture.timestamp === timestamp;
      const group = (isTrusted ? 0 : 2) + (isExact || isAsSpelled(capture) ? 0 : 1);
      return { ...candidate, group, distance: Math.abs(epochSecondsOf(capture.timestamp) - wantedSeconds) };
    })
    .sort((a, b) => a.group - b.group || a.distance - b.distance);
  const [first] = ranked;
  if (first === undefined || !isAvoidableError(first.capture, timestamp, use)) return ranked;
  const working = ranked.find(
    ({ capture, group }) => group === first.group && !isError(capture) && replacesError(capture, first.capture, use),
  );
  return working === undefined ? ranked : [working, ...ranked.filter((other) => other !== working)];
}

async function queryPeers(
  { peers }: Pick<FederatedCapturesDeps, "peers">,
  query: PeerQuery,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<readonly PeerCaptureList[]> {
  const deadline = anySignal([signal, AbortSignal.timeout(timeoutMs)]);
  const responses = await Promise.all(peers.ask(query, deadline));
  signal.throwIfAborted();
  return responses;
}

async function listAll(
  deps: FederatedCapturesDeps,
  view: View,
  url: string,
  page: ListPage,
  signal: AbortSignal,
): Promise<CaptureSearch> {
  const { from, limit } = page;
  const asked = { limit: String(limit), ...(from === undefined ? {} : { from }) };
  const others = othersFor(deps, view);
  const [own, responses] = await Promise.all([
    deps.lists.list(view, url, page, signal),
    others === undefined ? [] : queryPeers(deps, { ...others, url, asked, limit }, TIMEOUTS_MS.list, signal),
  ]);
  const listsOf = (isTrusted: boolean) =>
    responses
      .filter(({ peer }) => peer.isTrusted === isTrusted)
      .map(({ captures, nodeId }) => captures.map((capture) => ({ ...capture, heldBy: nodeId })));
  return {
    ...withUntrusted(mergeLists([own, ...listsOf(true)], limit), listsOf(false), limit),
    archives: [
      { nodeId: undefined, hasAnswered: true },
      ...(others?.divided === undefined ? outcomesOfPeers(deps, view, responses) : deps.peers.outcomes(others.divided)),
    ],
  };
}
