/** Limits the requests that are open to one IP address, which many hosts may share. Crawls that find it busy take turns. Pure. */

const MAX_OPEN = 8;
/** A crawl asks several times a second. One that has stopped asking loses its place. */
const PLACE_KEPT_MS = 500;

export class AddressTurns {
  open = 0;
  /** When each waiting crawl last asked. The one that has waited longest comes first. */
  readonly #waiting = new Map<string, number>();

  get isOverLimit(): boolean {
    return this.open > MAX_OPEN;
  }

  /** A crawl that is refused waits in line, or one with many hosts at this address would keep all turns. */
  mayStart(crawl: string, nowMs: number): boolean {
    let ahead = 0;
    for (const [other, askedMs] of this.#waiting) {
      if (other === crawl) break;
      if (Math.abs(nowMs - askedMs) > PLACE_KEPT_MS) this.#waiting.delete(other);
      else ahead += 1;
    }
    const mayStart = this.open + ahead < MAX_OPEN;
    if (!mayStart) this.#waiting.set(crawl, nowMs);
    return mayStart;
  }

  start(crawl: string): void {
    this.open += 1;
    this.#waiting.delete(crawl);
  }
}
