/**
 * Prints how many bytes of heap each of many requests leaks. It runs as a separate process because it needs explicit
 * garbage collection and an otherwise idle heap.
 *
 * Argument: URL of the API server. Run with `--expose-gc`.
 */
import { connectTo } from "../api-server/kube-connection.ts";

const WARM_UP = 1_000;
const REQUESTS = process.env["ARCHIVE_TEST_FULL"] === "1" ? 5_000 : 1_500;
const AT_A_TIME = 8;

/** Finalizers run between collections. */
async function heapBytes(): Promise<number> {
  for (let round = 0; round < 4; round++) {
    globalThis.gc?.();
    await new Promise((resolve) => setImmediate(resolve));
  }
  return process.memoryUsage().heapUsed;
}

const { client, ...connection } = connectTo(process.argv[2] ?? "");
const stop = new AbortController();

async function request(count: number): Promise<void> {
  let left = count;
  const worker = async () => {
    while (left-- > 0) await client.request({ method: "GET", path: "/version" }, stop.signal);
  };
  await Promise.all(Array.from({ length: AT_A_TIME }, worker));
}

await request(WARM_UP);
const before = await heapBytes();
await request(REQUESTS);
process.stdout.write(String(Math.round(((await heapBytes()) - before) / REQUESTS)));
await connection[Symbol.asyncDispose]();
