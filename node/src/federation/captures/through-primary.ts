/**
 * A read replica has no connections to peers. From its primary, it gets the captures of a divided collection's other
 * holders, and for the view of all archives public captures that it lacks or has as errors.
 */

import type { Readable } from "node:stream";
import type {
  CaptureQueryOutcome,
  RawCapture,
  RawCaptureService,
  SharedCaptureService,
  View,
} from "../../archive/archive.ts";
import { type CaptureUse, isAvoidableError, isError, replacesError } from "../../archive/captures/capture-choice.ts";
import { type ArchiveOutcomes, noteOutcomes, UNKNOWN_ARCHIVES } from "../../archive/services/archive-outcomes.ts";
import type { DividedCollection } from "../../archive/services/divided-collections.ts";
import { FORWARDED_LOOKUP_HEADER, replayPath } from "../../contract/collections/replay-path.ts";
import { substitutionIn } from "../../model/replay/substitution.ts";
import {
  CAPTURE_PUBLIC_HEADER,
  CAPTURE_REPLAY_HEADER,
  CAPTURE_USE_HEADER,
  REQUESTED_URL_HEADER,
  SAME_URL,
} from "../../model/replicas/member-api.ts";
import { includesHolders, isFinal } from "./divided-view.ts";
import { recordedResponse } from "./recorded-response.ts";

export interface Primary {
  /** Whether it was recently unreachable. */
  readonly isUnreachable: () => boolean;
  readonly send: (
    request: { readonly method: string; readonly path: string; readonly headers: Readonly<Record<string, string>> },
    signal: AbortSignal,
  ) => Promise<{
    readonly status: number;
    readonly headers: Readonly<Record<string, string | string[] | undefined>>;
    readonly body: Readable;
  }>;
}

export interface ReplicaCapturesDeps {
  readonly local: RawCaptureService;
  readonly primary: Primary;
  /** How a collection is divided among archives; `undefined` if it is not. */
  readonly divisionOf: (collection: string) => DividedCollection["kind"] | undefined;
  readonly isPublic: (collection: string) => boolean;
  /** The access token of the archive. */
  readonly token: () => Promise<string>;
}

interface Wanted {
  readonly timestamp: string;
  readonly url: string;
  readonly use: CaptureUse;
}

const COVERAGE = /^asked=(\d+), answered=(\d+)(.*)/;

export function throughPrimary(deps: ReplicaCapturesDeps): SharedCaptureService {
  const { local, primary } = deps;
  return {
    nearest: async (view, timestamp, url, signal, use = "page") => {
      const kind = divisionIn(view, deps.divisionOf);
      const here = local.nearest(view, timestamp, url, signal, use);
      if (primary.isUnreachable()) {
        if (view.audience !== undefined) noteOutcomes(view.outcomes, [UNKNOWN_ARCHIVES]);
        return here;
      }
      const wanted = { timestamp, url, use };
      if (kind !== undefined) return ofHolders(deps, { view, kind, here }, wanted, signal);
      const isLocal = view.audience === undefined && view.otherArchives === undefined;
      return isLocal ? here : ofAllArchives(primary, { view, own: await here }, wanted, signal);
    },
    holderOutcomes: (view) => (primary.isUnreachable() ? unknownHolders(view, deps.divisionOf) : []),
  };
}

function divisionIn(view: View, divisionOf: ReplicaCapturesDeps["divisionOf"]): DividedCollection["kind"] | undefined {
  const kinds = view.holders === undefined ? [] : view.collections.flatMap((name) => divisionOf(name) ?? []);
  return kinds.find((kind) => includesHolders(view, kind));
}

/** What a replica reports about the holders of a divided mirror when it has not asked the primary. */
export function unknownHolders(
  view: View,
  divisionOf: ReplicaCapturesDeps["divisionOf"],
): readonly CaptureQueryOutcome[] {
  return divisionIn(view, divisionOf) === "mirror" ? [UNKNOWN_ARCHIVES] : [];
}

/**
 * The primary chooses among all holders. The reader was admitted here, so it is asked with the archive's token. For a
 * collection that is public here, it checks that this is still true.
 */
