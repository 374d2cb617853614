/**
 * Reads the lists that ArchiveNodes name in Secrets and ConfigMaps, such as ids and certificates, each only when it
 * changed.
 *
 * For a list that is missing or damaged, its last good content still applies. A process that never read the list uses
 * what the node's own trust document holds, except what the node's other lists contain. So a lost list does not lock
 * out every peer, and an entry removed from an intact list is not kept because another list is lost.
 */
import type { ArchiveNode } from "@archivestream/crds";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { NamedWatch } from "../../cluster/named-watch.ts";
import type { SourceProblem } from "../../model/authorities.ts";

export interface NamedList {
  /** The same for every node that names this list. */
  readonly id: string;
  /** The object that holds it. */
  readonly key: ObjectKey;
  readonly watch: Pick<NamedWatch, "version" | "isLive">;
  /** @param before - what this process read there last */
  readonly read: (signal: AbortSignal, before: ListState | undefined) => Promise<ReadList>;
}

/** The content of a list, or why it has none. `version` is that of the object; empty if it does not exist. */
export type ReadList = { readonly version: string } & (
  | { readonly items: readonly string[]; readonly sequence?: number | undefined; readonly problem?: SourceProblem }
  | { readonly problem: SourceProblem }
);

export interface ListState {
  readonly version: string;
  /** The current or last valid content; undefined if this process never read a valid one. */
  readonly items: readonly string[] | undefined;
  /** Sequence of those items, if the list has one. Dropped when the object is gone. */
  readonly sequence: number | undefined;
  readonly problem: SourceProblem | undefined;
}

/** The entries that the lists of one kind contributed to the node's stored trust document. */
export type Enforced = (node: ArchiveNode, signal: AbortSignal) => Promise<readonly string[]>;

export class ReferencedLists {
  readonly #enforced: Enforced;
  /** By id of the list. */
  readonly #states = new Map<string, ListState>();
  /** Ids of the lists that a node named last, by its `namespace/name`. */
  readonly #namedBy = new Map<string, readonly string[]>();
  /**
   * What a node keeps for lists that this process never read, by its `namespace/name`. It is taken from the node's
   * trust document once. From then on the document has it only because it is kept here.
   */
  readonly #kept = new Map<string, readonly string[]>();

  constructor(enforced: Enforced) {
    this.#enforced = enforced;
  }

  /** @returns the content of each list, in order */
  async read(
    { metadata }: ArchiveNode,
    lists: readonly NamedList[],
    signal: AbortSignal,
  ): Promise<readonly ListState[]> {
    this.#namedBy.set(
      keyText(metadata),
      lists.map(({ id }) => id),
    );
    const contents: ListState[] = [];
    for (const list of lists) contents.push(await this.#read(list, signal));
    return contents;
  }

  /** The union of the node's lists, including what the node keeps for lists that were never read. */
  async join(node: ArchiveNode, lists: readonly ListState[], signal: AbortSignal): Promise<readonly string[]> {
    const key = keyText(node.metadata);
    const contents = new Set(lists.flatMap(({ items }) => items ?? []));
    if (lists.every(({ items }) => items !== undefined)) {
      this.#kept.delete(key);
      return [...contents];
    }
    const kept = this.#kept.get(key) ?? (await this.#enforced(node, signal)).filter((item) => !contents.has(item));
    this.#kept.set(key, kept);
    return [...new Set([...contents, ...kept])];
  }

  /** Drops the state of a deleted node. */
  forget(node: ObjectKey): void {
    for (const id of this.#namedBy.get(keyText(node)) ?? []) this.#states.delete(id);
    this.#namedBy.delete(keyText(node));
    this.#kept.delete(keyText(node));
  }

  async #read({ id, key, watch, read }: NamedList, signal: AbortSignal): Promise<ListState> {
    const before = this.#states.get(id);
    if (before !== undefined && watch.isLive(key.namespace) && before.version === watch.version(key)) return before;
    const found = await read(signal, before);
    const kept = { items: before?.items, sequence: found.version === "" ? undefined : before?.sequence };
    const contents = "items" in found ? { sequence: undefined, problem: undefined, ...found } : { ...found, ...kept };
    this.#states.set(id, contents);
    return contents;
  }
}
