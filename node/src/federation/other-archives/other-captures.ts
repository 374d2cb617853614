/**
 * Adds the captures of Memento and CDX archives to those of this archive and its peers. In the view of all archives they
 * are only a fallback for URLs that no other has, and are listed beside the others. The view of one archive has only
 * its captures.
 */

import type { CaptureSearchService, ListedCapture, ListPage, View } from "../../archive/archive.ts";
import { type CaptureUse, isAvoidableError } from "../../archive/captures/capture-choice.ts";
import { type ArchiveOutcomes, noteOutcomes } from "../../archive/services/archive-outcomes.ts";
import { otherArchivesIn } from "../../archive/services/other-archive-views.ts";
import { otherArchiveView } from "../../contract/collections/replay-path.ts";
import { earliestTimestamp, epochSecondsOf } from "../../model/captures/timestamp.ts";
import type { ArchiveClient } from "./archive-client.ts";
import type { OtherArchiveClients } from "./clients.ts";
import { hasScarceIndex } from "./conventions.ts";
import { OtherArchiveError } from "./errors.ts";
import { type LocalRules, shown, urlToSend } from "./local-rules.ts";
import { type OtherList, withOtherLists } from "./merge-lists.ts";
import type { OtherCapture, OtherRawCapture } from "./other-archive.ts";
import type { Patience, ReaderLookups } from "./reader-lookups.ts";

export interface OtherCapturesDeps {
  readonly clients: Pick<OtherArchiveClients, "all">;
  readonly lookups: ReaderLookups;
  readonly rules: LocalRules;
}

interface Wanted {
  readonly url: string;
  /** 1 to 14 digits. */
  readonly timestamp: string;
  readonly use: CaptureUse;
  readonly outcomes?: ArchiveOutcomes | undefined;
}

interface Candidate {
  readonly archive: ArchiveClient;
  readonly capture: Pick<OtherCapture, "url" | "timestamp" | "location" | "status">;
  /** The archive has not listed it, but is asked for its nearest capture. */
  readonly isGuess?: boolean;
}

/** `chosen`: the reader has chosen the archive, or has asked for a copy. */
const WAIT_MS = { resource: 1_000, page: 3_000, record: 3_000, list: 2_000, chosen: 20_000 } as const;
/** An archive that does not answer the look-up of a resource leaves time to get it from another one. */
const RESOURCE_LOOKUP_MS = WAIT_MS.resource / 2;
const MAX_TRIES = 3;

export function withOtherArchives(trusted: CaptureSearchService, deps: OtherCapturesDeps): CaptureSearchService {
  return {
    ...trusted,
    otherArchives: (view) => otherArchivesIn(view, addressesOf(deps)),
    nearest: async (view, timestamp, url, signal, use = "page") => {
      const found = await trusted.nearest(view, timestamp, url, signal, use);
      if (found !== undefined || view.otherArchives === undefined) return found;
      const patience = patienceIn(view, use, signal);
      const failures: OtherArchiveError[] = [];
      const other = await nearest(
        deps,
        clientsIn(view, deps),
        { timestamp, url, use, outcomes: view.outcomes },
        patience,
        failures,
      );
      if (other === undefined && view.otherArchives === "named" && failures[0] !== undefined) throw failures[0];
      return other;
    },
    listAll: async (view, url, page, signal) => {
      const archives = clientsIn(view, deps);
      if (archives.length === 0) return trusted.listAll(view, url, page, signal);
      const failures: OtherArchiveError[] = [];
      const [known, others] = await Promise.all([
        trusted.listAll(view, url, page, signal),
        listsOf(deps, archives, { url, ...page }, patienceIn(view, "list", signal), failures),
      ]);
      if (view.otherArchives === "named" && failures[0] !== undefined) throw failures[0];
      return withOtherLists(known, others, page.limit);
    },
  };
}

/** Opens the nearest capture of a resource of a public page, in order to store it in this archive. */
export function nearestOfOtherArchives(
  deps: OtherCapturesDeps,
  resource: Pick<Wanted, "url" | "timestamp">,
  signal: AbortSignal,
): Promise<OtherRawCapture | undefined> {
  return nearest(deps, deps.clients.all(), { ...resource, use: "resource" }, { waitMs: WAIT_MS.chosen, signal }, []);
}

function addressesOf({ clients }: OtherCapturesDeps): readonly ArchiveClient["address"][] {
  return clients.all().map(({ address }) => address);
}

function clientsIn(view: View, deps: OtherCapturesDeps): readonly ArchiveClient[] {
  const ids = new Set(otherArchivesIn(view, addressesOf(deps)).map(({ id }) => id));
  return deps.clients.all().filter(({ address }) => ids.has(address.id));
}

function patienceIn({ otherArchives }: View, use: CaptureUse | "list", signal: AbortSignal): Patience {
  if (otherArchives === "named") return { waitMs: WAIT_MS.chosen, isForSlowArchives: true, signal };
  const waitMs = WAIT_MS[use];
  if (use !== "resource") return { waitMs, signal };
  // A missing style sheet or script holds up a page of this archive, so all its requests share one limit.
  return { waitMs, lookupMs: RESOURCE_LOOKUP_MS, timeUp: AbortSignal.timeout(waitMs), signal };
}

