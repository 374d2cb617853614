/** Chooses ports that stay the same from one start to the next, unless another program has taken them. */
import { createServer } from "node:net";
import { PlainError } from "../../tools/scripts/steps.mjs";
import { DEFAULT_PORT } from "./options.mjs";

/** Leaves the ports in between to the other archives. */
const STEP = 10;

function isTakenAt(port: number, host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once("error", ({ code }: NodeJS.ErrnoException) => resolve(code === "EADDRINUSE"));
    server.listen(port, host, () => server.close(() => resolve(false)));
  });
}

/** Archives listen on IPv4, but a browser may try IPv6 first for `localhost`. */
async function isTaken(port: number): Promise<boolean> {
  return (await isTakenAt(port, "127.0.0.1")) || (await isTakenAt(port, "::1"));
}

/**
 * @param firstPort the value of `--port`. Only without it, a port that is in use is replaced by another.
 * @throws {PlainError}
 */
export async function choosePort(offset: number, firstPort: number | undefined): Promise<number> {
  let port = (firstPort ?? DEFAULT_PORT) + offset;
  while (await isTaken(port)) {
    if (firstPort !== undefined)
      throw new PlainError(`Port ${port} is in use. Choose another --port, or leave it out to get free ports.`);
    port += STEP;
  }
  return port;
}
