/**
 * Finds the claims that do not exist. A pod that references such a claim never starts, yet would
 * replace a running one, so these sources are omitted until their claims exist. A folder for files or backups stays
 * configured without its claim: it has no marker then, so the node never takes it for empty.
 */
import type { ArchiveNode } from "@archivestream/crds";
import type { KubeObject, ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { folderClaims } from "../destinations.ts";
import type { EffectiveNode } from "../effective.ts";

/** Polling interval for missing claims. Users' claims are not watched. */
export const CLAIM_RECHECK_MS = 15_000;

export type ReadClaim = (key: ObjectKey, signal: AbortSignal) => Promise<KubeObject | undefined>;

/** @returns names of claims; that of a source also while it is being deleted, because no new pod can use it */
export async function missingClaims(
  { metadata: { namespace }, spec }: ArchiveNode,
  read: ReadClaim,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const ofSources = (spec.ingest ?? []).flatMap(({ volume }) => volume?.claimName ?? []);
  const ofObjects = (spec.allowInCollections?.volumes ?? []).map(({ claimName }) => claimName);
  const ofFolders = folderClaims(spec).map(({ claimName }) => claimName);
  const named = new Set([...ofFolders, ...ofSources, ...ofObjects, ...(spec.allowInBrowser?.claimNames ?? [])]);
  const isThere = async (name: string) => {
    const claim = await read({ namespace, name }, signal);
    // Unmounting would complete the deletion of what may be the only copy.
    return claim !== undefined && (claim.metadata.deletionTimestamp === undefined || ofFolders.includes(name));
  };
  const found = await Promise.all([...named].map(async (name) => ((await isThere(name)) ? [] : [name])));
  return found.flat();
}

/** The node as if its spec did not name the sources on these claims. */
export function withoutSourcesOn(missing: readonly string[], node: EffectiveNode): EffectiveNode {
  if (missing.length === 0) return node;
  const ingest = node.spec.ingest?.filter(({ volume }) => !missing.includes(volume?.claimName ?? ""));
  const allowed = node.spec.allowInBrowser;
  const claimNames = allowed?.claimNames?.filter((name) => !missing.includes(name));
  const allowInBrowser = claimNames && { ...allowed, claimNames };
  const ofObjects = node.spec.allowInCollections;
  const volumes = ofObjects?.volumes?.filter(({ claimName }) => !missing.includes(claimName));
  const allowInCollections = ofObjects && volumes && { ...ofObjects, volumes };
  const remaining = {
    ...(ingest && { ingest }),
    ...(allowInBrowser && { allowInBrowser }),
    ...(allowInCollections && { allowInCollections }),
  };
  return { ...node, missingClaims: missing, spec: { ...node.spec, ...remaining } };
}
