/** A read replica has no connections to peers. From its primary, it gets public captures that it lacks or has as errors. */
import type { Readable } from "node:stream";
import type { RawCapture, RawCaptureService } from "../../archive/archive.ts";
import { type CaptureUse, isAvoidableError, isError, replacesError } from "../../archive/captures/capture-choice.ts";
import { CAPTURE_USE_HEADER } from "../../contract/member-api.ts";
import { ALL_ARCHIVES, replayPath } from "../../contract/replay-path.ts";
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

export function throughPrimary(local: RawCaptureService, primary: Primary): RawCaptureService {
  return {
    nearest: async (where, timestamp, url, signal, use = "page") => {
      const own = await local.nearest(where, timestamp, url, signal, use);
      const includesPeers = typeof where !== "string" && where.audience !== undefined;
      const isFinal = own !== undefined && !isAvoidableError(own, timestamp, use);
      if (isFinal || !includesPeers || primary.isUnreachable()) return own;
      const other = await ofPrimary(primary, { timestamp, url, use }, signal).catch(async (error: unknown) => {
        await own?.[Symbol.asyncDispose]();
        throw error;
      });
      return own === undefined || other === undefined ? (own ?? other) : betterOf(own, other, use);
    },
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
  { timestamp, url, use }: { readonly timestamp: string; readonly url: string; readonly use: CaptureUse },
  signal: AbortSignal,
): Promise<RawCapture | undefined> {
  const path = replayPath(ALL_ARCHIVES, timestamp, url);
  const response = await request(primary, { path, headers: { [CAPTURE_USE_HEADER]: use } }, signal);
  if (response === undefined) return undefined;
  const { status, body } = response;
  // Destroying an unread body emits an error. A reader gets errors from the iteration.
  body.on("error", () => {});
  const fields = Object.entries(response.headers).map(([name, value]) => [name, String(value)] as const);
  const headers = Object.fromEntries(fields);
  const recorded = recordedResponse({ status, headers });
  const heldBy = headers["asfp-source"];
  if (recorded === undefined) body.destroy();
  const dispose = async () => void body.destroy();
  return recorded && { ...recorded, url, body, ...(heldBy && { heldBy }), [Symbol.asyncDispose]: dispose };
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
