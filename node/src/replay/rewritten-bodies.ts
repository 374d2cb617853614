/**
 * Keeps recently rewritten bodies in memory. It is asked only for a capture that the catalog has just chosen for a
 * reader, and its keys name content that never changes. So restrictions need no invalidation.
 */
import type { RewrittenBody } from "./rewriting/rewrite.ts";
import { RecentValues } from "./texts/recent-values.ts";

const MAX_BYTES = 32 * 1024 ** 2;
/** One body must not evict most others. */
const MAX_BODY_BYTES = MAX_BYTES / 8;
/** Views of the parts, and the buffer's own objects. */
const OVERHEAD_BYTES = 500;
/** An archive without readers needs no cache. */
const IDLE_MS = 20_000;

export class RewrittenBodies {
  #bodies: RecentValues<RewrittenBody> | undefined;
  #idleTimer: NodeJS.Timeout | undefined;

  get(key: string): RewrittenBody | undefined {
    this.#idleTimer?.refresh();
    return this.#bodies?.get(key);
  }

  set(key: string, body: RewrittenBody): void {
    const own = body.parts.filter(({ buffer }) => !(buffer instanceof SharedArrayBuffer));
    const textBytes = 2 * (key.length + body.contentType.length);
    const sizeBytes = own.reduce((sum, part) => sum + part.length, OVERHEAD_BYTES + textBytes);
    if (sizeBytes > MAX_BODY_BYTES) return;
    this.#bodies ??= new RecentValues(MAX_BYTES);
    this.#bodies.set(key, body, sizeBytes);
    this.#idleTimer ??= setTimeout(() => this.clear(), IDLE_MS).unref();
  }

  clear(): void {
    clearTimeout(this.#idleTimer);
    this.#idleTimer = undefined;
    this.#bodies = undefined;
  }
}
