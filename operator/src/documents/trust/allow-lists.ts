/**
 * Reads the allow-list Secrets that ArchiveNodes reference. The last content of a lost list still applies: see
 * `referenced-lists.ts`.
 */

import type { ArchiveNode } from "@archivestream/crds";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import { decodeLeniently, parseHash } from "@archivestream/node/contract";
import type { NamedWatch } from "../../cluster/named-watch.ts";
import type { AllowedIds } from "../federation-content.ts";
import { type NamedList, type ReadList, ReferencedLists } from "./referenced-lists.ts";
import { type ReadSecret, storedTrust } from "./stored-document.ts";

export interface AllowListsDeps {
  readonly read: ReadSecret;
  readonly watch: NamedWatch;
}

export class AllowLists {
  readonly #deps: AllowListsDeps;
  readonly #lists: ReferencedLists;

  constructor(deps: AllowListsDeps) {
    this.#deps = deps;
    this.#lists = new ReferencedLists(async (node, signal) => {
      const { entries = [], conditional = [] } = (await storedTrust(deps.read, node, signal)) ?? {};
      // Entries that come from no FederationPeer are from allow lists.
      return [...entries, ...conditional].filter(({ peerUID }) => peerUID === undefined).map(({ nodeID }) => nodeID);
    });
  }

  /** Every id that the node's lists name. */
  async of(node: ArchiveNode, signal: AbortSignal): Promise<AllowedIds> {
    const { metadata, spec } = node;
    const names = (spec.trust?.allowListRefs ?? []).map(({ name }) => name);
    this.#deps.watch.want(metadata, ...names);
    const named = names.map((name) => this.#listAt({ namespace: metadata.namespace, name }));
    const lists = await this.#lists.read(node, named, signal);
    return {
      nodeIDs: await this.#lists.join(node, lists, signal),
      problem: lists.find(({ problem }) => problem !== undefined)?.problem,
    };
  }

  /** Drops the state of a deleted node. */
  forget(node: ObjectKey): void {
    this.#lists.forget(node);
    this.#deps.watch.forget(node);
  }

  #listAt(key: ObjectKey): NamedList {
    const { read, watch } = this.#deps;
    return { id: keyText(key), key, watch, read: async (signal) => listOf(key.name, await read(key, signal)) };
  }
}

/** A node may name any Secret of its namespace, so no message quotes the content. */
function listOf(name: string, secret: SecretObject | undefined): ReadList {
  const kept = "until then its last valid content applies";
  if (secret === undefined) {
    const message = `allow list Secret ${name} is not there; create it, ${kept}`;
    return { version: "", problem: { reason: "SecretNotFound", message } };
  }
  const version = secret.metadata.resourceVersion;
  const invalid = (problem: string): ReadList => {
    const message = `allow list Secret ${name}: ${problem}; correct it, ${kept}`;
    return { version, problem: { reason: "SecretInvalid", message } };
  };
  const encoded = secret.data?.[ALLOW_LIST_KEY];
  if (encoded === undefined)
    return invalid(`it has no key ${ALLOW_LIST_KEY} (kubectl needs --from-file=${ALLOW_LIST_KEY}=FILE)`);
  const list = parseAllowList(decodeLeniently(Buffer.from(encoded, "base64")));
  if (list.state === "read") return { version, items: list.nodeIDs };
  if (list.nodeIDs.length === 0) return invalid(list.problem);
  // Otherwise a mistake in one line would keep an id trusted that was removed from another.
  const message = `allow list Secret ${name}: ${list.problem}; correct it, until then only its other lines apply`;
  return { version, items: list.nodeIDs, problem: { reason: "SecretInvalid", message } };
}

/** Key inside the Secret. */
export const ALLOW_LIST_KEY = "node-ids";

export type AllowList =
  | { readonly state: "read"; readonly nodeIDs: readonly string[] }
  /** The message names the first invalid line. */
  | { readonly state: "invalid"; readonly problem: string; readonly nodeIDs: readonly string[] };

/** One node id per line; `#` starts a comment. */
export function parseAllowList(text: string): AllowList {
  const nodeIDs = new Set<string>();
  let problem: string | undefined;
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    const typed = line.replace(/#.*$/, "").trim();
    if (typed === "") continue;
    const nodeID = parseHash(typed);
    if (nodeID === undefined)
      problem ??= `line ${index + 1} is not a node id (64 hexadecimal digits, one id on each line)`;
    else nodeIDs.add(nodeID);
  }
  const sorted = [...nodeIDs].sort();
  return problem === undefined ? { state: "read", nodeIDs: sorted } : { state: "invalid", problem, nodeIDs: sorted };
}
