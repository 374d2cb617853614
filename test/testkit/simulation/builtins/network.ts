/** TCP, Unix sockets and name resolution in memory, below the real HTTP code. All machines share one set of addresses. */
import dgram from "node:dgram";
import dns, { type LookupAddress } from "node:dns";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import net, { isIP, isIPv6, type LookupFunction, type Server } from "node:net";
import { resolve } from "node:path";
import { callBackLater, currentThread, later, perSimulation, simulation } from "../core/simulation.ts";
import type { Thread } from "../core/thread.ts";
import { allowsHalfOpen, countConnection, setServerHandle } from "./internals.ts";
import { type AnyFunction, refuse, replace, systemError } from "./replace.ts";
import { addressInfo } from "./socket.ts";
import { TcpSocket } from "./tcp-socket.ts";

export interface SocketOptions {
  readonly path?: string | null | undefined;
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly localAddress?: string;
  readonly lookup?: LookupFunction;
  readonly timeout?: number;
  readonly allowHalfOpen?: boolean;
  readonly signal?: AbortSignal;
}

interface Listener {
  readonly server: Server;
  readonly thread: Thread;
}

const LOOPBACK = "127.0.0.1";
const ANY_HOST = ["0.0.0.0", "::"];
const EPHEMERAL_PORTS = { first: 32_768, count: 28_000 };

/** The listeners by path, or by `HOST:PORT`. */
const network = perSimulation(() => ({ listeners: new Map<string, Listener>(), usedPorts: 0 }));

const ephemeralPort = (): number => EPHEMERAL_PORTS.first + (network().usedPorts++ % EPHEMERAL_PORTS.count);

function addressOf(host: string): LookupAddress {
  const address = /(^|\.)localhost$/.test(host) ? LOOPBACK : host;
  if (isIP(address) === 0) throw systemError("getaddrinfo", "ENOTFOUND", host);
  return { address, family: isIP(address) };
}

const lookup = (host: string, options?: { readonly all?: boolean }): Promise<unknown> =>
  later("network", () => (options?.all === true ? [addressOf(host)] : addressOf(host)));

function lookupWithCallback(host: string, ...args: unknown[]): void {
  const done = args.pop() as AnyFunction;
  const { all = false } = (args[0] ?? {}) as { readonly all?: boolean };
  const resultsOf = (found: LookupAddress): unknown[] => (all ? [[found]] : [found.address, found.family]);
  callBackLater("network", () => resultsOf(addressOf(host)), done);
}

/** The arguments of `listen` and `connect`, in any of their forms. */
export function parseArguments(args: readonly unknown[]): SocketOptions & { readonly callback: () => void } {
  const [first, second] = args;
  const options = args.find((one) => typeof one === "object");
  const callback = (args.find((one) => typeof one === "function") ?? (() => {})) as () => void;
  if (typeof first === "object") return { ...options, callback };
  if (typeof first === "string" && Number.isNaN(Number(first))) return { path: first, callback };
  return { port: Number(first), host: typeof second === "string" ? second : undefined, ...options, callback };
}

function listenerAt(host: string, port: number): Listener | undefined {
  return [host, ...ANY_HOST].map((one) => network().listeners.get(`${one}:${port}`)).find(Boolean);
}

function listen(this: Server, ...args: unknown[]): Server {
  const { path, host = "::", callback, ...options } = parseArguments(args);
  const address = addressInfo(addressOf(host).address, Number(options.port) || ephemeralPort());
  const key = path ? resolve(path) : `${address.address}:${address.port}`;
  if (path ? existsSync(path) : listenerAt(address.address, address.port)) {
    process.nextTick(() => this.emit("error", systemError("listen", "EADDRINUSE", key)));
    return this;
  }
  if (path) writeFileSync(path, "");
  const { listeners } = network();
  const thread = currentThread();
  listeners.set(key, { server: this, thread });
  const disown = thread.own(() => listeners.delete(key));
  const close = (): void => {
    disown();
    listeners.delete(key);
    thread.setReferenced(this, false);
    if (path) rmSync(path, { force: true });
  };
  setServerHandle(this, { address, close, setReferenced: (is) => thread.setReferenced(this, is) });
  process.nextTick(() => this.emit("listening"));
  return this.once("listening", callback);
}

export function connect(...args: unknown[]): TcpSocket {
  const { path, host, callback, allowHalfOpen = false, signal, ...options } = parseArguments(args);
  const socket = new TcpSocket({ allowHalfOpen, signal }).setTimeout(options.timeout ?? 0).once("connect", callback);
  socket.connecting = true;
  const port = Number(options.port);
  const dial = (addresses: readonly string[]): void => {
    const address = addresses.find((one) => listenerAt(one, port)) ?? addresses[0] ?? "";
    socket.remoteAddress = address;
    socket.remotePort = port;
    socket.localAddress = options.localAddress ?? (isIPv6(address) ? "::1" : LOOPBACK);
    socket.localPort = ephemeralPort();
    request(socket, () => listenerAt(address, port), `${address}:${port}`);
  };
  if (path && !existsSync(path)) socket.fail(systemError("connect", "ENOENT", path));
  else if (path) request(socket, () => network().listeners.get(resolve(path)), path);
  else if (host && isIP(host) !== 0) dial([host]);
  else {
    ((options.lookup ?? lookupWithCallback) as LookupFunction)(host || "localhost", { all: true }, (error, found) => {
      if (error) socket.fail(error);
      else dial(typeof found === "string" ? [found] : found.map(({ address }) => address));
    });
  }
  return socket;
}

/** Asks the listener for a connection. It may close while the request is on its way. */
function request(client: TcpSocket, findListener: () => Listener | undefined, name: string): void {
  const { loop, links } = simulation();
  const arrive = (): void => {
    const listener = findListener();
    if (listener === undefined) client.fail(systemError("connect", "ECONNREFUSED", name));
    else if (!client.destroyed) listener.thread.run(() => accept(client, listener));
  };
  const from = client.thread.process.machine;
  const to = findListener()?.thread.process.machine ?? from;
  links.send({ from, to, deliver: () => loop.soon("network", client.thread, arrive) });
}

/** The kernel completes the connection, even while the server's process is suspended. */
function accept(client: TcpSocket, { server, thread }: Listener): void {
  const socket = Object.assign(new TcpSocket({ allowHalfOpen: allowsHalfOpen(server) }), {
    localAddress: client.remoteAddress,
    localPort: client.remotePort,
    remoteAddress: client.localAddress,
    remotePort: client.localPort,
  });
  simulation().loop.after(0, "network", thread, () => {
    if (server.listening && countConnection(server, socket)) server.emit("connection", socket);
    else socket.destroy();
  });
  client.connectTo(socket);
}

export function simulateNetwork(): void {
  replace(net.Server.prototype, { listen });
  replace(net, { connect, createConnection: connect });
  replace(dns, { lookup: lookupWithCallback });
  replace(dns.promises, { lookup });
  refuse(net.Socket.prototype, ["connect"]);
  refuse(dgram, ["createSocket"]);
}
