/**
 * Opens the capture that is shown for a URL and a time. That is the nearest one, unless it cannot be read, is truncated,
 * or was recorded for another kind of request.
 */
import { spelledLike } from "../archive/captures/capture-choice.ts";
import { surt } from "../archive/captures/surt.ts";
import { askedVariant } from "../archive/captures/variant-choice.ts";
import { type AccessScope, isVisible } from "../archive/catalog/access.ts";
import type { StoredCapture } from "../archive/catalog/stored-capture.ts";
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import { WarcError } from "../archive/warc/errors.ts";
import { earliestTimestamp } from "../model/captures/timestamp.ts";
import { isTruncated } from "../model/captures/truncation.ts";
import { alternativesTo, bestCapture, isWorking, nearest, type WantedUrl } from "./nearest.ts";
import { isUnreadable, openCapture, type RawCaptureDeps } from "./raw-capture.ts";
import { recordedRequest } from "./variants/recorded-request.ts";
import { type Opened, requestedVariant, type VariantSources } from "./variants/requested-variant.ts";

/** Each may wait for a server that does not answer. */
const MAX_UNREADABLE = 12;

interface WantedCapture extends WantedUrl {
  /** As in `View`. */
  readonly accept?: string | undefined;
  /** As in `View`. */
  readonly digest?: string | undefined;
}

interface Lookup {
  readonly deps: RawCaptureDeps;
  readonly scope: AccessScope;
  readonly wanted: WantedCapture;
  readonly signal: AbortSignal;
}

/**
 * @param signal - aborts the search; the body remains readable afterwards
 * @returns `undefined` when the URL is not held, or hidden
 * @throws as `openCapture`
 */
export async function nearestCapture(
  deps: RawCaptureDeps,
  collection: string,
  asked: WantedCapture,
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const scope = deps.scopeOf(collection);
  if (scope === undefined) return undefined;
  if (asked.digest !== undefined) return openWithDigest({ deps, scope, wanted: asked, signal });
  const { accept, timestamp, use = "page" } = asked;
  const wanted = accept === undefined ? asked : { ...asked, seen: new Set<readonly StoredCapture[]>() };
  const found = await bestCapture(deps.captures, scope, wanted, signal);
  if (found === undefined) return undefined;
  const lookup = { deps, scope, wanted, signal };
  const readable = await readableFor(lookup, found);
  const opened = isTruncated(readable.capture) ? await completeFor(lookup, readable) : readable;
  if (accept === undefined) return opened.capture;
  const isPage = use === "page";
  const variant = { asked: () => askedVariant(accept, isPage), isPage, timestamp };
  return requestedVariant(variantSources(lookup, found), opened, variant);
}

async function openWithDigest({ deps, scope, wanted, signal }: Lookup): Promise<RawCapture | undefined> {
  const { url, timestamp: at, digest } = wanted;
  const fits = (one: StoredCapture) => one.timestamp === at && one.digest === digest && one.type !== "conversion";
  const found = await nearest(deps.captures, scope, { urlkey: surt(url), at, fits, onlyBefore: true }, signal);
  return found && openCapture(deps, scope, found, signal);
}

/** A program that asks for an exact time gets that capture or its error. */
async function readableFor(lookup: Lookup, found: StoredCapture): Promise<Opened> {
  const { deps, scope, wanted, signal } = lookup;
  try {
    return { stored: found, capture: await openCapture(deps, scope, found, signal) };
  } catch (error) {
    const { accept, timestamp, use = "page" } = wanted;
    const isRequired = use === "record" || (use === "page" && accept === undefined && found.timestamp === timestamp);
    if (isRequired || !isUnreadable(error)) throw error;
    const reported = deps.reported?.(error) ?? error;
    // The first failure says more than a deadline that passes meanwhile.
    const substitute = await substituteFor(lookup, { lost: found, error }).catch(() => undefined);
    if (substitute === undefined) throw reported;
    return substitute;
  }
}