async function ofHolders(
  { primary, token, isPublic }: ReplicaCapturesDeps,
  { view, kind, here }: { view: View; kind: DividedCollection["kind"]; here: Promise<RawCapture | undefined> },
  wanted: Wanted,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const collection = view.collections[0] ?? "";
  // Before any wait, so that these are the rules that admitted the reader.
  const isForAnyone = isPublic(collection);
  // The local file may be damaged, or lack the original of a revisit.
  const own = await here.catch(() => undefined);
  if (own !== undefined && own.insteadOf?.reason !== "unreadable" && isFinal(own, wanted, kind)) return own;
  await using unused = new AsyncDisposableStack();
  unused.use(own);
  const headers = {
    authorization: `Bearer ${await token()}`,
    ...(isForAnyone && { [CAPTURE_PUBLIC_HEADER]: "1" }),
    ...variantHeaders(view),
    ...(view.holders === "of-all" && { [CAPTURE_REPLAY_HEADER]: "1" }),
  };
  const other = await ofPrimary(primary, { ...wanted, collection, headers, outcomes: view.outcomes }, signal);
  if (other !== undefined) return other;
  unused.move();
  return await here;
}

async function ofAllArchives(
  primary: Primary,
  { view, own }: { readonly view: View; readonly own: RawCapture | undefined },
  wanted: Wanted,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const { timestamp, use } = wanted;
  if (own !== undefined && !isAvoidableError(own, timestamp, use)) return own;
  // Memento and CDX archives do not replace even an error.
  const isForPeers = view.otherArchives === undefined || own !== undefined;
  const headers = { ...variantHeaders(view), ...(isForPeers && { [FORWARDED_LOOKUP_HEADER]: "1" }) };
  const other = await ofPrimary(
    primary,
    { ...wanted, collection: view.name, headers, outcomes: view.outcomes },
    signal,
  ).catch(async (error: unknown) => {
    await own?.[Symbol.asyncDispose]();
    throw error;
  });
  return own === undefined || other === undefined ? (own ?? other) : betterOf(own, other, use);
}

/** `Accept` also carries the other headers that a script has set (`variant-choice.ts`). */
function variantHeaders({ accept, requestedUrl }: View): Readonly<Record<string, string>> {
  return {
    ...(accept !== undefined && { accept, [CAPTURE_REPLAY_HEADER]: SAME_URL }),
    ...(requestedUrl && { [REQUESTED_URL_HEADER]: Buffer.from(requestedUrl).toString("base64") }),
  };
}

/** Closes the capture that is not chosen. */
async function betterOf(ownError: RawCapture, other: RawCapture, use: CaptureUse): Promise<RawCapture> {
  const isReplaced = !isError(other) && replacesError(other, ownError, use);
  await (isReplaced ? ownError : other)[Symbol.asyncDispose]();
  return isReplaced ? other : ownError;
}

async function ofPrimary(
  primary: Primary,
  asked: Wanted & {
    readonly collection: string;
    readonly headers?: Readonly<Record<string, string>>;
    readonly outcomes: ArchiveOutcomes | undefined;
  },
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const { collection, timestamp, url, use } = asked;
  const path = replayPath(collection, timestamp, url);
  const response = await request(primary, { path, headers: { ...asked.headers, [CAPTURE_USE_HEADER]: use } }, signal);
  const [, asking, answered, unasked] = COVERAGE.exec(String(response?.headers["asfp-archives"])) ?? [];
  if (response === undefined || asking !== answered || unasked) noteOutcomes(asked.outcomes, [UNKNOWN_ARCHIVES]);
  if (response === undefined) return undefined;
  const { status, body } = response;
  // Destroying an unread body emits an error. A reader gets errors from the iteration.
  body.on("error", () => {});
  const fields = Object.entries(response.headers).map(([name, value]) => [name, String(value)] as const);
  const headers = Object.fromEntries(fields);
  const recorded = recordedResponse({ status, headers });
  const { "asfp-source": heldBy, etag: contentId } = headers;
  if (recorded === undefined) body.destroy();
  const dispose = async () => void body.destroy();
  return (
    recorded && {
      ...recorded,
      ...substitutionIn(headers),
      url,
      body,
      contentId,
      ...(heldBy && { heldBy }),
      [Symbol.asyncDispose]: dispose,
    }
  );
}

/** @param signal - applies until the response starts: the body may be a long video. @returns `undefined` when the primary is unreachable */
async function request(primary: Primary, asked: Omit<Parameters<Primary["send"]>[0], "method">, signal: AbortSignal) {
  const untilResponse = new AbortController();
  const abort = (): void => untilResponse.abort(signal.reason);
  signal.addEventListener("abort", abort, { once: true });
  try {
    return await primary.send({ method: "GET", ...asked }, untilResponse.signal);
  } catch {
    signal.throwIfAborted();
    return undefined;
  } finally {
    signal.removeEventListener("abort", abort);
  }
}
