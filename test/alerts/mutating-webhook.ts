/** An admission webhook that changes every update of one Secret. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import type { OperatorEnv } from "../testkit/operator/operator-env.ts";
import { testAuthority } from "../testkit/servers/certificate-authority.ts";

const API_VERSION = "admissionregistration.k8s.io/v1";
const PATH = `/apis/${API_VERSION}/mutatingwebhookconfigurations`;

/** @param mutation - returns a JSON patch */
export async function mutatingWebhook(
  { admin, signal }: OperatorEnv,
  { namespace, secret }: { readonly namespace: string; readonly secret: string },
  mutation: () => readonly object[],
): Promise<AsyncDisposable> {
  const review = async (message: IncomingMessage) => {
    const { request } = (await json(message)) as { readonly request: { readonly uid: string } };
    const patch = btoa(JSON.stringify(mutation()));
    const response = { uid: request.uid, allowed: true, patchType: "JSONPatch", patch };
    return JSON.stringify({ apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", response });
  };
  const authority = await testAuthority();
  const pair = await authority.issue({ commonName: "localhost", usage: "serverAuth" });
  const server = createServer(pair, (request, response) => {
    response.setHeader("content-type", "application/json");
    review(request).then(
      (body) => response.end(body),
      () => response.destroy(),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `https://localhost:${(server.address() as AddressInfo).port}/`;
  const webhook = {
    name: "mutating.example.org",
    failurePolicy: "Ignore",
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
    clientConfig: { url, caBundle: btoa(authority.ca) },
    rules: [{ apiGroups: [""], apiVersions: ["v1"], resources: ["secrets"], operations: ["UPDATE"] }],
    matchConditions: [
      { name: "one", expression: `request.namespace == "${namespace}" && request.name == "${secret}"` },
    ],
  };
  const body = {
    apiVersion: API_VERSION,
    kind: "MutatingWebhookConfiguration",
    metadata: { name: namespace },
    webhooks: [webhook],
  };
  await admin.request({ method: "POST", path: PATH, body }, signal);
  return {
    [Symbol.asyncDispose]: async () => {
      server.close();
      server.closeAllConnections();
      await admin.request({ method: "DELETE", path: `${PATH}/${namespace}` }, signal);
    },
  };
}
