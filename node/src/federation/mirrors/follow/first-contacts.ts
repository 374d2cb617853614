/**
 * Holds back the reads of each mirror after a start, until its owner has been asked once. Otherwise it would show what
 * was withdrawn while this archive was down. An owner that is slow or gone must not make the mirror unavailable.
 */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { background } from "../../../platform/scheduling/background.ts";

const WAIT_MS = 3_000;

export class FirstContacts {
  readonly #settings: Pick<ArchiveServices["settings"], "list" | "get">;
  /** Made by the first call, because the settings are complete only when the archive has started. */
  #awaited: Map<string, PromiseWithResolvers<void>> | undefined;

  constructor(settings: Pick<ArchiveServices["settings"], "list" | "get">) {
    this.#settings = settings;
  }

  /** Call it when the requests to the owners begin. */
  start(): void {
    const names = [...this.#waits().keys()];
    if (names.length > 0) background.after(WAIT_MS, () => names.forEach(this.note));
  }

  /** The owner's response is applied, or the request has failed. */
  readonly note = (mirror: string): void => {
    this.#awaited?.get(mirror)?.resolve();
    this.#awaited?.delete(mirror);
  };

  /**
   * @param named - the only collection that a request reads, if it has this name
   * @returns `undefined` if there is nothing to wait for
   */
  readonly wait = (named = ""): Promise<unknown> | undefined => {
    const waits = this.#waits();
    if (waits.size === 0) return undefined;
    if (this.#settings.get("collections", named) !== undefined) return waits.get(named)?.promise;
    return Promise.all(Array.from(waits.values(), ({ promise }) => promise));
  };

  #waits(): ReadonlyMap<string, PromiseWithResolvers<void>> {
    if (this.#awaited !== undefined) return this.#awaited;
    const mirrors = this.#settings.list("collections").filter(({ mirror }) => mirror !== undefined);
    this.#awaited = new Map(mirrors.map(({ name }) => [name, Promise.withResolvers<void>()]));
    return this.#awaited;
  }
}
