/** Writes the entries of an import into the manifest of an ArchiveNode. Pure. */
import { relative } from "node:path";
import { stringify } from "yaml";
import { membersOf } from "../../../contract/settings/accept-entries.ts";
import type { Members } from "../../../contract/settings/entry-kind.ts";
import { StartError } from "../../../platform/config/errors.ts";
import { isInside } from "../sources/folder-source.ts";
import { ConfigDocument, documentToUpdate, YAML_STYLE } from "./entries.ts";

/** A PersistentVolumeClaim, and the folder in which the importing process sees it. */
export interface Claim {
  readonly name: string;
  readonly folder: string;
}

/** Kubernetes reads YAML 1.1, in which a collection named `no` needs quotation marks. */
const VERSION = { version: "1.1" } as const;
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

/**
 * The result is the whole object. `kubectl apply` of a part would delete the fields that an earlier `kubectl apply` has
 * set, even with `--server-side` and another field manager.
 */
export class ArchiveNodeDocument {
  /** Its collections and sources. */
  readonly entries: ConfigDocument;
  readonly #object: Members;

  /** @param text - a manifest, or the output of `kubectl get` @throws {StartError} `BAD_CONFIG` */
  constructor(file: string, text: string) {
    this.#object = membersOf(documentToUpdate(file, text, VERSION).toJS());
    if (this.#object["kind"] !== "ArchiveNode") {
      throw new StartError("BAD_CONFIG", { file, reason: "expected one ArchiveNode, in YAML or JSON" });
    }
    const { collections = [], ingest: sources = [] } = membersOf(this.#object["spec"]);
    this.entries = new ConfigDocument(file, JSON.stringify({ collections, sources }));
  }

  /** Without the status and other fields that the cluster maintains. @throws {StartError} `BAD_USAGE` */
  manifest(claims: readonly Claim[]): string {
    const { apiVersion, kind, metadata, spec } = this.#object;
    const collections = this.entries.list("collections").map(withCustodianObjects);
    const ingest = this.entries.list("sources").map((source) => ingestEntry(source, claims));
    const manifest = {
      apiVersion,
      kind,
      metadata: declared(metadata),
      spec: { ...membersOf(spec), collections, ingest },
    };
    return stringify(manifest, { ...YAML_STYLE, ...VERSION });
  }
}

function declared(metadata: unknown): Members {
  const { name, namespace, labels, annotations } = membersOf(metadata);
  const kept = Object.entries(membersOf(annotations)).filter(([key]) => key !== LAST_APPLIED);
  return { name, namespace, labels, ...(kept.length > 0 && { annotations: Object.fromEntries(kept) }) };
}

/** An import adds custodians as node ids. */
function withCustodianObjects(collection: Members): Members {
  const { custodians } = collection;
  if (!Array.isArray(custodians)) return collection;
  const objects = custodians.map((one: unknown) => (typeof one === "string" ? { nodeID: one } : one));
  return { ...collection, custodians: [...new Map(objects.map((one) => [JSON.stringify(one), one])).values()] };
}

/** Only the sources of this import have `from`. */
function ingestEntry({ from, ...source }: Members, claims: readonly Claim[]): Members {
  if (from === undefined) return source;
  const { folder, urls } = membersOf(from);
  if (typeof folder !== "string") return { ...source, http: { ...membersOf(source["http"]), urls } };
  return { ...source, volume: volumeOf(folder, claims) };
}

function volumeOf(folder: string, claims: readonly Claim[]): Members {
  const claim = claims
    .toSorted((one, other) => other.folder.length - one.folder.length)
    .find((one) => isInside(one.folder, folder));
  if (claim === undefined) {
    throw new StartError("BAD_USAGE", { reason: `${folder} is in no claim; name its claim with --claim NAME=FOLDER` });
  }
  const path = relative(claim.folder, folder);
  return { claimName: claim.name, ...(path !== "" && { path }) };
}
