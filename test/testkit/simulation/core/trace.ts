/** A digest of all events of a simulation. Two runs of a seed have the same one. */
import { crc32 } from "node:zlib";
import type { SimulatedEvent } from "./event-loop.ts";

const BATCH_CHARACTERS = 65_536;

export class Trace {
  readonly #copy: (lines: string) => void;
  #lines = "";
  #checksum = 0;
  #events = 0;

  /** @param copy - gets all lines, in batches */
  constructor(copy: (lines: string) => void) {
    this.#copy = copy;
  }

  add({ atMs, sequence, kind, thread }: SimulatedEvent): void {
    this.#events += 1;
    this.#lines += `${Math.round(atMs * 1_000)} ${sequence} ${kind} ${thread.name}\n`;
    if (this.#lines.length > BATCH_CHARACTERS) this.flush();
  }

  flush(): void {
    this.#checksum = crc32(this.#lines, this.#checksum);
    this.#copy(this.#lines);
    this.#lines = "";
  }

  digest(): string {
    this.flush();
    return `${this.#checksum.toString(16).padStart(8, "0")} after ${this.#events} events`;
  }
}
