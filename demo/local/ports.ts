/** Chooses ports that stay the same from one start to the next, unless another program has taken them. */
import { createServer } from "node:net";

/** Leaves the ports in between to the other archives. */
const STEP = 10;

function isTaken(port: number, host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once("error", ({ code }: NodeJS.ErrnoException) => resolve(code === "EADDRINUSE"));
    server.listen(port, host, () => server.close(() => resolve(false)));
  });
}

export async function freePortFrom(preferred: number): Promise<number> {
  let port = preferred;
  // Archives listen on IPv4, but a browser may try IPv6 first for `localhost`.
  while ((await isTaken(port, "127.0.0.1")) || (await isTaken(port, "::1"))) port += STEP;
  return port;
}
