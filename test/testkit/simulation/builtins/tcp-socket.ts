/** One end of a connection in memory. */
import { simulation } from "../core/simulation.ts";
import { systemError } from "./replace.ts";
import { type Done, Socket } from "./socket.ts";

const SEGMENT_BYTES = 64 * 1024;
/** A write waits while more than this is unread. It bounds memory, and is no model of a kernel's buffers. */
const WINDOW_BYTES = 1024 ** 2;

export class TcpSocket extends Socket {
  readonly #inbox = simulation().loop.channel("network", this.thread);
  readonly #disown = this.thread.own(() => this.disconnect());
  /** `null` is the end. */
  readonly #arrived: (Buffer | null)[] = [];
  #peer: TcpSocket | undefined;
  #isClosed = false;
  #wantsMore = true;
  /** Sent by this end, and not yet read by the other. */
  #unreadBytes = 0;
  #waitingWrite: Done | undefined;

  constructor(options: { readonly allowHalfOpen: boolean; readonly signal?: AbortSignal | undefined }) {
    super(options);
    this.ref();
  }

  /** Completes the connection of a client. */
  connectTo(accepted: TcpSocket): void {
    this.#peer = accepted;
    accepted.#peer = this;
    accepted.#transmit(() => {
      if (this.destroyed) return;
      this.connecting = false;
      this.emit("connect");
      this.emit("ready");
    });
  }

  fail(error: Error): void {
    this.#inbox(() => this.destroy(error));
  }

  ref(): this {
    this.thread.setReferenced(this, !this.#isClosed);
    return this;
  }

  unref(): this {
    this.thread.setReferenced(this, false);
    return this;
  }

  resetAndDestroy(): this {
    this.#reset();
    return this.destroy();
  }

  protected send(bytes: Buffer, done: Done): void {
    if (this.connecting) {
      this.once("connect", () => this.send(bytes, done));
      return;
    }
    const receiver = this.#peer!;
    if (receiver.#isClosed) receiver.#reset();
    for (let at = 0; at < bytes.length; at += SEGMENT_BYTES)
      this.#transmit((peer) => peer.#arrive(bytes.subarray(at, at + SEGMENT_BYTES)));
    this.#unreadBytes += bytes.length;
    if (this.#unreadBytes > WINDOW_BYTES) this.#waitingWrite = done;
    else done();
  }

  protected disconnect(): void {
    this.#isClosed = true;
    this.unref();
    this.#disown();
    // As a kernel does when a socket with unread data is closed.
    if (this.#peer !== undefined && this.#peer.#unreadBytes > 0) this.#reset();
    else this.#transmit((peer) => peer.#arrive(null));
    // A node that remembers a closed socket must not keep the node at its other end in memory.
    if (this.destroyed) this.#peer = undefined;
  }

  override _final(done: Done): void {
    if (this.connecting) {
      this.once("connect", () => this._final(done));
      return;
    }
    this.#transmit((peer) => peer.#arrive(null));
    done();
  }

  override _read(): void {
    this.#wantsMore = true;
    if (this.#arrived.length > 0) simulation().loop.after(0, "immediate", this.thread, () => this.#readArrived());
  }

  #reset(): void {
    this.#transmit((peer) => peer.destroy(systemError("read", "ECONNRESET")));
  }

  /** Runs the task as an event of the other end. */
  #transmit(task: (peer: TcpSocket) => void): void {
    const peer = this.#peer;
    if (peer === undefined || peer.#isClosed) return;
    const deliver = (): void => peer.#inbox(() => task(peer));
    simulation().links.send({ from: this.thread.process.machine, to: peer.thread.process.machine, deliver });
  }

  #arrive(bytes: Buffer | null): void {
    this.#arrived.push(bytes);
    this.#readArrived();
  }

  #readArrived(): void {
    while (this.#wantsMore && this.#arrived.length > 0) {
      const bytes = this.#arrived.shift() ?? null;
      this.#acknowledge(bytes?.length ?? 0);
      this.#wantsMore = false;
      if (this.receive(bytes)) this.#wantsMore = true;
    }
  }

  #acknowledge(count: number): void {
    const peer = this.#peer;
    if (peer === undefined) return;
    peer.#unreadBytes -= count;
    const done = peer.#waitingWrite;
    if (done === undefined || peer.#unreadBytes > WINDOW_BYTES) return;
    peer.#waitingWrite = undefined;
    this.#transmit(() => done());
  }
}
