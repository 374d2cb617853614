import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { missingClaims, withoutSourcesOn } from "./source-claims.ts";

const ingest = ["there", "absent", "leaving"].map((claimName) => ({ name: claimName, volume: { claimName } }));
const node = archiveNode({ spec: { ingest: [...ingest, { name: "web", http: { urls: ["https://a.example/"] } }] } });

async function read({ name }: { readonly name: string }): Promise<KubeObject | undefined> {
  const metadata = { name, namespace: "archives" };
  if (name === "absent") return undefined;
  const leaving = name === "leaving" ? { deletionTimestamp: "2026-12-01T00:00:00Z" } : {};
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { ...metadata, ...leaving } };
}

test("a claim that no new pod could use is missing, and the node does without its source alone", async () => {
  const missing = await missingClaims(node, read, AbortSignal.timeout(1_000));
  expect(missing).toEqual(["absent", "leaving"]);
  const { spec } = withoutSourcesOn(missing, effectiveNode(node, SETTINGS));
  expect(spec.ingest?.map(({ name }) => name)).toEqual(["there", "web"]);
});
