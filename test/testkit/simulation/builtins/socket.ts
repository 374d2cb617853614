/** What the simulated sockets of TCP and TLS have in common. */
import { type AddressInfo, isIPv6 } from "node:net";
import { Duplex } from "node:stream";
import { currentThread, simulation } from "../core/simulation.ts";
import { closeHttpParser } from "./internals.ts";
import { Timer } from "./time.ts";

export type Done = (error?: Error | null) => void;

export const addressInfo = (address: string, port: number): AddressInfo => ({
  address,
  port,
  family: isIPv6(address) ? "IPv6" : "IPv4",
});

export abstract class Socket extends Duplex {
  readonly thread = currentThread();
  connecting = false;
  bytesRead = 0;
  bytesWritten = 0;
  localAddress: string | undefined;
  localPort: number | undefined;
  remoteAddress: string | undefined;
  remotePort: number | undefined;
  timeout = 0;
  protected hasReceivedEnd = false;
  #idleTimer: Timer | undefined;
  readonly #disown = this.thread.own(() => closeHttpParser(this));

  protected abstract send(bytes: Buffer, done: Done): void;
  protected abstract disconnect(): void;
  abstract ref(): this;
  abstract unref(): this;

  address(): AddressInfo {
    return addressInfo(this.localAddress ?? "", this.localPort ?? 0);
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  setTimeout(ms: number, listener?: () => void): this {
    this.timeout = ms;
    this.#idleTimer?.[Symbol.dispose]();
    if (ms > 0 && !this.destroyed)
      this.#idleTimer = this.thread.run(() => new Timer("timer", ms, () => this.emit("timeout")).unref());
    if (listener !== undefined) this[ms > 0 ? "once" : "off"]("timeout", listener);
    return this;
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once("finish", () => this.destroy());
  }

  /** @param bytes - `null` at the end @returns false if the reader is behind */
  protected receive(bytes: Buffer | null): boolean {
    if (this.destroyed || this.hasReceivedEnd) return true;
    this.#idleTimer?.refresh();
    this.hasReceivedEnd = bytes === null;
    this.bytesRead += bytes?.length ?? 0;
    const wantsMore = this.push(bytes);
    // A socket that nobody reads still notices its end.
    if (bytes === null) this.read(0);
    return wantsMore;
  }

  override _writev(chunks: { readonly chunk: Buffer }[], done: Done): void {
    const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk));
    this.bytesWritten += bytes.length;
    this.#idleTimer?.refresh();
    if (bytes.length === 0) done();
    else this.send(bytes, done);
  }

  override _destroy(error: Error | null, done: Done): void {
    this.#idleTimer?.[Symbol.dispose]();
    this.disconnect();
    simulation().loop.after(0, "immediate", this.thread, () => {
      this.#disown();
      done(error);
    });
  }
}
