/** A TCP proxy between two nodes that throttles one direction. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

export interface ThrottlingProxy extends AsyncDisposable {
  readonly port: number;
  /** Open connections that carried more than the given number of bytes to the client. */
  readonly carrying: (moreThanBytes: number) => number;
  /** Total bytes sent to clients. */
  readonly carried: () => number;
  /** Applies to each connection, from its next bytes on. */
  readonly pace: (bytesPerSecond: number) => void;
  /** Aborts all open connections. */
  readonly cut: () => void;
}

/**
 * @param targetPort - called for each connection; a port of 127.0.0.1
 * @param ownPort - default: a free one
 */
export async function throttlingProxy(
  targetPort: () => number,
  bytesPerSecond: number,
  ownPort = 0,
): Promise<ThrottlingProxy> {
  let rate = bytesPerSecond;
  let carried = 0;
  const open = new Map<Socket, number>();
  const carry = (caller: Socket): void => {
    const target = connect(targetPort(), "127.0.0.1");
    open.set(caller, 0);
    const end = (): void => {
      open.delete(caller);
      caller.destroy();
      target.destroy();
    };
    for (const socket of [caller, target]) socket.on("error", end).on("close", end);
    caller.pipe(target);
    target.on("data", (chunk: Buffer) => {
      caller.write(chunk);
      carried += chunk.length;
      open.set(caller, (open.get(caller) ?? 0) + chunk.length);
      target.pause();
      setTimeout(() => target.resume(), (chunk.length / rate) * 1_000);
    });
  };
  const cut = (): void => {
    for (const socket of [...open.keys()]) socket.destroy();
  };
  const server = createServer(carry).listen(ownPort, "127.0.0.1");
  await once(server, "listening");
  return {
    port: (server.address() as AddressInfo).port,
    carrying: (moreThanBytes) => [...open.values()].filter((bytes) => bytes > moreThanBytes).length,
    carried: () => carried,
    pace: (next) => {
      rate = next;
    },
    cut,
    [Symbol.asyncDispose]: async () => {
      cut();
      server.close();
      await once(server, "close");
    },
  };
}
