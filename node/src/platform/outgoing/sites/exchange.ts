/** A request to a crawled site and its response, whichever version of HTTP carries them. */

export type Field = readonly [name: string, value: string];

export interface WireRequest {
  readonly method: string;
  /** What follows the method in the request line. */
  readonly target: string;
  /** With lower-case names, including `host`. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer | undefined;
}

export interface ResponseHead {
  /** HTTP/2 has no status line. By convention, archives write its messages as HTTP/1.1. */
  readonly version: "0.9" | "1.0" | "1.1";
  readonly status: number;
  /** Each character of this and of a header value stands for a byte. */
  readonly statusText: string;
  readonly fields: readonly Field[];
}

/** Why a body ended early, as in `WARC-Truncated`. */
export type EarlyEnd = "disconnect" | "time";

export interface WireResponse extends ResponseHead {
  /** As in `WARC-Protocol`, such as `http/1.0` or `h2`. */
  readonly protocol: string;
  /**
   * Without transfer coding, with its content coding. It must be read, or the request aborted. It fails only with the
   * signal's reason, and returns why it ended early, if it did.
   */
  readonly body: AsyncGenerator<Buffer, EarlyEnd | undefined>;
}

export interface Deadlines {
  /** For sending the request and receiving the whole head. */
  readonly headMs: number;
  /** Between two chunks of the body. */
  readonly silenceMs: number;
}

export interface Connection {
  /**
   * @returns `undefined` if the request is to be sent again, on a new connection
   * @throws {PeerError} `UNREACHABLE`; the signal's reason
   */
  readonly send: (request: WireRequest, deadlines: Deadlines, signal: AbortSignal) => Promise<WireResponse | undefined>;
  /** Whether it accepts a request now. */
  readonly isReady: boolean;
}

/** An idle connection is closed after this long. */
export const KEEP_ALIVE_MS = 10_000;
/** As in Chromium. */
export const MAX_HEAD_BYTES = 256 * 1024;

export const hasBody = (method: string, status: number): boolean =>
  method !== "HEAD" && status !== 204 && status !== 205 && status !== 304;
