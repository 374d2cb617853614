/** Pending events in the order of their times, and then of their creation. */

export interface Scheduled {
  atMs: number;
  readonly sequence: number;
}

const compare = (a: Scheduled, b: Scheduled): number => a.atMs - b.atMs || a.sequence - b.sequence;

/** A binary heap. */
export class EventQueue<E extends Scheduled> {
  #heap: E[] = [];

  push(event: E): void {
    const heap = this.#heap;
    let at = heap.length;
    for (; at > 0 && compare(event, heap[(at - 1) >> 1]!) < 0; at = (at - 1) >> 1) heap[at] = heap[(at - 1) >> 1]!;
    heap[at] = event;
  }

  pop(): E | undefined {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (last === undefined || last === first) return first;
    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && compare(heap[child + 1]!, heap[child]!) < 0) child += 1;
      if (compare(heap[child]!, last) > 0) break;
      heap[at] = heap[child]!;
      at = child;
    }
    heap[at] = last;
    return first;
  }

  reschedule(timeOf: (event: E) => number): void {
    for (const event of this.#heap) event.atMs = timeOf(event);
    this.#heap.sort(compare);
  }

  keepOnly(isKept: (event: E) => boolean): void {
    this.#heap = this.#heap.filter(isKept).sort(compare);
  }
}