interface Failure {
  readonly lost: StoredCapture;
  readonly error: unknown;
}

/** The nearest working capture of the same URL that can be read. */
async function substituteFor({ deps, scope, wanted, signal }: Lookup, first: Failure): Promise<Opened | undefined> {
  const { urlkey, url, timestamp, digest } = first.lost;
  const failures = [first];
  const isSameUrl = spelledLike(url);
  const fits = (other: StoredCapture): boolean =>
    isWorking(other) &&
    other.original === undefined &&
    isSameUrl(other) &&
    !failures.some((failure) => sharesFault(other, failure));
  const at = earliestTimestamp(wanted.timestamp);
  while (failures.length < MAX_UNREADABLE) {
    const stored = await nearest(deps.captures, scope, { urlkey, at, fits }, signal);
    if (stored === undefined) break;
    try {
      const capture = await openCapture(deps, scope, stored, signal);
      const isCopy = stored.timestamp === timestamp && stored.digest === digest;
      return { stored, capture: isCopy ? capture : { ...capture, insteadOf: { reason: "unreadable", timestamp } } };
    } catch (error) {
      if (!isUnreadable(error)) throw error;
      deps.reported?.(error);
      failures.push({ lost: stored, error });
    }
  }
  return undefined;
}

function sharesFault(other: StoredCapture, { lost, error }: Failure): boolean {
  const isSameFile = other.hash === lost.hash;
  // The fault may be that of its original.
  if (lost.type === "revisit") return isSameFile && other.type === "revisit" && other.digest === lost.digest;
  return isSameFile && (!(error instanceof WarcError) || other.place.offset === lost.place.offset);
}

/** Takes over the truncated capture. */
async function completeFor(lookup: Lookup, truncated: Opened): Promise<Opened> {
  const { deps, scope, wanted, signal } = lookup;
  if (truncated.capture.status >= 300) return truncated;
  await using unused = new AsyncDisposableStack();
  const { insteadOf } = unused.use(truncated.capture);
  for await (const stored of alternativesTo(deps.captures, scope, { ...wanted, truncated: truncated.stored }, signal)) {
    const capture = await openIfReadable(lookup, stored);
    if (capture && !isTruncated(capture)) return { stored, capture: { ...capture, insteadOf } };
    await capture?.[Symbol.asyncDispose]();
  }
  unused.move();
  return truncated;
}

function openIfReadable({ deps, scope, signal }: Lookup, capture: StoredCapture): Promise<RawCapture | undefined> {
  return openCapture(deps, scope, capture, signal).catch(() => nothingUnlessAborted(signal));
}

function variantSources(lookup: Lookup, { urlkey, timestamp }: StoredCapture): VariantSources {
  const { deps, scope, wanted, signal } = lookup;
  return {
    neighbours: async (needsLater) => {
      const rows = [...(wanted.seen ?? [])].flat();
      if (needsLater && timestamp === earliestTimestamp(wanted.timestamp)) {
        const range = { keyFrom: urlkey, keyTo: undefined, timeFrom: timestamp, timeTo: undefined, descending: false };
        for await (const batch of deps.captures.scan(scope.name, range, signal)) {
          rows.push(...batch.filter((other) => other.timestamp !== timestamp));
          break;
        }
      }
      return rows.filter((other) => other.urlkey === urlkey && isVisible(scope, other));
    },
    open: (capture) => openIfReadable(lookup, capture),
    requestOf: (capture) => {
      const read = async () => {
        await using file = await deps.open(capture.hash);
        return await recordedRequest(file, capture.place, signal);
      };
      return (deps.recent?.request(capture, read) ?? read()).catch(() => nothingUnlessAborted(signal));
    },
  };
}

function nothingUnlessAborted(signal: AbortSignal): undefined {
  signal.throwIfAborted();
  return undefined;
}
