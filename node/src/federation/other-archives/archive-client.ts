/** The client of one archive that does not speak ASFP. */
import { surt } from "../../archive/captures/surt.ts";
import { DAY_SECONDS } from "../../contract/time-units.ts";
import { earliestTimestamp, latestTimestamp, timestampOf } from "../../model/captures/timestamp.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { ArchiveIndex } from "./archive-index.ts";
import type { ArchivePace } from "./archive-pace.ts";
import {
  ArchiveRequests,
  type ArchiveResponse,
  type Asking,
  asArchiveError,
  discard,
  explanationOf,
  isCapture,
} from "./archive-requests.ts";
import { sameKeyAs } from "./capture-fields.ts";
import { CdxIndex } from "./cdx-index.ts";
import { indexRequestsPerMinute, unchangedCaptureUrl } from "./conventions.ts";
import { OtherArchiveError } from "./errors.ts";
import type { OtherArchiveMetrics } from "./metrics.ts";
import type {
  ArchiveAddress,
  ArchiveHealth,
  ListQuery,
  OtherArchive,
  OtherCapture,
  OtherRawCapture,
} from "./other-archive.ts";
import { recordedIn } from "./replayed-response.ts";
import { revisitStatuses } from "./revisit-statuses.ts";
import { TimeMapIndex } from "./time-map-index.ts";

type Wanted = Pick<OtherCapture, "url" | "timestamp" | "location">;

/** As for captures of peers: enough for a large video over a slow connection. */
const CAPTURE = { atOnce: 32, bytes: 1024 ** 3, ms: 1_800_000 };
/** Reserved for examples (RFC 2606), so it says nothing about any reader. */
const CHECKED_URL = "http://example.com/";

export class ArchiveClient implements OtherArchive {
  readonly address: ArchiveAddress;
  readonly #pace: ArchivePace;
  readonly #requests: ArchiveRequests;
  readonly #index: ArchiveIndex;
  readonly #openBodies = new Semaphore(CAPTURE.atOnce);

  constructor(address: ArchiveAddress, pace: ArchivePace, metrics: OtherArchiveMetrics) {
    this.address = address;
    this.#pace = pace;
    pace.limitTo(indexRequestsPerMinute(address));
    this.#requests = new ArchiveRequests(address, pace, metrics);
    this.#index = new (address.protocol === "cdx" ? CdxIndex : TimeMapIndex)(address.url, this.#requests);
  }

  /** Aborts running requests. */
  close(): Promise<void> {
    return this.#requests.close();
  }

  health(): ArchiveHealth {
    return this.#pace.health();
  }

  async check(signal: AbortSignal): Promise<ArchiveHealth> {
    const asking = { isForReader: true, signal };
    try {
      const parts = this.#index.list({ url: CHECKED_URL, match: "exact" }, asking)[Symbol.asyncIterator]();
      await (this.near(CHECKED_URL, "20200101000000", asking) ?? parts.next());
      await parts.return?.();
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof OtherArchiveError)) throw error;
      // An archive that refuses this URL refuses all.
      if (error.code === "REFUSED") this.#pace.failed(error.message);
    }
    return this.health();
  }

  async *list(
    query: ListQuery,
    signal: AbortSignal,
    isForReader = false,
  ): AsyncGenerator<readonly OtherCapture[], void> {
    const isWanted = matching(query);
    const withStatus = revisitStatuses();
    for await (const part of this.#index.list(query, { isForReader, signal })) {
      const wanted = part.filter(isWanted).map(withStatus);
      if (wanted.length > 0) yield wanted;
    }
  }

  /** A few captures around a time of 14 digits. @returns `undefined` if the protocol has only whole lists */
  near(url: string, timestamp: string, asking: Asking): Promise<readonly OtherCapture[]> | undefined {
    return this.#index.near?.(url, timestamp, asking).then((found) => found.filter(matching({ url, match: "exact" })));
  }

  async open(wanted: Wanted, signal: AbortSignal, isForReader = false): Promise<OtherRawCapture | undefined> {
    const url = unchangedCaptureUrl(this.address, wanted);
    if (url === undefined) throw new OtherArchiveError("NO_REPLAY", {});
    const permit = await this.#openBodies.acquire("", signal);
    let capture: OtherRawCapture | undefined;
    try {
      const take = async (response: ArchiveResponse) =>
        (isForReader ? undefined : await failureIn(response)) ?? this.#captureIn(response, wanted, permit.release);
      // Thrown here, because a failure with one address must not pause the requests for others.
      const taken = await this.#requests.capture(url, { isForReader, signal }, take);
      if (taken instanceof Error) throw taken;
      capture = taken;
    } finally {
      if (capture === undefined) permit.release();
    }
    if ((capture?.length ?? 0) <= CAPTURE.bytes) return capture;
    await capture?.[Symbol.asyncDispose]();
    throw new OtherArchiveError("TOO_LARGE", { maxBytes: CAPTURE.bytes });
  }

  #captureIn(response: ArchiveResponse, wanted: Wanted, release: () => void): OtherRawCapture | undefined {
    const recorded = recordedIn(response, wanted.url);
    if (recorded === undefined || recorded.timestamp > latestCredible()) {
      discard(response);
      return undefined;
    }
    const end = (reason?: Error): void => {
      clearTimeout(timer);
      response.body.destroy(reason);
      release();
    };
    const timer = setTimeout(() => end(new Error("the capture took too long")), CAPTURE.ms).unref();
    return {
      ...recorded,
      heldBy: this.address.id,
      source: response.url,
      body: limited(response.body, end),
      [Symbol.asyncDispose]: async () => end(),
    };
  }
}

/** Archives say that they lack a capture with 404 or 410, or with a redirect to the live web. */
async function failureIn(response: ArchiveResponse): Promise<OtherArchiveError | undefined> {
  const { status, fields } = response;
  if (isCapture(fields) || status === 404 || status === 410 || (status >= 300 && status < 400)) return undefined;
  const said = await explanationOf(response);
  if (status >= 400) return new OtherArchiveError("FAILED", { status, said });
  return new OtherArchiveError("BAD_RESPONSE", {
    reason: `the response is not a capture${said ? ` ("${said}")` : ""}`,
  });
}

async function* limited(body: AsyncIterable<Uint8Array>, end: () => void): AsyncGenerator<Uint8Array, void> {
  let length = 0;
  try {
    for await (const chunk of body) {
      length += chunk.length;
      if (length > CAPTURE.bytes) throw new OtherArchiveError("TOO_LARGE", { maxBytes: CAPTURE.bytes });
      yield chunk;
    }
  } catch (error) {
    throw asArchiveError(error);
  } finally {
    end();
  }
}

/** A capture from the future would stay the latest one of its URL. A day allows for clocks and time zones. */
function latestCredible(): string {
  return timestampOf(new Date(Date.now() + DAY_SECONDS * 1_000));
}

/** An archive may list anything, and some ignore the times. */
function matching({ url, match, from = "0", to = "9999" }: ListQuery): (capture: OtherCapture) => boolean {
  const first = earliestTimestamp(from);
  const [last = ""] = [latestTimestamp(to), latestCredible()].sort();
  const prefix = surt(url);
  const isRightUrl = match === "exact" ? sameKeyAs(url) : (other: string) => surt(other).startsWith(prefix);
  return ({ timestamp, url: recorded }) => timestamp >= first && timestamp <= last && isRightUrl(recorded);
}
