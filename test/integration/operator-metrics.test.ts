/**
 * The operator's secure metrics port against a real API server, with only the permissions that the chart grants.
 *
 * @module-tag system
 */
import { request } from "node:https";
import { afterAll, beforeAll, expect, it } from "vitest";
import { renderIn } from "../testkit/api-server/chart.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const NAMESPACE = freshName("measured");
/** The user name of the bindings' ServiceAccount; the certificate stands for its token. */
const ACCOUNT = `system:serviceaccount:${NAMESPACE}:archive-operator`;
const RBAC = "rbac.authorization.k8s.io";
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
/** The first one leads; the second has no lease, so it may write nothing. */
let operators: readonly RunningOperator[];

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE }));
  const { admin, server, signal } = world;
  for (const manifest of await renderIn(NAMESPACE, ["rbac.scope=Namespaced", "metrics.secure.enabled=true"]))
    if (/Role(Binding)?$/.test(manifest.kind)) await put(admin, manifest, signal);
  for (const name of ["reader", "stranger"]) {
    const metadata = { namespace: NAMESPACE, name };
    await put(admin, { apiVersion: "v1", kind: "ServiceAccount", metadata }, signal);
  }
  const binding = {
    apiVersion: `${RBAC}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: `prometheus-${NAMESPACE}` },
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: `${NAMESPACE}-archive-operator-metrics-reader` },
    subjects: [{ kind: "ServiceAccount", namespace: NAMESPACE, name: "reader" }],
  };
  await put(admin, binding, signal);
  const settings = { namespace: NAMESPACE, metricsSecurePort: 0, leaderElection: true };
  const config = { ...settings, kubeconfigPath: await server.userKubeconfig(ACCOUNT, []) };
  operators = [
    await world.startOperator({ config: { ...config, podName: "leader" } }),
    await world.startOperator({ config: { ...config, podName: "follower" } }),
  ];
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

async function tokenOf(name: string): Promise<string> {
  const path = `/api/v1/namespaces/${NAMESPACE}/serviceaccounts/${name}/token`;
  const body = { apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest", spec: { expirationSeconds: 600 } };
  const answer = (await world.admin.request({ method: "POST", path, body }, world.signal)) as {
    status: { token: string };
  };
  return answer.status.token;
}

function scrape(
  operator: RunningOperator,
  token?: string,
): Promise<{ readonly status: number; readonly body: string }> {
  return new Promise((resolve, reject) => {
    const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
    const options = { host: "127.0.0.1", port: operator.securePort(), path: "/metrics", headers, agent: false };
    const sent = request({ ...options, rejectUnauthorized: false }, (response) => {
      let body = "";
      response.on("data", (part: Buffer) => {
        body += part.toString();
      });
      response.on("end", () => resolve({ status: response.statusCode ?? 0, body }));
    });
    sent.on("error", reject);
    sent.end();
  });
}

it("gives metrics to an account that may read them, and to no other, on leader and follower", async () => {
  const reader = await tokenOf("reader");
  const unauthorized = await tokenOf("stranger");
  for (const operator of operators) {
    await waitUntil("the operator to listen", () => operator.securePort() !== undefined, { deadlineMs: 30_000 });
    // Permissions take a moment to reach the authorizer, and a result is cached for a minute.
    const allowed = await waitUntil(
      "the reader to be let in",
      async () => {
        const answer = await scrape(operator, reader);
        return answer.status === 200 && answer;
      },
      { deadlineMs: 90_000, everyMs: 500 },
    );
    expect(allowed.body).toContain("leader_election_master_status");
    expect((await scrape(operator, unauthorized)).status).toBe(403);
    expect((await scrape(operator, `${reader}x`)).status).toBe(401);
    expect((await scrape(operator)).status).toBe(401);
  }
});

it("has nothing but probes on the plain port", async () => {
  const [operator] = operators;
  const status = async (path: string) => (await fetch(`http://127.0.0.1:${operator?.healthPort()}${path}`)).status;
  expect(await status("/metrics")).toBe(404);
  expect(await status("/healthz")).toBe(200);
});
