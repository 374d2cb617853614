/** Lists several kinds with as few calls as possible, and says which of them could not be read. */
import { GROUP, KINDS } from "@archivestream/crds";
import { type Cluster, type KubeObject, outOfReachReason } from "./cluster.ts";

export const OWN_RESOURCES: readonly string[] = Object.values(KINDS).map(({ plural }) => `${plural}.${GROUP}`);

export interface Unread {
  readonly resource: string;
  /** A kind that is not installed has no objects. */
  readonly reason: "Forbidden" | "NotInstalled" | "Failed";
  readonly message: string;
}

export interface Listing {
  readonly objects: readonly KubeObject[];
  readonly unread: readonly Unread[];
}

type Lister = Pick<Cluster, "list">;

/** A team may see only some kinds, and an earlier operator lacks some. */
export async function listAll(
  cluster: Lister,
  resources: readonly string[],
  ...options: readonly string[]
): Promise<Listing> {
  try {
    return { objects: await cluster.list(resources.join(), ...options), unread: [] };
  } catch (error) {
    const { message } = error as Error;
    const reason = outOfReachReason(error) ?? "Failed";
    if (resources.length === 1 || reason === "Failed")
      return { objects: [], unread: resources.map((resource) => ({ resource, reason, message })) };
    const lists = await Promise.all(resources.map((resource) => listAll(cluster, [resource], ...options)));
    return { objects: lists.flatMap(({ objects }) => objects), unread: lists.flatMap(({ unread }) => unread) };
  }
}

/** The name of the operator's pods in their label, and of its Lease if it has no class. */
export const OPERATOR = "archive-operator";

/** The Leases of all operators. */
export async function operatorLeases(cluster: Lister): Promise<Listing> {
  // That namespace has a Lease for each machine.
  const options = ["--all-namespaces", "--field-selector=metadata.namespace!=kube-node-lease"];
  const { objects, unread } = await listAll(cluster, ["leases.coordination.k8s.io"], ...options);
  return { objects: objects.filter(({ metadata }) => `${metadata.name}-`.startsWith(`${OPERATOR}-`)), unread };
}

/** The ArchiveNode of its namespace that an object belongs to. Undefined if it can concern several. */
export function archiveOf({ kind, metadata, spec = {}, status = {} }: KubeObject): string | undefined {
  const nameIn = (reference: unknown) => (reference as { readonly name?: string } | undefined)?.name;
  if (kind === "ArchiveNode") return metadata.name;
  if (kind !== "FederationPeer" && kind !== "SyncPolicy") return nameIn(spec["nodeRef"] ?? status["owner"]);
  const { nodeName } = (spec["membership"] ?? spec) as { readonly nodeName?: string };
  return nodeName ?? nameIn(spec["invitedBy"]);
}
