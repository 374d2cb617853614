/** The caller's end of a tunnel, written from the protocol reference: an ordinary WebSocket with random masks. */
import { once } from "node:events";
import type { Duplex } from "node:stream";
import { createWebSocketStream, WebSocket } from "ws";

const OPEN_MS = 30_000;

export interface ScriptedTunnel extends Disposable {
  readonly webSocket: WebSocket;
  readonly stream: Duplex;
  /** Resolves when the connection has ended. */
  readonly closed: Promise<void>;
}

/** @param address - a web address. @throws {Error} "Unexpected server response: STATUS" */
export async function scriptedTunnel(address: string, headers: Record<string, string> = {}): Promise<ScriptedTunnel> {
  const options = { headers, rejectUnauthorized: false, handshakeTimeout: OPEN_MS };
  const webSocket = new WebSocket(`${address}/api/v1/federation/tunnel`, "asfp-tunnel", options);
  const closed = new Promise<void>((resolve) => webSocket.once("close", () => resolve()));
  await once(webSocket, "open");
  const stream = createWebSocketStream(webSocket).on("error", () => undefined);
  return { webSocket, stream, closed, [Symbol.dispose]: () => webSocket.terminate() };
}
