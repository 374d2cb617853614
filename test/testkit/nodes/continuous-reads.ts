/** Reads from local nodes continuously, over new and over kept connections, and records failures. */
import { once } from "node:events";
import http from "node:http";
import https from "node:https";
import { finished } from "node:stream/promises";
import { setTimeout as delay } from "node:timers/promises";
import type { ReadsSoFar } from "../cluster/reader-in-cluster.ts";

/** Much shorter than a restart, and long enough to stay below the limits for anonymous readers. */
const PAUSE_MS = 200;
const MAX_FAILURES = 10;

/** @returns a function that stops reading */
export function keepReading(urls: readonly string[]): () => Promise<ReadsSoFar> {
  const stopped = new AbortController();
  const reads = { answered: 0, failures: [] as string[] };
  const read = async (url: string, keepAlive: boolean): Promise<void> => {
    const protocol = url.startsWith("https:") ? https : http;
    const agent = new protocol.Agent({ keepAlive, rejectUnauthorized: false });
    while (!stopped.signal.aborted && reads.failures.length < MAX_FAILURES) {
      const outcome = await statusOf(protocol.get(url, { agent })).catch(String);
      if (outcome === 200) reads.answered += 1;
      else reads.failures.push(`${url}: ${outcome}`);
      await delay(PAUSE_MS);
    }
    agent.destroy();
  };
  const readers = urls.flatMap((url) => [read(url, true), read(url, false)]);
  return async () => {
    stopped.abort();
    await Promise.all(readers);
    return reads;
  };
}

async function statusOf(request: http.ClientRequest): Promise<number | undefined> {
  const [response] = (await once(request, "response")) as [http.IncomingMessage];
  await finished(response.resume());
  return response.statusCode;
}