/** A failure of one archive does not end the request. */
async function unlessFailed<T>(work: Promise<T>, failures: OtherArchiveError[]): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof OtherArchiveError)) throw error;
    failures.push(error);
    return undefined;
  }
}

async function nearest(
  deps: OtherCapturesDeps,
  archives: readonly ArchiveClient[],
  asked: Wanted,
  patience: Patience,
  failures: OtherArchiveError[],
): Promise<OtherRawCapture | undefined> {
  const url = archives.length === 0 ? undefined : await urlToSend(deps.rules, asked.url, patience.signal);
  if (url === undefined) return undefined;
  const wanted = { ...asked, url, timestamp: earliestTimestamp(asked.timestamp) };
  const forLookups = { ...patience, waitMs: patience.lookupMs ?? patience.waitMs };
  const found = await Promise.all(
    archives.map((one) => unlessFailed(candidates(deps, one, wanted, forLookups), failures)),
  );
  noteOutcomes(
    asked.outcomes,
    archives.map(({ address }, at) => ({ nodeId: address.id, hasAnswered: found[at] !== undefined })),
  );
  const failed = new Set<ArchiveClient>();
  for (const { archive, capture } of bestFirst(
    found.flatMap((some) => some ?? []),
    wanted,
  ).slice(0, MAX_TRIES)) {
    if (failed.has(archive)) continue;
    const opened = await unlessFailed(openIfShown(deps, archive, capture, patience), failures);
    if (opened) return opened;
    noteOutcomes(asked.outcomes, [{ nodeId: archive.address.id, hasAnswered: opened === false }]);
    // After other errors than that of one damaged or blocked capture, a second try would only double the wait.
    if (opened === undefined && !["FAILED", "REFUSED"].includes(failures.at(-1)?.code ?? "")) failed.add(archive);
  }
  return undefined;
}

/** The archive may send a capture of another time than it was asked for. */
async function openIfShown(
  { lookups, rules }: OtherCapturesDeps,
  archive: ArchiveClient,
  capture: Candidate["capture"],
  patience: Patience,
): Promise<OtherRawCapture | false> {
  await using unused = new AsyncDisposableStack();
  const opened = unused.use(await lookups.open(archive, capture, patience));
  if (opened === undefined || (await shown(rules, opened.url, [opened], patience.signal)).length === 0) return false;
  unused.move();
  return opened;
}

async function candidates(
  { lookups, rules }: OtherCapturesDeps,
  archive: ArchiveClient,
  { url, timestamp, use }: Wanted,
  patience: Patience,
): Promise<readonly Candidate[]> {
  const guess = { archive, capture: { url, timestamp, status: undefined }, isGuess: true };
  if (use === "resource" && hasScarceIndex(archive.address)) return [guess];
  const { captures, isCut } = await lookups.near(archive, url, timestamp, patience);
  let allowed = await shown(rules, url, captures, patience.signal);
  if (allowed.length === 0 && captures.length > 0) {
    // The nearest captures are withheld here, but it may have others.
    allowed = await shown(
      rules,
      url,
      (await lookups.list(archive, url, undefined, patience)).captures,
      patience.signal,
    );
  }
  const listed = allowed.map((capture) => ({ archive, capture }));
  const isBeyondList = isCut && timestamp > (captures.at(-1)?.timestamp ?? "");
  return isBeyondList ? [{ ...guess, isGuess: false }, ...listed] : listed;
}

function bestFirst(found: readonly Candidate[], { timestamp, use }: Wanted): readonly Candidate[] {
  const wantedSeconds = epochSecondsOf(timestamp);
  return found
    .map((candidate) => ({
      ...candidate,
      group: isAvoidableError(candidate.capture, timestamp, use) ? 2 : Number(candidate.isGuess === true),
      distance: Math.abs(epochSecondsOf(candidate.capture.timestamp) - wantedSeconds),
    }))
    .sort((a, b) => a.group - b.group || a.distance - b.distance);
}

async function listsOf(
  { lookups, rules }: OtherCapturesDeps,
  archives: readonly ArchiveClient[],
  { url: asked, from }: ListPage & { readonly url: string },
  patience: Patience,
  failures: OtherArchiveError[],
): Promise<readonly OtherList[]> {
  const url = await urlToSend(rules, asked, patience.signal);
  const listOf = async (archive: ArchiveClient): Promise<OtherList> => {
    const { id, name } = archive.address;
    // The response does not reveal why a URL was not sent.
    if (url === undefined) return { nodeId: id, hasAnswered: true, captures: [] };
    const own: OtherArchiveError[] = [];
    const found = await unlessFailed(lookups.list(archive, url, from, patience), own);
    failures.push(...own);
    const view = otherArchiveView(id);
    const captures = (await shown(rules, url, found?.captures ?? [], patience.signal)).map(
      ({ location: _location, ...capture }): ListedCapture => ({
        ...capture,
        collection: view,
        heldBy: id,
        otherArchive: { id, name, view },
      }),
    );
    const cutAt = found?.isCut === true ? found.captures.at(-1)?.timestamp : undefined;
    return { nodeId: id, hasAnswered: found !== undefined, hasRefused: own[0]?.code === "REFUSED", captures, cutAt };
  };
  return Promise.all(archives.map(listOf));
}
