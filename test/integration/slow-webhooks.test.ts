/**
 * An admission webhook may take as long as Kubernetes lets it by default: what the leader writes waits for it.
 *
 * @module-tag system
 */
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import type { KubeObject, ResourceType } from "@archivestream/kube-runtime/client/objects.ts";
import { LEASE_TIMINGS } from "@archivestream/kube-runtime/runtime/leader-election.ts";
import { expect, test } from "vitest";
import { electedWriter } from "../testkit/api-server/elected-writer.ts";
import { sharedApiServer } from "../testkit/api-server/shared-api-server.ts";
import { testAuthority } from "../testkit/servers/certificate-authority.ts";

/** Longer than the time between the end of a leader's writes and the next leader. */
const ANSWER_MS = 7_000;
const WEBHOOK: ResourceType = {
  group: "admissionregistration.k8s.io",
  version: "v1",
  kind: "ValidatingWebhookConfiguration",
  plural: "validatingwebhookconfigurations",
  namespaced: false,
};

async function allow(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const asked = (await json(request)) as { readonly request: { readonly uid: string } };
  await delay(ANSWER_MS);
  const review = { apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview" };
  response.setHeader("content-type", "application/json");
  response.end(JSON.stringify({ ...review, response: { uid: asked.request.uid, allowed: true } }));
}

/** Allows everything, after a while. */
async function slowWebhook(): Promise<AsyncDisposable & { readonly url: string; readonly caBundle: string }> {
  const authority = await testAuthority();
  const { key, cert } = await authority.issue({ commonName: "localhost", usage: "serverAuth" });
  const server = createServer({ key, cert }, (request, response) => void allow(request, response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `https://localhost:${(server.address() as AddressInfo).port}/`,
    caBundle: Buffer.from(authority.ca).toString("base64"),
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

test("a write waits for a webhook that takes seven seconds", async () => {
  const server = await sharedApiServer();
  await using world = await electedWriter(server, LEASE_TIMINGS);
  await using slow = await slowWebhook();
  const webhook = {
    name: "slow.example.org",
    failurePolicy: "Fail",
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
    clientConfig: { url: slow.url, caBundle: slow.caBundle },
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": world.namespace } },
    rules: [{ apiGroups: [""], apiVersions: ["v1"], resources: ["configmaps"], operations: ["CREATE"] }],
  };
  const metadata = { name: `slow-${world.namespace}` };
  const configuration = { apiVersion: "admissionregistration.k8s.io/v1", kind: WEBHOOK.kind, metadata };
  const made = await world.past.create(WEBHOOK, { ...configuration, webhooks: [webhook] } as KubeObject, world.signal);
  try {
    await world.elector.acquire(world.signal);
    const startedMs = performance.now();
    // The API server may take a moment to know the webhook.
    for (let count = 0; performance.now() - startedMs < ANSWER_MS; count++)
      await expect(world.write(`written-${count}`)).resolves.toMatchObject({ kind: "ConfigMap" });
  } finally {
    const key = { namespace: "", name: metadata.name };
    await world.past.delete({ resource: WEBHOOK, key }, { uid: made.metadata.uid ?? "" }, world.signal);
  }
});
