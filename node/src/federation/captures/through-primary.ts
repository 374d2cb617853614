/** A read replica has no connections to peers. It gets the public captures that only they have from its primary. */
import type { Readable } from "node:stream";
import type { RawCaptureService } from "../../archive/archive.ts";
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
    nearest: async (where, timestamp, url, signal, use) => {
      const found = await local.nearest(where, timestamp, url, signal, use);
      const includesPeers = typeof where !== "string" && where.audience !== undefined;
      if (found !== undefined || !includesPeers || primary.isUnreachable()) return found;
      const response = await request(primary, replayPath(ALL_ARCHIVES, timestamp, url), signal);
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
    },
  };
}

/** @param signal - applies until the response starts: the body may be a long video. @returns `undefined` when the primary is unreachable */
async function request(primary: Primary, path: string, signal: AbortSignal) {
  const untilResponse = new AbortController();
  const abort = (): void => untilResponse.abort(signal.reason);
  signal.addEventListener("abort", abort, { once: true });
  try {
    return await primary.send({ method: "GET", path, headers: {} }, untilResponse.signal);
  } catch {
    signal.throwIfAborted();
    return undefined;
  } finally {
    signal.removeEventListener("abort", abort);
  }
}
