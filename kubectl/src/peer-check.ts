/** Runs `archive-node peer check` in the archives that should be connected to a FederationPeer. */
import type { Cluster, KubeObject } from "./cluster.ts";

interface LabelSelector {
  readonly matchLabels?: Readonly<Record<string, string>>;
  readonly matchExpressions?: readonly {
    readonly key: string;
    readonly operator: string;
    readonly values?: string[];
  }[];
}

interface PeerSpec {
  readonly protocol?: string;
  readonly nodeID?: string;
  readonly nodeRef?: { readonly name: string; readonly namespace?: string };
  readonly endpoints?: readonly { readonly url: string }[];
  readonly nodeSelector?: LabelSelector;
  readonly nodeName?: string;
  readonly invitedBy?: { readonly name: string };
  readonly suspend?: boolean;
}

export interface ArchiveCheck {
  readonly archive: string;
  readonly report: string;
}

type Commands = Pick<Cluster, "list">;
/** Returns what the command prints. */
type Run = (archive: KubeObject, ...args: readonly string[]) => Promise<string>;

/** Each check takes up to half a minute, and they run at the same time. */
const MAX_ARCHIVES = 8;

/** Empty for a peer that archives do not contact. */
export async function peerChecks(cluster: Commands, run: Run, peer: KubeObject): Promise<readonly ArchiveCheck[]> {
  const spec: PeerSpec = peer.spec ?? {};
  if (spec.suspend === true || peer.status?.["admission"] === "Blocked") return [];
  const subject = await subjectOf(cluster, peer);
  if (subject === undefined) return [];
  const only = spec.nodeName ?? spec.invitedBy?.name;
  const archives = (await cluster.list("archivenodes", `--selector=${selectorText(spec.nodeSelector ?? {})}`)).filter(
    ({ metadata, status }) => status?.["nodeID"] !== subject && (only === undefined || only === metadata.name),
  );
  return Promise.all(
    archives.slice(0, MAX_ARCHIVES).map(async (archive) => {
      const report = await run(archive, "peer", "check", subject).catch(
        ({ message }: Error) => `the connection cannot be tested: ${message.split("\n")[0]}`,
      );
      return { archive: archive.metadata.name, report: report.trimEnd() };
    }),
  );
}

/** The peer's node id, else its address. A Memento or CDX archive is known by the name of its object. */
async function subjectOf(cluster: Commands, peer: KubeObject): Promise<string | undefined> {
  const { protocol = "asfp", nodeID, nodeRef, endpoints = [] }: PeerSpec = peer.spec ?? {};
  if (protocol !== "asfp") return peer.metadata.name;
  if (nodeRef === undefined) {
    const invitation = peer.status?.["invitation"] as { readonly nodeID: string } | undefined;
    return nodeID ?? invitation?.nodeID ?? endpoints[0]?.url;
  }
  const namespace = nodeRef.namespace === undefined ? [] : [`--namespace=${nodeRef.namespace}`];
  // The user may not be allowed to read another namespace.
  const [archive] = await cluster
    .list("archivenodes", `--field-selector=metadata.name=${nodeRef.name}`, ...namespace)
    .catch(() => []);
  return archive?.status?.["nodeID"] as string | undefined;
}

function selectorText({ matchLabels = {}, matchExpressions = [] }: LabelSelector): string {
  const expressions = matchExpressions.map(({ key, operator, values = [] }) => {
    if (operator === "Exists") return key;
    return operator === "DoesNotExist" ? `!${key}` : `${key} ${operator.toLowerCase()} (${values.join(",")})`;
  });
  return [...Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`), ...expressions].join(",");
}
