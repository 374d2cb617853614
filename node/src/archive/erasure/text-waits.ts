/**
 * The last wait of an erasure. The text of a withdrawn file stays for a while in the files of each member's databases, and in the
 * index snapshot. Any such file may have had the page, so an erasure waits for all that were withdrawn when its other work ended.
 */

import type { ErasureObstacle } from "../../model/takedowns/page-erasure.ts";
import { type Erasure, erasureKey } from "./erasure-store.ts";
import { removeText, type TextServices } from "./text-removal.ts";

export interface TextWaitsParts {
  readonly services: TextServices;
  /** The text of the files that were withdrawn up to this sequence has left the object store. */
  readonly snapshotsCleanUpTo: () => number;
  /** Deletes the thumbnails and screenshots that may show the page. */
  readonly removePictures: (collection: string, signal: AbortSignal) => Promise<unknown>;
  /** Asks the read replicas to remove the text of the files that this much of the journal withdraws. @returns what is left */
  readonly textAtReplicas: (journalBytes: number, signal: AbortSignal) => Promise<readonly ErasureObstacle[]>;
}

interface Awaited {
  readonly sequence: number;
  readonly journalBytes: number;
}

export class TextWaits {
  readonly #parts: TextWaitsParts;
  /** By `erasureKey`: the point for which an erasure waits, or `undefined` until its other work has ended. */
  readonly #awaited = new Map<string, Awaited | undefined>();

  constructor(parts: TextWaitsParts) {
    this.#parts = parts;
  }

  /** Call it while an erasure has other work, which may withdraw further files. */
  restart(erasure: Erasure): void {
    this.#awaited.set(erasureKey(erasure), undefined);
  }

  /** Ask only when nothing else is left. Later withdrawals do not prolong the wait. */
  async obstacles(erasure: Erasure, signal: AbortSignal): Promise<readonly ErasureObstacle[]> {
    const { services, snapshotsCleanUpTo, removePictures, textAtReplicas } = this.#parts;
    const key = erasureKey(erasure);
    if (erasure.completedAt !== undefined && !this.#awaited.has(key)) return [];
    const awaited = this.#awaited.get(key) ?? {
      sequence: await services.offloads.lastSequence(signal),
      journalBytes: (await services.journal.place(signal)).bytes,
    };
    this.#awaited.set(key, awaited);
    if (!(await removeText(services, { awaited: awaited.sequence, cleanUpTo: snapshotsCleanUpTo() }, signal)))
      return [{ kind: "text" }];
    const left = await textAtReplicas(awaited.journalBytes, signal);
    if (left.length > 0) return left;
    await removePictures(erasure.collection, signal);
    this.#awaited.delete(key);
    return [];
  }
}
