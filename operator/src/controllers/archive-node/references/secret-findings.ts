/** Caches the findings from the Secrets that a node's spec references, and rereads them only when one has changed. */
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { NamedWatch } from "../../../cluster/named-watch.ts";

interface Known<F> {
  /** Fingerprint of the spec and the Secrets' versions. */
  readonly fingerprint: string;
  readonly finding: F;
}

export class SecretFindings<F> {
  readonly #watch: NamedWatch;
  /** By `namespace/name` of the node. */
  readonly #known = new Map<string, Known<F>>();

  constructor(watch: NamedWatch) {
    this.#watch = watch;
  }

  /**
   * @param about - the part of the spec, and the names of its Secrets
   * @param read - reads them; receives the previous findings
   */
  async of(
    node: ObjectKey,
    about: { readonly spec: object; readonly names: readonly string[] },
    read: (before: F | undefined) => Promise<F>,
  ): Promise<F> {
    const { namespace } = node;
    const names = [...new Set(about.names)];
    this.#watch.want(node, ...names);
    const fingerprint = JSON.stringify([about.spec, ...names.map((name) => this.#watch.version({ namespace, name }))]);
    const before = this.#known.get(keyText(node));
    if (before?.fingerprint === fingerprint && this.#watch.isLive(namespace)) return before.finding;
    const finding = await read(before?.finding);
    this.#known.set(keyText(node), { fingerprint, finding });
    return finding;
  }

  forget(node: ObjectKey): void {
    this.#watch.forget(node);
    this.#known.delete(keyText(node));
  }
}
