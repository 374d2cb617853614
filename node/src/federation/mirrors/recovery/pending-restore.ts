/** The restore of one collection that has not succeeded yet: which holders can be asked, and why each has failed. */

import type { RecordSource, RestoreRequest } from "./collection-restorer.ts";

/** Keeps every holder that reports an unknown version, because each may leave before it has sent the whole record. */
export class PendingRestore {
  readonly #sources = new Map<string, RecordSource>();

  /** @returns the entry of the request's holder, which keeps its earlier request if it has one */
  add(request: RestoreRequest): RecordSource {
    const source = this.#sources.get(request.peer) ?? { request, hasShown: false };
    this.#sources.set(request.peer, source);
    return source;
  }

  /** The oldest first. */
  get sources(): readonly RecordSource[] {
    return [...this.#sources.values()];
  }

  get hasShown(): boolean {
    return this.sources.some(({ hasShown }) => hasShown);
  }

  get hasFailed(): boolean {
    return this.sources.some(({ failure }) => failure !== undefined);
  }

  keepOnly(isKept: (source: RecordSource) => boolean): void {
    for (const [peer, source] of this.#sources) if (!isKept(source)) this.#sources.delete(peer);
  }
}

/** States each reason once, after the names of the holders that have it. `undefined` if none has failed. */
export function failuresOf(sources: readonly RecordSource[], nameOf: (nodeId: string) => string): string | undefined {
  const reasons = [...Map.groupBy(sources, ({ failure }) => failure)].flatMap(([reason, failed]) =>
    reason === undefined ? [] : `${failed.map(({ request }) => nameOf(request.peer)).join(", ")}: ${reason}`,
  );
  return reasons.join("; ") || undefined;
}
