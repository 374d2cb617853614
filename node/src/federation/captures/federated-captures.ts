/**
 * Finds the captures of a URL in this archive and at its peers, and serves the nearest one wherever it is stored.
 *
 * Captures from this archive and from trusted peers take precedence. Those from untrusted peers are only a fallback:
 * otherwise anyone could substitute their own content for any page.
 */
import type {
  Audience,
  CaptureListService,
  CaptureSearch,
  CaptureSearchService,
  ListedCapture,
  ListPage,
  RawCapture,
  RawCaptureService,
  View,
} from "../../archive/archive.ts";
import { earliestTimestamp, epochSecondsOf } from "../../archive/captures/timestamp.ts";
import { CodedError } from "../../contract/coded-error.ts";
import { mergeLists, withUntrusted } from "./merge-lists.ts";
import type { PeerCaptures } from "./peer-capture.ts";
import type { PeerCaptureList, PeerCaptureQueries, PeerQuery } from "./query-peers.ts";

/** Timeouts for peers, in milliseconds. Shorter when this archive has a capture itself. */
const TIMEOUTS_MS = { withoutLocal: 3_000, withLocal: 1_000, list: 5_000 } as const;
/** Number of captures tried, nearest first, before the URL counts as not archived. */
const MAX_TRIES = 3;

export interface FederatedCapturesDeps {
  readonly captures: RawCaptureService;
  readonly lists: CaptureListService;
  readonly peers: Pick<PeerCaptureQueries, "ask">;
  readonly remote: Pick<PeerCaptures, "open">;
  /** Whether the rate limit allows sending another anonymous query to peers. */
  readonly mayAskAnonymously: () => boolean;
}

export function createFederatedCaptures(deps: FederatedCapturesDeps): CaptureSearchService {
  return {
    nearest: async (where, timestamp, url, signal) => {
      if (typeof where === "string" || !mayAsk(deps, where))
        return deps.captures.nearest(where, timestamp, url, signal);
      return nearestOfAll(deps, where, { timestamp, url }, signal);
    },
    listAll: (...requested) => listAll(deps, ...requested),
  };
}

/**
 * Opens the capture nearest to a time at a trusted peer, in order to store it in this archive.
 *
 * @param audience - who will be able to read it here; peers return only what they show to the same audience
 */
export async function nearestOfTrustedPeers(
  deps: Pick<FederatedCapturesDeps, "peers" | "remote">,
  audience: Audience,
  wanted: Wanted,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const found = await candidates(deps, audience, wanted, TIMEOUTS_MS.withoutLocal, signal);
  const trusted = found.filter(({ isTrusted }) => isTrusted);
  for (const { nodeId, capture } of nearestFirst(trusted, wanted.timestamp).slice(0, MAX_TRIES)) {
    const open = async () => (nodeId === undefined ? undefined : deps.remote.open(nodeId, capture, signal));
    const opened = await unlessFailed(open, [], signal);
    if (opened !== undefined) return opened;
  }
  return undefined;
}

function mayAsk({ mayAskAnonymously }: FederatedCapturesDeps, { audience }: View): boolean {
  return audience === "member" || (audience === "public" && mayAskAnonymously());
}

interface Wanted {
  readonly timestamp: string;
  readonly url: string;
}

interface Candidate {
  readonly capture: ListedCapture;
  /** Absent: this archive. */
  readonly nodeId: string | undefined;
  readonly isTrusted: boolean;
}

async function nearestOfAll(
  deps: FederatedCapturesDeps,
  view: View,
  wanted: Wanted,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const { timestamp, url } = wanted;
  const own = await deps.lists.best(view, url, timestamp, signal);
  const here = () => deps.captures.nearest(view, timestamp, url, signal);
  const failures: unknown[] = [];
  const isExact = own?.timestamp === timestamp;
  const exact = isExact ? await unlessFailed(here, failures, signal) : undefined;
  if (exact !== undefined) return exact;
  const found = await candidates(
    deps,
    view.audience,
    wanted,
    own === undefined ? TIMEOUTS_MS.withoutLocal : TIMEOUTS_MS.withLocal,
    signal,
  );
  if (own !== undefined && !isExact) found.unshift({ capture: own, nodeId: undefined, isTrusted: true });
  for (const { nodeId, capture } of nearestFirst(found, timestamp).slice(0, MAX_TRIES)) {
    const open = nodeId === undefined ? here : () => deps.remote.open(nodeId, capture, signal);
    const opened = await unlessFailed(open, failures, signal);
    if (opened !== undefined) return opened;
  }
  if (failures.length > 0) throw failures[0];
  return undefined;
}

async function candidates(
  deps: Pick<FederatedCapturesDeps, "peers">,
  audience: Audience | undefined = "public",
  { timestamp, url }: Wanted,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Candidate[]> {
  const responses = await queryPeers(deps, { url, audience, asked: { near: timestamp }, limit: 1 }, timeoutMs, signal);
  return responses.flatMap(({ captures, peer: { nodeId, isTrusted } }) =>
    captures.map((capture) => ({ capture, nodeId, isTrusted })),
  );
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

function nearestFirst(found: readonly Candidate[], timestamp: string): readonly Candidate[] {
  const wanted = epochSecondsOf(earliestTimestamp(timestamp));
  const distance = ({ capture }: Candidate): number => Math.abs(epochSecondsOf(capture.timestamp) - wanted);
  return found.toSorted((a, b) => Number(b.isTrusted) - Number(a.isTrusted) || distance(a) - distance(b));
}

async function queryPeers(
  { peers }: Pick<FederatedCapturesDeps, "peers">,
  query: PeerQuery,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<readonly PeerCaptureList[]> {
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]);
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
  const query = { url, audience: view.audience ?? "public", asked, limit };
  const [own, responses] = await Promise.all([
    deps.lists.list(view, url, page, signal),
    mayAsk(deps, view) ? queryPeers(deps, query, TIMEOUTS_MS.list, signal) : [],
  ]);
  const listsOf = (isTrusted: boolean) =>
    responses.filter(({ peer }) => peer.isTrusted === isTrusted).map(({ captures }) => captures);
  return {
    ...withUntrusted(mergeLists([own, ...listsOf(true)], limit), listsOf(false), limit),
    archives: [
      { nodeId: undefined, hasAnswered: true },
      ...responses.map(({ nodeId, hasAnswered }) => ({ nodeId, hasAnswered })),
    ],
  };
}
