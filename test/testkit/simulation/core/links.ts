/** Which machines reach each other. Across a partition, packets wait until it ends, as TCP's retransmissions do. */
import type { Machine } from "./thread.ts";

interface Packet {
  readonly from: Machine;
  readonly to: Machine;
  readonly deliver: () => void;
}

export class Links {
  #sides: readonly (readonly Machine[])[] = [];
  readonly #waiting: Packet[] = [];

  /** Replaces the present partition. A machine that is on no side reaches all others. */
  partition(sides: readonly (readonly Machine[])[]): void {
    this.#sides = sides;
    for (const packet of this.#waiting.splice(0)) this.send(packet);
  }

  send(packet: Packet): void {
    const from = this.#sides.find((side) => side.includes(packet.from));
    const to = this.#sides.find((side) => side.includes(packet.to));
    if (from === undefined || to === undefined || from === to) packet.deliver();
    else this.#waiting.push(packet);
  }
}
