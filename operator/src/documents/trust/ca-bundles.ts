/**
 * Reads the CA bundles that an ArchiveNode and its peers reference. The last content of a lost bundle still applies:
 * see `referenced-lists.ts`.
 */
import type { ArchiveNode } from "@archivestream/crds";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { NamedWatch } from "../../cluster/named-watch.ts";
import type { Authorities } from "../../model/authorities.ts";
import { parseCaBundle } from "./ca-bundle.ts";
import { type NamedList, type ReadList, ReferencedLists } from "./referenced-lists.ts";
import { parseTrust, trustKey, trustTextIn } from "./stored-document.ts";
import { MAX_AUTHORITIES, MAX_CERTIFICATES } from "./trust-content.ts";

export type BundleKind = "Secret" | "ConfigMap";

/** An object as it is read: text by key. */
export interface BundleObject {
  readonly version: string;
  readonly texts: Readonly<Record<string, string>>;
}

export interface CaBundlesDeps {
  readonly read: (kind: BundleKind, key: ObjectKey, signal: AbortSignal) => Promise<BundleObject | undefined>;
  readonly watches: Readonly<Record<BundleKind, NamedWatch>>;
}

interface Reference {
  readonly kind: BundleKind;
  readonly name: string;
  readonly key: string;
}

const DEFAULT_KEY = "ca.crt";

export class CaBundles {
  readonly #deps: CaBundlesDeps;
  readonly #lists: ReferencedLists;

  constructor(deps: CaBundlesDeps) {
    this.#deps = deps;
    this.#lists = new ReferencedLists(async (node, signal) => {
      const stored = await deps.read("Secret", trustKey(node), signal);
      return parseTrust(trustTextIn(stored?.texts ?? {}))?.authorities ?? [];
    });
  }

  /** @param peerRefs - Secrets that the node's peers name */
  async of(node: ArchiveNode, peerRefs: readonly string[], signal: AbortSignal): Promise<Authorities> {
    const own: Reference[] = (node.spec.trust?.caBundleRefs ?? []).map(
      ({ name, kind = "Secret", key = DEFAULT_KEY }) => ({ name, kind, key }),
    );
    const ofPeers = peerRefs.map((name) => ({ name, kind: "Secret" as const, key: DEFAULT_KEY }));
    const all = [...own, ...ofPeers];
    for (const kind of ["Secret", "ConfigMap"] as const) {
      const names = all.filter((one) => one.kind === kind).map(({ name }) => name);
      this.#deps.watches[kind].want(node.metadata, ...new Set(names));
    }
    const named = all.map((reference) => this.#listAt(node.metadata.namespace, reference));
    const bundles = await this.#lists.read(node, named, signal);
    const byPeerRef = new Map(ofPeers.map(({ name }, index) => [name, bundles[own.length + index]?.items ?? []]));
    const general = (await this.#lists.join(node, bundles.slice(0, own.length), signal)).toSorted();
    const problem = bundles.find((bundle) => bundle.problem !== undefined)?.problem;
    return { general, byPeerRef, problem: problem ?? tooMany(node, general, byPeerRef) };
  }

  /** Drops the state of a deleted node. */
  forget(node: ObjectKey): void {
    this.#lists.forget(node);
    for (const watch of Object.values(this.#deps.watches)) watch.forget(node);
  }

  #listAt(namespace: string, { kind, name, key: part }: Reference): NamedList {
    const { read, watches } = this.#deps;
    const key = { namespace, name };
    return {
      id: `${kind} ${keyText(key)} ${part}`,
      key,
      watch: watches[kind],
      read: async (signal, before) =>
        bundleOf({ what: `CA bundle ${kind} ${name}`, key: part }, await read(kind, key, signal), before?.sequence),
    };
  }
}

/** A trust document with more authorities than this would be refused by the pods. */
function tooMany(
  { spec }: ArchiveNode,
  general: readonly string[],
  byPeerRef: Authorities["byPeerRef"],
): Authorities["problem"] {
  const problem = (message: string) => ({ reason: "SecretInvalid", message }) as const;
  if (general.length > MAX_CERTIFICATES)
    return problem(
      `the bundles of spec.trust.caBundleRefs hold ${general.length} authorities, of which ${MAX_CERTIFICATES} count; name only those that you mean`,
    );
  if (general.length > MAX_AUTHORITIES && spec.discovery?.mode === "AutoAdmit")
    return problem(
      `the bundles of spec.trust.caBundleRefs hold ${general.length} authorities, of which ${MAX_AUTHORITIES} count for discovery.mode AutoAdmit; name only those that you mean`,
    );
  for (const [name, { length }] of byPeerRef)
    if (length > MAX_AUTHORITIES)
      return problem(
        `CA bundle Secret ${name} holds ${length} authorities, of which ${MAX_AUTHORITIES} count for a FederationPeer; leave only those that you mean`,
      );
  const { size } = new Set([...byPeerRef.values()].flat());
  if (size <= MAX_CERTIFICATES) return undefined;
  return problem(
    `the Secrets that FederationPeers name in spec.trust.caRef hold ${size} authorities, of which ${MAX_CERTIFICATES} count; put those that may vouch for every peer into spec.trust.caBundleRefs`,
  );
}

/**
 * @param newest - sequence of the bundle last read; an old copy of a SPIFFE bundle may hold authorities that were
 *   removed
 */
function bundleOf(
  { what, key }: { readonly what: string; readonly key: string },
  found: BundleObject | undefined,
  newest = 0,
): ReadList {
  const kept = "until then its last valid content applies";
  const version = found?.version ?? "";
  const lost = (reason: "SecretNotFound" | "SecretInvalid", message: string): ReadList => ({
    version,
    problem: { reason, message },
  });
  if (found === undefined) return lost("SecretNotFound", `${what} is not there; create it, ${kept}`);
  const text = found.texts[key];
  if (text === undefined)
    return lost("SecretInvalid", `${what} has no key ${key}; put PEM certificates or a SPIFFE bundle there, ${kept}`);
  const bundle = parseCaBundle(text);
  if (bundle.state === "invalid") return lost("SecretInvalid", `${what}: ${bundle.problem}; correct it, ${kept}`);
  const { certificates, sequence } = bundle;
  if (sequence === undefined || sequence >= newest) return { version, items: certificates, sequence };
  const older = `its spiffe_sequence went back from ${newest} to ${sequence}`;
  const remedy = "put the newest bundle there, or delete and recreate it if its trust domain was reset";
  return lost("SecretInvalid", `${what}: ${older}; ${remedy}, ${kept}`);
}
