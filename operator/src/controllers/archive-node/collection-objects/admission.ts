/** Decides which ArchiveCollections apply to an archive at all, and which are too large for it. Pure. */
import type { CollectionRefusal } from "../../../model/collection-delivery.ts";
import { collectionNameOf, matchesName } from "../../../model/collections.ts";
import type { EffectiveNode } from "../effective.ts";
import type { DeclaredObject } from "./declared.ts";

const MAX_COLLECTIONS = 256;
/** For all objects of one archive. Its configuration file and its settings have to fit into a ConfigMap and a Secret. */
const MAX_SPEC_BYTES = 512 * 1024;

export interface Admitted {
  /** Without the lists that do not fit. */
  readonly object: DeclaredObject;
  readonly name: string;
  readonly isTooLarge: boolean;
}

export interface AdmissionInput {
  /** The oldest first. */
  readonly objects: readonly DeclaredObject[];
  /** Those that applied before. */
  readonly before: readonly DeclaredObject[];
  /** The mirrors that the archive has. */
  readonly mirrors: ReadonlySet<string>;
  /** The mirrors that SyncPolicies ask for. They do not displace a collection. */
  readonly wantedMirrors: ReadonlySet<string>;
}

export function admit(node: EffectiveNode, { objects, before, mirrors, wantedMirrors }: AdmissionInput) {
  const applied = new Set(before.map(collectionNameOf));
  const names = new Set(node.collections.map(({ name }) => name));
  const refusalOf = (name: string): CollectionRefusal | undefined => {
    if (!matchesName(node.spec.allowInCollections?.names, name)) {
      const message = `spec.allowInCollections.names of ArchiveNode ${node.name} does not list ${name}`;
      return { reason: "NameNotAllowed", message };
    }
    if (mirrors.has(name) || (wantedMirrors.has(name) && !applied.has(name)))
      return { reason: "NameTaken", message: `${name} is a mirror at ArchiveNode ${node.name}; choose another name` };
    if (names.has(name) || names.size < MAX_COLLECTIONS) return undefined;
    return { reason: "NoRoom", message: `ArchiveNode ${node.name} has ${MAX_COLLECTIONS} collections; remove one` };
  };
  const refused = new Map<DeclaredObject, CollectionRefusal>();
  const isNew = (object: DeclaredObject) => Number(!applied.has(collectionNameOf(object)));
  for (const object of objects.toSorted((a, b) => isNew(a) - isNew(b))) {
    const refusal = refusalOf(collectionNameOf(object));
    if (refusal === undefined) names.add(collectionNameOf(object));
    else refused.set(object, refusal);
  }
  return { refused, admitted: withinRoom(objects.filter((object) => !refused.has(object))) };
}

export const TOO_LARGE: CollectionRefusal = {
  reason: "NoRoom",
  message: `the ArchiveCollections of this archive have more than ${MAX_SPEC_BYTES / 1024} KiB together, and this is among the largest; it shows nothing until its rules, sites or sources are shorter`,
};

/** The largest give way, so that one team cannot hold back the restrictions of the others. */
function withinRoom(objects: readonly DeclaredObject[]): readonly Admitted[] {
  const sizes = objects.map((object) => ({ object, bytes: Buffer.byteLength(JSON.stringify(object.spec)) }));
  const tooLarge = new Set<DeclaredObject>();
  let total = 0;
  for (const { object, bytes } of sizes.sort((a, b) => a.bytes - b.bytes)) {
    total += bytes;
    if (total > MAX_SPEC_BYTES) tooLarge.add(object);
  }
  return objects.map((object) => {
    const isTooLarge = tooLarge.has(object);
    return { object: isTooLarge ? closed(object) : object, name: collectionNameOf(object), isTooLarge };
  });
}

/** An empty list of networks tells the node that nobody has decided on `Private`, so it keeps inherited restrictions. */
function closed({ metadata, spec }: DeclaredObject): DeclaredObject {
  const { exclude: _a, sites: _b, sources: _c, description: _d, aliases: _e, siteRecords: _f, ...others } = spec;
  return { metadata, spec: { ...others, access: "Private", networks: [], visibilityRules: ["exclude *"] } };
}
