/**
 * Helpers for the end-to-end peering tests: another team's archive in its own namespace,
 * continuous searches, and an archive with a certificate.
 */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { provideNamespace } from "../../../demo/kubernetes/release.mjs";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { ensureLocalIdentity } from "../../../node/src/federation/identity/local-identity.ts";
import { writeDurably } from "../../../node/src/platform/files/durable-file.ts";
import { type ArchiveNodeProcess, localFiles, startArchiveNode } from "../nodes/archive-node-process.ts";
import type { TestAuthority } from "../servers/certificate-authority.ts";
import { type E2eCluster, kubectl } from "./e2e-cluster.ts";

const API = "archivestream.io/v1alpha1";
const FEDERATION_PORT = 8443;
/** Long enough that a busy machine does not cause a timeout. */
const PATIENT_MS = 10_000;
const PAUSE_MS = 50;
const YEARS_DAYS = 900;

export function applyObjects(cluster: E2eCluster, ...items: readonly object[]): Promise<string> {
  return kubectl(cluster, ["apply", "-f", "-"], JSON.stringify({ apiVersion: "v1", kind: "List", items }));
}

export const federationPeer = (namespace: string, name: string, spec: object) => ({
  apiVersion: API,
  kind: "FederationPeer",
  metadata: { namespace, name },
  spec,
});

/** An archive that discovers peers. It is empty, so no peer queries it. */
export async function applyBranch(cluster: E2eCluster, namespace: string, name: string): Promise<void> {
  await provideNamespace(cluster, namespace);
  const spec = { capabilities: ["store"], storage: { size: "1Gi" }, discovery: { mode: "Propose" } };
  await applyObjects(cluster, { apiVersion: API, kind: "ArchiveNode", metadata: { namespace, name }, spec });
}

interface Place {
  readonly namespace: string;
  readonly name: string;
}

/** A peer entry for an archive of another team in the same cluster. */
export async function peerAt(cluster: E2eCluster, { namespace, name }: Place) {
  const path = "jsonpath={.status.nodeID}";
  const nodeID = await kubectl(cluster, ["-n", namespace, "get", "archivenode", name, "-o", path]);
  return { nodeID, endpoints: [{ name: "main", url: `https://${name}.${namespace}.svc:${FEDERATION_PORT}` }] };
}

export interface RepeatedSearches extends AsyncDisposable {
  /** Node ids of peers that have responded. */
  readonly answered: ReadonlySet<string>;
  /** Searches in which a peer did not take part, with the reason. */
  readonly failures: readonly string[];
}

/** Searches an archive continuously. @param url - of its web port */
export function searchRepeatedly(url: string, token: string): RepeatedSearches {
  const stopping = new AbortController();
  const answered = new Set<string>();
  const failures: string[] = [];
  const ask = async (at: number) => {
    // Each sample collection mentions the river. The other word makes each query unique.
    const question = `${url}/api/v1/search?q=river%20-question${at}&timeout_ms=${PATIENT_MS}`;
    const answer = await fetch(question, { headers: { authorization: `Bearer ${token}` } });
    if (answer.status !== 200) throw new Error(`status ${answer.status}`);
    for (const { node_id, status, reason } of ((await answer.json()) as FederatedResponse).peers) {
      if (status === "ok" || status === "covered") answered.add(node_id);
      else failures.push(`question ${at} to ${url}: ${node_id} ${status}: ${reason}`);
    }
  };
  const asking = (async () => {
    for (let at = 0; !stopping.signal.aborted; at += 1) {
      await ask(at).catch((error: unknown) => failures.push(`question ${at} to ${url}: ${String(error)}`));
      await delay(PAUSE_MS);
    }
  })();
  return {
    answered,
    failures,
    [Symbol.asyncDispose]: async () => {
      stopping.abort();
      await asking;
    },
  };
}

/** An archive outside the cluster with a CA-issued certificate. @param seed - its seed address */
export async function startCertified(
  dataDir: string,
  authority: TestAuthority,
  seed: string,
): Promise<ArchiveNodeProcess> {
  const { keys, token: accessTokenFile } = localFiles(dataDir);
  await ensureLocalIdentity({ keys, accessTokenFile }, new Date());
  const { key, cert } = await authority.issue({ commonName: "partner", usage: "serverAuth", days: YEARS_DAYS });
  await writeDurably(join(keys, "tls.key"), key);
  await writeDurably(join(keys, "tls.crt"), cert);
  return startArchiveNode({ dataDir, args: ["--trust", "Public", "--seed", seed] });
}
