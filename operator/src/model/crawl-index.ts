/** Finds the Crawls of a namespace or an ArchiveNode, and the ArchiveNodes of a Crawl. */
import type { ArchiveNode, Crawl } from "@archivestream/crds";
import { type KubeObject, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { type Caches, hasReadAll } from "../cluster/caches.ts";
import { type Around, involves, type Placement, placeCrawl } from "./crawl-placement.ts";
import type { Neighbourhoods } from "./neighbourhoods.ts";

interface Parts {
  readonly caches: Pick<Caches, "crawls" | "reflectorsOf">;
  readonly neighbourhoods: Neighbourhoods;
  readonly archiveNodes: { get(key: ObjectKey): ArchiveNode | undefined };
}

type Names = Map<string, Set<string>>;

const ANY_NODE = "*";

export class CrawlIndex {
  readonly around: Around;
  readonly #caches: Parts["caches"];
  /** Names by namespace. */
  readonly #names: Names = new Map();
  /** Names by `namespace/name` of the ArchiveNodes that they name. Those with a selector have {@link ANY_NODE}. */
  readonly #byNode: Names = new Map();

  constructor({ caches, neighbourhoods, archiveNodes }: Parts) {
    this.#caches = caches;
    this.around = {
      nodes: (namespace, selector) => neighbourhoods.nodes(namespace, selector),
      peer: (key) => neighbourhoods.peer(key),
      node: (namespace, name) => {
        const node = archiveNodes.get({ namespace, name });
        return node?.metadata.deletionTimestamp === undefined ? node : undefined;
      },
    };
    for (const { cache } of caches.reflectorsOf("Crawl")) {
      cache.onChange((change) => {
        this.#index(change.type === "updated" ? change.previous : change.object, "delete");
        if (change.type !== "deleted") this.#index(change.object, "add");
      });
    }
  }

  /** False while there may be Crawls that the operator has not read. */
  get isComplete(): boolean {
    return hasReadAll(this.#caches, "Crawl");
  }

  /** Without those that are being deleted. */
  in(namespace: string): readonly Crawl[] {
    return this.#find(namespace, this.#names.get(namespace) ?? []);
  }

  /** The oldest first. */
  of(node: ArchiveNode["metadata"]): readonly Crawl[] {
    const order = ({ metadata }: Crawl) => `${metadata.creationTimestamp} ${metadata.name}`;
    const { namespace } = node;
    const names = [node.name, ANY_NODE].flatMap((name) => [...(this.#byNode.get(keyText({ namespace, name })) ?? [])]);
    const crawls = this.#find(namespace, new Set(names)).filter((crawl) => involves(crawl, node));
    return crawls.sort((a, b) => (order(a) < order(b) ? -1 : 1));
  }

  nodesOf({ metadata: { namespace }, spec, status }: Crawl): readonly ObjectKey[] {
    const named = spec.nodes ?? this.around.nodes(namespace, spec.nodeSelector).map(({ metadata }) => metadata);
    return [...named, ...(status?.owner ? [status.owner] : [])].map(({ name }) => ({ namespace, name }));
  }

  place(crawl: Crawl): Placement {
    return placeCrawl(crawl, this.around);
  }

  #find(namespace: string, names: Iterable<string>): Crawl[] {
    return [...names]
      .flatMap((name) => this.#caches.crawls.get({ namespace, name }) ?? [])
      .filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  }

  #index(object: KubeObject, action: "add" | "delete"): void {
    const { metadata, spec, status } = object as KubeObject & Crawl;
    const { namespace } = metadata;
    const update = (index: Names, key: string) => {
      const names = index.get(key) ?? new Set();
      names[action](metadata.name);
      if (names.size === 0) index.delete(key);
      else index.set(key, names);
    };
    update(this.#names, namespace);
    const named = spec.nodeSelector === undefined ? (spec.nodes ?? []) : [{ name: ANY_NODE }];
    for (const { name } of [...named, ...(status?.owner ? [status.owner] : [])])
      update(this.#byNode, keyText({ namespace, name }));
  }
}
