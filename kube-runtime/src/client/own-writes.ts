/**
 * Remembers which object versions the operator's own writes created, for as long as a watch can lag.
 *
 * A version is known once the write's response has arrived. Its watch event may come earlier, so check only after the
 * reconcile that wrote it has ended.
 */
import type { KubeObject } from "./objects.ts";

/** A burst of a thousand nodes makes some fifteen thousand writes; about 100 bytes each. */
const REMEMBERED = 20_000;

export class OwnWrites {
  readonly #versions = new Set<string>();

  note(response: KubeObject): void {
    const version = versionOf(response);
    if (version === undefined) return;
    this.#versions.add(version);
    if (this.#versions.size > REMEMBERED) this.#versions.delete(this.#versions.values().next().value ?? "");
  }

  /** @param version - of {@link versionOf} */
  has(version: string): boolean {
    return this.#versions.has(version);
  }
}

/** Identifies one version of one object; `undefined` if the object was never stored. */
export function versionOf({ metadata }: KubeObject): string | undefined {
  const { uid, resourceVersion } = metadata;
  return uid === undefined || resourceVersion === undefined ? undefined : `${uid}/${resourceVersion}`;
}
