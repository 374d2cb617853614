/** The node ids in each ArchiveNode's allow lists, and the ArchiveNodes that these ids belong to. */
import type { ArchiveNode } from "@archivestream/crds";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { serviceUrl } from "../cluster/peer-address.ts";
import { idsOf } from "./resolved-peers.ts";

const NONE: ReadonlySet<string> = new Set();

export function hasAllowLists({ spec }: ArchiveNode): boolean {
  return (spec.trust?.allowListRefs ?? []).length > 0;
}

export class ListedIds {
  readonly #isOurs: (node: ArchiveNode) => boolean;
  /** By namespace and name of the ArchiveNode. */
  readonly #lists = new Map<string, Map<string, ReadonlySet<string>>>();
  /** By node id and `namespace/name`. A restored archive may share its id with the original. */
  readonly #nodes = new Map<string, Map<string, ArchiveNode>>();

  constructor(isOurs: (node: ArchiveNode) => boolean) {
    this.#isOurs = isOurs;
  }

  /** The same set until its content changes; undefined until the node's lists have been read. */
  of(node: ArchiveNode): ReadonlySet<string> | undefined {
    return hasAllowLists(node) ? this.#lists.get(node.metadata.namespace)?.get(node.metadata.name) : NONE;
  }

  /**
   * @param ids - undefined if the node has no lists, or is gone
   * @returns the ids that were added or removed; undefined if nothing has changed
   */
  put({ namespace, name }: ObjectKey, ids: readonly string[] | undefined): readonly string[] | undefined {
    const lists = this.#lists.get(namespace) ?? new Map<string, ReadonlySet<string>>();
    const now = new Set(ids);
    const before = lists.get(name) ?? NONE;
    const changed = [...before, ...now].filter((id) => before.has(id) !== now.has(id));
    if (changed.length === 0 && lists.has(name) === (ids !== undefined)) return undefined;
    if (ids === undefined) lists.delete(name);
    else lists.set(name, now);
    if (lists.size === 0) this.#lists.delete(namespace);
    else this.#lists.set(namespace, lists);
    return changed;
  }

  /** @returns the namespaces that list one of the node's ids, if these have changed */
  nodeChanged(before: ArchiveNode | undefined, now: ArchiveNode | undefined): readonly string[] {
    if (before !== undefined) this.#remove(before);
    if (now !== undefined) this.#add(now);
    const [old = [], current = []] = [before, now].map((node) => (node && this.#isOurs(node) ? idsOf(node) : []));
    if (old.join() === current.join()) return [];
    const ids = [...old, ...current];
    return [...this.#lists.keys()].filter((namespace) => ids.some((id) => this.listing(namespace, id).length > 0));
  }

  #add(node: ArchiveNode): void {
    for (const id of idsOf(node))
      this.#nodes.set(id, (this.#nodes.get(id) ?? new Map<string, ArchiveNode>()).set(keyText(node.metadata), node));
  }

  #remove(node: ArchiveNode): void {
    for (const id of idsOf(node)) {
      this.#nodes.get(id)?.delete(keyText(node.metadata));
      if (this.#nodes.get(id)?.size === 0) this.#nodes.delete(id);
    }
  }

  /** Names of the ArchiveNodes of a namespace that list the id. */
  listing(namespace: string, nodeID: string): readonly string[] {
    return [...(this.#lists.get(namespace) ?? [])].flatMap(([name, ids]) => (ids.has(nodeID) ? name : [])).sort();
  }

  /** This operator's ArchiveNodes that have the id, or had it before a change of their key. */
  nodesWith(nodeID: string): readonly ArchiveNode[] {
    return [...(this.#nodes.get(nodeID)?.values() ?? [])].filter(this.#isOurs);
  }

  /**
   * The Service addresses of the ArchiveNodes that a node lists, by node id. They bypass the address filter and reveal
   * where an archive runs, so one of another namespace must list the node in turn.
   */
  addressesFor(node: ArchiveNode): ReadonlyMap<string, readonly string[]> {
    const agrees = (other: ArchiveNode) =>
      other.metadata.namespace === node.metadata.namespace || idsOf(node).some((id) => this.of(other)?.has(id));
    const addresses = new Map<string, readonly string[]>();
    for (const id of this.of(node) ?? NONE) {
      const others = this.nodesWith(id).filter(agrees);
      if (others.length > 0) addresses.set(id, others.map(({ metadata }) => serviceUrl(metadata)).sort());
    }
    return addresses;
  }
}
