/**
 * All uses of undocumented parts of Node and undici. A new version of either can break them, which the tests in
 * `../contracts` then show.
 */
import { EventEmitter } from "node:events";
import http from "node:http";
import { createRequire } from "node:module";
import type { AddressInfo, Server } from "node:net";
import type { Duplex } from "node:stream";
import tls from "node:tls";
import zlib from "node:zlib";
import { currentThread, simulation } from "../core/simulation.ts";
import { type AnyFunction, replace } from "./replace.ts";

interface ServerInternals {
  _handle: object;
  _connections: number;
  _emitCloseIfDrained: () => void;
  readonly _unref: boolean;
  readonly allowHalfOpen: boolean;
}

interface ServerHandle {
  readonly address: AddressInfo;
  readonly close: () => void;
  readonly setReferenced: (isReferenced: boolean) => void;
}

/** Makes `listening`, `address`, `close`, `ref` and `unref` of a server work. */
export function setServerHandle(server: Server, { address, close, setReferenced }: ServerHandle): void {
  const internals = server as unknown as ServerInternals;
  setReferenced(!internals._unref);
  internals._handle = {
    close,
    ref: () => setReferenced(true),
    unref: () => setReferenced(false),
    getsockname: (result: object) => void Object.assign(result, address),
  };
}

export const allowsHalfOpen = (server: Server): boolean => (server as unknown as ServerInternals).allowHalfOpen;

/** Makes `close` wait for the connection. @returns false if the server has `maxConnections` already */
export function countConnection(server: Server, socket: Duplex): boolean {
  const internals = server as unknown as ServerInternals;
  if (internals._connections >= server.maxConnections) return false;
  internals._connections += 1;
  socket.once("close", () => {
    internals._connections -= 1;
    internals._emitCloseIfDrained();
  });
  return true;
}

/** For a socket that never closes, because its thread has ended. Node would keep the parser, and all that it refers to. */
export function closeHttpParser(socket: Duplex): void {
  const { parser } = socket as { readonly parser?: { remove: () => void; close: () => void } | null };
  parser?.remove();
  parser?.close();
}

/** A TLS server keeps its options as properties. */
export type TlsServerSettings = Pick<tls.TlsOptions, "cert" | "ca" | "requestCert" | "rejectUnauthorized">;

/** Also stops the real timer with which an HTTP server looks for slow requests, by the real time. */
function emitOnServer(this: EventEmitter, name: string, ...args: unknown[]): boolean {
  const hadListeners = EventEmitter.prototype.emit.call(this, name, ...args);
  if (name !== "listening") return hadListeners;
  const key = Object.getOwnPropertySymbols(this).find(({ description }) => /CheckingInterval/.test(description ?? ""));
  if (key !== undefined) clearInterval(Reflect.get(this, key) as NodeJS.Timeout);
  return hadListeners;
}

export function replaceTlsHandshake(
  accept: (server: tls.Server, settings: TlsServerSettings, raw: Duplex) => void,
): void {
  function emit(this: tls.Server, name: string, ...args: unknown[]): boolean {
    if (name !== "connection") return emitOnServer.call(this, name, ...args);
    for (const listener of this.rawListeners(name) as AnyFunction[]) {
      if (listener.name === "tlsConnectionListener") accept(this, this as TlsServerSettings, args[0] as Duplex);
      else listener.apply(this, args);
    }
    return true;
  }
  replace(tls.Server.prototype, { emit });
}

/** The HTTP server reads the real clock. */
export function simulateHttpServerClock(): void {
  replace(http.Server.prototype, { emit: emitOnServer });
  const storeHeader = Reflect.get(http.ServerResponse.prototype, "_storeHeader") as AnyFunction;
  replace(http.ServerResponse.prototype, {
    _storeHeader(this: { sendDate: boolean; _header: string }, ...args: unknown[]): void {
      const { sendDate } = this;
      this.sendDate = false;
      storeHeader.apply(this, args);
      if (sendDate && !/\r\ndate:/i.test(this._header))
        this._header = `${this._header.slice(0, -2)}Date: ${new Date().toUTCString()}\r\n\r\n`;
    },
  });
}

/** undici runs all its deadlines from one timer, which would belong to the first thread that needs it. */
export function separateUndiciTimers(): void {
  replace(createRequire(import.meta.url)("undici/lib/util/timers.js") as object, {
    setFastTimeout: (task: AnyFunction, ms: number, argument: unknown) => setTimeout(task, ms, argument).unref(),
    clearFastTimeout: (timer: NodeJS.Timeout) => clearTimeout(timer),
  });
}

interface ZlibHandle {
  readonly init: AnyFunction;
  readonly close: AnyFunction;
  readonly writeSync: AnyFunction;
  /** What Node calls when the thread pool has finished a write. */
  onWritten?: AnyFunction;
  isClosed?: boolean;
}

/** The streams of zlib work in events instead of in Node's thread pool. */
export function simulateCompression(): void {
  const { createGzip, createBrotliCompress, createBrotliDecompress, createZstdCompress, createZstdDecompress } = zlib;
  for (const create of [
    createGzip,
    createBrotliCompress,
    createBrotliDecompress,
    createZstdCompress,
    createZstdDecompress,
  ]) {
    const prototype = Object.getPrototypeOf(Reflect.get(create(), "_handle")) as ZlibHandle;
    const { init, close } = prototype;
    replace(prototype, {
      init(this: ZlibHandle, ...args: unknown[]): unknown {
        this.onWritten = args.find((one) => typeof one === "function") as AnyFunction;
        return init.apply(this, args);
      },
      close(this: ZlibHandle): unknown {
        this.isClosed = true;
        return close.call(this);
      },
      write(this: ZlibHandle, ...args: unknown[]): void {
        simulation().loop.soon("zlib", currentThread(), () => {
          if (this.isClosed !== true) this.writeSync(...args);
          this.onWritten?.();
        });
      },
    });
  }
}
