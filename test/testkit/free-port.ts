/** Picks TCP ports on loopback for servers that need their port before they start. */
import { randomInt } from "node:crypto";
import { createServer } from "node:net";
import { isSimulated, perSimulation } from "./simulation/core/simulation.ts";

/**
 * Below the ports that Linux gives to outgoing connections (32768 and up) and to NodePorts (30000 and up): a port that
 * nothing listens on stays free until its server binds it, however many connections are opened meanwhile.
 */
const PORTS = { first: 12_000, end: 30_000 };
/** If this many attempts fail, the cause is not port exhaustion. */
const MAX_DRAWS = 200;

/**
 * Concurrent test files use disjoint ports, by worker number: seconds can pass between picking a port and binding it,
 * while other workers pick theirs. Projects that run side by side number their workers from different starts.
 */
const WORKERS = 16;
const OWN =
  (Number(process.env["ARCHIVE_TEST_FIRST_WORKER"] ?? 0) + Number(process.env["VITEST_POOL_ID"] ?? 0)) % WORKERS;
const DRAWS = Math.floor((PORTS.end - PORTS.first) / WORKERS);

/** The last ports that this process has returned, oldest first: their servers may not have bound them yet. */
const given = new Set<number>();
const REMEMBERED = DRAWS / 2;

const simulatedPorts = perSimulation(() => ({ next: PORTS.first }));

type HeldPort = { readonly port: number; readonly close: () => Promise<void> };

/** Binds the port; undefined if it is in use. */
function hold(port: number): Promise<HeldPort | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "EADDRINUSE") resolve(undefined);
      else reject(error);
    });
    server.listen(port, "127.0.0.1", () => {
      resolve({ port, close: () => new Promise<void>((done) => server.close(() => done())) });
    });
  });
}

async function holdAny(): Promise<HeldPort> {
  for (let draw = 0; draw < MAX_DRAWS; draw++) {
    const port = PORTS.first + OWN + WORKERS * randomInt(DRAWS);
    if (given.has(port)) continue;
    given.add(port);
    for (const oldest of given) if (given.size > REMEMBERED) given.delete(oldest);
    const held = await hold(port);
    if (held !== undefined) return held;
  }
  throw new Error(`no free port in ${MAX_DRAWS} draws from ${PORTS.first} to ${PORTS.end - 1}: see "ss -ltn"`);
}

/**
 * Distinct ports of 127.0.0.1 that nothing listens on now. A process gets none of its last 500 ports again, and processes of different workers
 * never get the same; others draw at random.
 *
 * @param count - how many; integer >= 1
 */
export async function freePorts(count: number): Promise<readonly number[]> {
  if (isSimulated()) return Array.from({ length: count }, () => simulatedPorts().next++);
  const held = await Promise.all(Array.from({ length: count }, holdAny));
  await Promise.all(held.map((one) => one.close()));
  return held.map((one) => one.port);
}

/** One port of 127.0.0.1 that nothing listens on now; see {@link freePorts}. */
export async function freePort(): Promise<number> {
  const [port] = await freePorts(1);
  if (port === undefined) throw new Error("no free port");
  return port;
}
