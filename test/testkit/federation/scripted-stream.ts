/** A peer's request that becomes a byte stream, written from the protocol reference. */
import { request } from "node:https";
import { createInterface } from "node:readline";
import type { Duplex } from "node:stream";

const WAIT_MS = 15_000;

export interface ScriptedStream extends Disposable {
  readonly status: number;
  /** With status 101. */
  readonly stream: Duplex | undefined;
}

/** @param path - below the base URL */
export function scriptedStream(
  nodeUrl: string,
  path: string,
  headers: Record<string, string>,
): Promise<ScriptedStream> {
  const { promise, resolve, reject } = Promise.withResolvers<ScriptedStream>();
  const sent = request(`${nodeUrl}/api/v1/federation${path}`, {
    headers: { connection: "Upgrade", upgrade: "asfp-call", ...headers },
    rejectUnauthorized: false,
    agent: false,
  });
  const late = setTimeout(() => sent.destroy(new Error("no response in time")), WAIT_MS);
  sent.on("error", reject);
  sent.once("response", ({ statusCode = 0 }) => {
    resolve({ status: statusCode, stream: undefined, [Symbol.dispose]: () => undefined });
    sent.destroy();
  });
  sent.once("upgrade", (_response, stream, head) => {
    stream.on("error", () => undefined).unshift(head);
    resolve({ status: 101, stream, [Symbol.dispose]: () => void stream.destroy() });
  });
  sent.end();
  return promise.finally(() => clearTimeout(late));
}

/** The messages of a control connection, until it ends or the time is over. */
export async function* controlMessages(stream: Duplex): AsyncGenerator<Record<string, unknown>> {
  const lines = createInterface({ input: stream, signal: AbortSignal.timeout(WAIT_MS) });
  stream.once("close", () => lines.close());
  for await (const line of lines) yield JSON.parse(line) as Record<string, unknown>;
}
