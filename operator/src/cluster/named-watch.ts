/**
 * Detects when Secrets or ConfigMaps without the operator's label are created, changed or deleted: those that users
 * reference in a spec, and lost ones that are restored.
 *
 * There is one metadata watch in each namespace that has such an object, and none elsewhere. The API server filters out
 * irrelevant Secret types, which are the most numerous and the largest.
 */
import { aborted } from "@archivestream/kube-runtime/client/aborted.ts";
import { type KubeObject, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { Reflector } from "@archivestream/kube-runtime/runtime/reflector.ts";

/** The part of the watch that readers of these objects use. */
export interface NamedWatch {
  /** Sets the objects in the node's namespace that trigger its reconcile, replacing the previous set. */
  want(node: ObjectKey, ...names: readonly string[]): void;
  forget(node: ObjectKey): void;
  /** Last seen resource version; empty if the object does not exist or is not known yet. */
  version(key: ObjectKey): string;
  /** False while changes could be missed: the watch has not started, is disconnected, or is forbidden. */
  isLive(namespace: string): boolean;
}

export interface NamedObjectWatchDeps {
  /** Creates a metadata reflector for one kind and namespace. Secrets are filtered by {@link WATCHED_SECRETS}. */
  readonly reflector: (namespace: string) => Reflector<KubeObject>;
  /** Called when an object that this node wants is created, changed or deleted. */
  readonly changed: (node: ObjectKey) => void;
}

/** Field selector that excludes Helm releases, service account tokens, image pull secrets and bootstrap tokens. */
export const WATCHED_SECRETS = [
  "helm.sh/release.v1",
  "kubernetes.io/service-account-token",
  "kubernetes.io/dockerconfigjson",
  "bootstrap.kubernetes.io/token",
]
  .map((type) => `type!=${type}`)
  .join(",");

/** Cannot occur in object names. */
const SEPARATOR = "/";

interface NamespaceWatch {
  readonly reflector: Reflector<KubeObject>;
  /** Nodes by the name of the object they want, then by their own name. */
  readonly wanted: Map<string, Set<string>>;
  readonly stop: AbortController;
  ended: Promise<void> | undefined;
}

export class NamedObjectWatch implements NamedWatch {
  readonly #deps: NamedObjectWatchDeps;
  readonly #namespaces = new Map<string, NamespaceWatch>();
  /** Joined object names by `namespace/name` of the node. */
  readonly #wantedBy = new Map<string, string>();
  #running: AbortSignal | undefined;

  constructor(deps: NamedObjectWatchDeps) {
    this.#deps = deps;
  }

  want(node: ObjectKey, ...names: readonly string[]): void {
    const wanted = names.toSorted().join(SEPARATOR);
    if ((this.#wantedBy.get(keyText(node)) ?? "") === wanted) return;
    // Keep watching the namespace while the node switches from one object to another.
    const watch = names.length === 0 ? undefined : this.#watchOf(node.namespace);
    for (const name of names) watch?.wanted.set(name, (watch.wanted.get(name) ?? new Set()).add(node.name));
    this.#drop(
      node,
      this.#namesOf(node).filter((name) => !names.includes(name)),
    );
    if (names.length > 0) this.#wantedBy.set(keyText(node), wanted);
  }

  forget(node: ObjectKey): void {
    this.#drop(node, this.#namesOf(node));
  }

  #namesOf(node: ObjectKey): readonly string[] {
    return this.#wantedBy.get(keyText(node))?.split(SEPARATOR) ?? [];
  }

  #drop(node: ObjectKey, names: readonly string[]): void {
    this.#wantedBy.delete(keyText(node));
    const watch = this.#namespaces.get(node.namespace);
    if (watch === undefined) return;
    for (const name of names) {
      const nodes = watch.wanted.get(name);
      nodes?.delete(node.name);
      if (nodes?.size === 0) watch.wanted.delete(name);
    }
    if (watch.wanted.size > 0) return;
    watch.stop.abort();
    this.#namespaces.delete(node.namespace);
  }

  version({ namespace, name }: ObjectKey): string {
    const found = this.#namespaces.get(namespace)?.reflector.cache.get({ namespace, name });
    return found?.metadata.resourceVersion ?? "";
  }

  isLive(namespace: string): boolean {
    const reflector = this.#namespaces.get(namespace)?.reflector;
    return reflector?.cache.hasSynced === true && reflector.state === "watching";
  }

  /** Watches until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    this.#running = signal;
    for (const watch of this.#namespaces.values()) this.#start(watch, signal);
    await aborted(signal);
    this.#running = undefined;
    await Promise.all([...this.#namespaces.values()].flatMap(({ ended }) => (ended === undefined ? [] : [ended])));
  }

  #watchOf(namespace: string): NamespaceWatch {
    return this.#namespaces.get(namespace) ?? this.#open(namespace);
  }

  #open(namespace: string): NamespaceWatch {
    const watch: NamespaceWatch = {
      reflector: this.#deps.reflector(namespace),
      wanted: new Map(),
      stop: new AbortController(),
      ended: undefined,
    };
    watch.reflector.cache.onChange(({ object }) => {
      for (const name of watch.wanted.get(object.metadata.name) ?? []) this.#deps.changed({ namespace, name });
    });
    this.#namespaces.set(namespace, watch);
    if (this.#running !== undefined) this.#start(watch, this.#running);
    return watch;
  }

  #start(watch: NamespaceWatch, signal: AbortSignal): void {
    watch.ended ??= watch.reflector.run(AbortSignal.any([signal, watch.stop.signal]));
  }
}
