/**
 * The chart's admission policies on a real API server: who may write what, and that volumes never shrink.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, it } from "vitest";
import type { ApiServer } from "../testkit/api-server/api-server-handle.ts";
import { type ApiResponse, type ApiUser, apiUser } from "../testkit/api-server/api-user.ts";
import { renderIn } from "../testkit/api-server/chart.ts";
import { policyPath, renderPolicies } from "../testkit/api-server/chart-policies.ts";
import { applyKinds, makeNamespace, pathOf } from "../testkit/api-server/kinds-in-cluster.ts";
import { sharedApiServer } from "../testkit/api-server/shared-api-server.ts";
import { waitUntil } from "../testkit/wait-until.ts";

/** The API server reads policies from a cache, which may take this long on a busy machine. */
const DEADLINE = { deadlineMs: 60_000 };
const RUN = crypto.randomUUID().slice(0, 8);
const RELEASE = `release-${RUN}`;
const WATCHED = `watched-${RUN}`;
const ELSEWHERE = `elsewhere-${RUN}`;
const OPERATOR = `system:serviceaccount:${RELEASE}:archive-operator`;
const SECOND_OPERATOR = `system:serviceaccount:${RELEASE}:second`;
const renderedPolicies = (...values: readonly string[]) => renderPolicies(RELEASE, values);
const cleanUp = new AsyncDisposableStack();
/** A cluster administrator: has every RBAC permission, but the policies treat it as any other user. */
let person: ApiUser;
let operator: ApiUser;
let second: ApiUser;

async function must(answer: Promise<ApiResponse>): Promise<ApiResponse> {
  const { status, body } = await answer;
  if (status >= 300) throw new Error(`${status}: ${body.message ?? ""}`);
  return answer;
}

/** Applies as `kubectl apply --server-side` does; the object is deleted at the end. */
async function applied(path: string, body: object): Promise<void> {
  const contentType = "application/apply-patch+yaml";
  await must(person.ask({ method: "PATCH", path: `${path}?fieldManager=test&force=true`, contentType, body }));
  cleanUp.defer(async () => {
    await person.ask({ method: "DELETE", path });
  });
}

/** Grants everything in our API group, so that a denial comes from the policies and never from RBAC. */
async function grantOurKinds(names: readonly string[]): Promise<void> {
  const rbac = { apiVersion: "rbac.authorization.k8s.io/v1", metadata: { name: RELEASE } };
  const rules = [{ apiGroups: ["archivestream.io"], resources: ["*"], verbs: ["*"] }];
  const subjects = names.map((name) => ({ kind: "User", name, apiGroup: "rbac.authorization.k8s.io" }));
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: RELEASE };
  const path = "/apis/rbac.authorization.k8s.io/v1";
  await applied(`${path}/clusterroles/${RELEASE}`, { ...rbac, kind: "ClusterRole", rules });
  await applied(`${path}/clusterrolebindings/${RELEASE}`, { ...rbac, kind: "ClusterRoleBinding", roleRef, subjects });
}

async function userOf(server: ApiServer, name: string): Promise<ApiUser> {
  const user = cleanUp.use(await apiUser(await server.userKubeconfig(name, [])));
  await waitUntil(
    `RBAC to know ${name}`,
    async () => (await user.ask({ method: "GET", path: pathOf("ArchiveNode", WATCHED) })).status === 200,
    DEADLINE,
  );
  return user;
}

beforeAll(async () => {
  const server = await sharedApiServer();
  person = cleanUp.use(await apiUser(server.kubeconfigPath));
  await applyKinds(person);
  await makeNamespace(person, WATCHED);
  await makeNamespace(person, ELSEWHERE);
  await grantOurKinds([OPERATOR, SECOND_OPERATOR]);
  [operator, second] = [await userOf(server, OPERATOR), await userOf(server, SECOND_OPERATOR)];
  const policies = await renderedPolicies(
    "rbac.scope=Namespaced",
    `watchNamespaces={${WATCHED}}`,
    `admissionPolicies.otherOperators={${SECOND_OPERATOR}}`,
  );
  for (const policy of policies) await applied(policyPath(policy), policy);
  await createNode("probe", { size: "2Gi" });
  await waitUntil("all policies to be enforced", allRefuse, DEADLINE);
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

/** One attempt against each policy; nothing is stored. */
async function allRefuse(): Promise<boolean> {
  const dryRun = "?dryRun=All";
  const answers = await Promise.all([
    person.ask({
      method: "PATCH",
      path: `${pathOf("ArchiveNode", WATCHED, "probe")}${dryRun}`,
      body: { spec: { storage: { size: "1Gi" } } },
    }),
    person.ask({ method: "POST", path: `${pathOf("FederationPeer", WATCHED)}${dryRun}`, body: discovered("probe") }),
    person.ask({ method: "POST", path: `${pathOf("FederationPeer", WATCHED)}${dryRun}`, body: member("probe") }),
    operator.ask({ method: "POST", path: `${pathOf("FederationPeer", WATCHED)}${dryRun}`, body: authored("probe") }),
  ]);
  return answers.every(({ status }) => status === 403 || status === 422);
}

const object = (kind: string, name: string, spec: object, labels = {}) => ({
  apiVersion: "archivestream.io/v1alpha1",
  kind,
  metadata: { name, labels },
  spec,
});
const ID = "ab".repeat(32);
const authored = (name: string) => object("FederationPeer", name, { nodeID: ID });
const discovered = (name: string) =>
  object(
    "FederationPeer",
    name,
    { nodeID: ID, origin: "Discovered", endpoints: [{ name: "a", url: "https://a.example" }], weight: 1 },
    { "archivestream.io/origin": "discovered" },
  );
const member = (name: string) =>
  object("FederationPeer", name, {
    nodeID: ID,
    origin: "Group",
    membership: { nodeName: "a", groups: ["g"], approved: false },
  });
const patch = (user: ApiUser, path: string, body: object) => user.ask({ method: "PATCH", path, body });
const createNode = (name: string, storage: object | undefined) =>
  must(
    person.ask({
      method: "POST",
      path: pathOf("ArchiveNode", WATCHED),
      body: object("ArchiveNode", name, storage === undefined ? {} : { storage }),
    }),
  );
const createPeer = (user: ApiUser, peer: object, namespace = WATCHED) =>
  user.ask({ method: "POST", path: pathOf("FederationPeer", namespace), body: peer });

it("the policies are well typed for our kinds", async () => {
  const policies = (await renderedPolicies()).filter(({ kind }) => kind === "ValidatingAdmissionPolicy");
  expect(policies).toHaveLength(7);
  for (const policy of policies) {
    const status = await waitUntil(
      `${policy.metadata.name} to be type-checked`,
      async () => {
        const { body } = await person.ask({ method: "GET", path: policyPath(policy) });
        const seen = body["status"] as { observedGeneration?: number; typeChecking?: object } | undefined;
        return seen?.observedGeneration === body.metadata?.generation ? seen : undefined;
      },
      DEADLINE,
    );
    expect(status?.typeChecking ?? {}).not.toHaveProperty("expressionWarnings");
  }
});

it("renders nothing when disabled, and binds cluster-wide when the operator watches all namespaces", async () => {
  expect(await renderedPolicies("admissionPolicies.enabled=false")).toEqual([]);
  const bindings = (await renderedPolicies()).filter(({ kind }) => kind === "ValidatingAdmissionPolicyBinding");
  expect(bindings).toHaveLength(7);
  for (const binding of bindings) expect(binding).not.toHaveProperty("spec.matchResources");
});

it.each([
  { why: "grows", from: { size: "1Gi" }, to: { size: "1500Mi" } },
  { why: "is written in another unit", from: { size: "1Gi" }, to: { size: "1024Mi" } },
  { why: "is set at the default", from: undefined, to: { size: "10Gi" } },
  { why: "grows above the default", from: undefined, to: { size: "20Gi" } },
  { why: "is unchanged while another field changes", from: { size: "1Gi" }, to: { size: "1Gi", retention: "Delete" } },
  { why: "grows from a plain number", from: { size: 1_000_000_000 }, to: { size: "1Gi" } },
])("storage.size $why", async ({ from, to }) => {
  const name = `grows-${crypto.randomUUID().slice(0, 8)}`;
  await createNode(name, from);
  const { body } = await patch(person, pathOf("ArchiveNode", WATCHED, name), { spec: { storage: to } });
  expect(body.message).toBeUndefined();
});

it.each([
  { why: "shrinks", from: { size: "2Gi" }, to: { size: "1Gi" }, least: "2Gi" },
  { why: "shrinks in another unit", from: { size: "1Gi" }, to: { size: "1G" }, least: "1Gi" },
  { why: "is set below the default", from: undefined, to: { size: "9Gi" }, least: "10Gi" },
  { why: "is removed above the default", from: { size: "20Gi" }, to: { size: null }, least: "20Gi" },
])("storage.size is refused when it $why", async ({ from, to, least }) => {
  const name = `shrinks-${crypto.randomUUID().slice(0, 8)}`;
  await createNode(name, from);
  const { status, body } = await patch(person, pathOf("ArchiveNode", WATCHED, name), { spec: { storage: to } });
  expect([status, body.message]).toEqual([
    422,
    expect.stringContaining(`storage.size may only grow: set it to ${least} or more`) as unknown,
  ]);
});

it("the refusal to remove a size names the default, and a size within the chart's default can be removed", async () => {
  const namespace = `defaults-${RUN}`;
  await makeNamespace(person, namespace);
  const values = ["rbac.scope=Namespaced", `watchNamespaces={${namespace}}`, "archiveDefaults.storage.size=50Gi"];
  for (const policy of await renderPolicies(namespace, values)) await applied(policyPath(policy), policy);
  for (const size of [50, 60]) {
    const body = object("ArchiveNode", `has-${size}`, { storage: { size: `${size}Gi` } });
    await must(person.ask({ method: "POST", path: pathOf("ArchiveNode", namespace), body }));
  }
  const removal = async (name: string, spec = {}) => {
    const path = `${pathOf("ArchiveNode", namespace, name)}?dryRun=All`;
    return (await patch(person, path, { spec: { ...spec, storage: null } })).body.message;
  };
  expect(await waitUntil("the policy", () => removal("has-60"), DEADLINE)).toContain("the default of 50Gi");
  expect(await removal("has-50")).toBeUndefined();
  expect(await removal("has-50", { ignoreDefaults: ["storage"] })).toContain("the default of 10Gi");
});

it("a growth that never happened can be reverted, down to the size of the volumes", async () => {
  await createNode("refused", { size: "5Gi" });
  const path = pathOf("ArchiveNode", WATCHED, "refused");
  await must(patch(operator, `${path}/status`, { status: { storage: { requested: "5Gi", capacity: "2Gi" } } }));
  expect((await patch(person, path, { spec: { storage: { size: "1Gi" } } })).status).toBe(422);
  expect((await patch(person, path, { spec: { storage: { size: "2Gi" } } })).status).toBe(200);
});

it("a size cannot be set below the default that the archive was created with", async () => {
  await createNode("defaulted", undefined);
  const path = pathOf("ArchiveNode", WATCHED, "defaulted");
  await must(patch(operator, `${path}/status`, { status: { storage: { requested: "50Gi", capacity: "50Gi" } } }));
  expect((await patch(person, path, { spec: { storage: { size: "20Gi" } } })).status).toBe(422);
  expect((await patch(person, path, { spec: { logLevel: "debug" } })).status).toBe(200);
});

it("a size may shrink if no volume was provisioned", async () => {
  await createNode("never-made", { size: "5Gi" });
  const path = pathOf("ArchiveNode", WATCHED, "never-made");
  await must(patch(operator, `${path}/status`, { status: { storage: { requested: "5Gi" } } }));
  expect((await patch(person, path, { spec: { storage: { size: "1Gi" } } })).status).toBe(200);
});

it("discovered peers come from the operators only, in the namespaces that they watch", async () => {
  const { status, body } = await createPeer(person, discovered("by-hand"));
  expect(status).toBe(403);
  expect(body.message).toContain("origin Discovered is set by the operator only: remove spec.origin");
  expect((await createPeer(operator, discovered("first"))).status).toBe(201);
  expect((await createPeer(second, discovered("other"))).status).toBe(201);
  expect((await createPeer(person, discovered("by-hand"), ELSEWHERE)).status).toBe(201);
});

it.each([
  { why: "an address", change: { spec: { endpoints: [{ name: "a", url: "https://b.example" }] } } },
  { why: "a further field", change: { spec: { roles: ["search"] } } },
  { why: "a field's absence", change: { spec: { weight: null } } },
  { why: "its label", change: { metadata: { labels: { "archivestream.io/origin": "authored" } } } },
  { why: "its label's absence", change: { metadata: { labels: { "archivestream.io/origin": null } } } },
  { why: "a field beside admission", change: { spec: { admission: "Approved", weight: 2 } } },
])("a user cannot change $why of a discovered peer, but the operator can", async ({ change }) => {
  const name = `gp-${crypto.randomUUID().slice(0, 8)}`;
  const path = pathOf("FederationPeer", WATCHED, name);
  await must(createPeer(operator, discovered(name)));
  const { status, body } = await patch(person, path, change);
  expect([status, body.message]).toEqual([403, expect.stringContaining("discovered peer") as unknown]);
  expect((await patch(operator, path, change)).status).toBe(200);
});

it("a user decides on a discovered peer, labels it and deletes it", async () => {
  await must(createPeer(operator, discovered("gp-decided")));
  const path = pathOf("FederationPeer", WATCHED, "gp-decided");
  for (const admission of ["Approved", "Blocked", null]) {
    expect((await patch(person, path, { spec: { admission } })).status).toBe(200);
  }
  expect((await patch(person, path, { metadata: { labels: { tier: "trusted" } } })).status).toBe(200);
  expect((await person.ask({ method: "DELETE", path })).status).toBe(200);
});

const INVITED = { origin: "Invited", admission: "Approved", nodeID: ID, invitedBy: { name: "library", nodeID: ID } };

it.each([
  { why: "for all nodes", change: { invitedBy: undefined } },
  { why: "with a selector", change: { invitedBy: undefined, nodeSelector: {} } },
  { why: "that is blocked", change: { admission: "Blocked" } },
  { why: "with other settings", change: { weight: 1 } },
])("the operator cannot create an invited peer $why", async ({ change }) => {
  const { status, body } = await createPeer(operator, object("FederationPeer", "wider", { ...INVITED, ...change }));
  expect([status, body.message]).toEqual([403, expect.stringContaining("for one ArchiveNode only") as unknown]);
});

it("the operator creates an invited peer, and from then on only users change it", async () => {
  await must(createPeer(operator, object("FederationPeer", "invited", { ...INVITED, displayName: "Museum" })));
  const path = pathOf("FederationPeer", WATCHED, "invited");
  expect((await patch(person, path, { spec: { admission: "Blocked", displayName: "Town" } })).status).toBe(200);
  expect((await patch(operator, path, { spec: { admission: "Approved" } })).status).toBe(403);
  expect((await patch(operator, path, { spec: { invitedBy: { name: "annex" } } })).status).toBe(403);
});

it("the operator restores an invited peer with its restrictions", async () => {
  const spec = { ...INVITED, trust: { expires: "2099-01-01T00:00:00Z" }, suspend: true, roles: ["search"] };
  expect((await createPeer(operator, object("FederationPeer", "restored", spec))).status).toBe(201);
});

const OURS = [
  { kind: "ArchiveNode", spec: {}, change: { suspend: true } },
  { kind: "FederationPeer", spec: { nodeID: ID }, change: { admission: "Blocked" } },
  { kind: "SyncPolicy", spec: { nodeSelector: {}, peerSelector: {}, interval: "1h" }, change: { interval: "2h" } },
] as const;

it.each(OURS)("the operator cannot create a $kind or edit its spec, only annotations and status", async (one) => {
  const { kind, spec, change } = one;
  const owned = object(kind, "authored", spec);
  const refused = await operator.ask({ method: "POST", path: pathOf(kind, WATCHED), body: owned });
  expect([refused.status, refused.body.message]).toEqual([403, expect.stringContaining("spec belongs to") as unknown]);
  await must(person.ask({ method: "POST", path: pathOf(kind, WATCHED), body: owned }));
  const path = pathOf(kind, WATCHED, "authored");
  expect((await patch(operator, path, { spec: change })).status).toBe(403);
  expect((await patch(operator, path, { metadata: { annotations: { seen: "yes" } } })).status).toBe(200);
  expect((await patch(operator, `${path}/status`, { status: { observedGeneration: 1 } })).status).toBe(200);
  expect((await patch(person, path, { spec: change })).status).toBe(200);
});

it("only the operator writes the spec of a group's member, and never that of a FederationGroup", async () => {
  expect((await createPeer(person, member("forged"))).status).toBe(403);
  await must(createPeer(operator, member("member")));
  const path = pathOf("FederationPeer", WATCHED, "member");
  const approval = { spec: { membership: { approved: true } } };
  expect((await patch(person, path, approval)).body.message).toContain("approve the member in the FederationGroup");
  await must(patch(person, path, { metadata: { labels: { tier: "gold" } } }));
  await must(patch(operator, path, approval));
  const body = object("FederationGroup", "heritage", { nodeRef: { name: "a" }, space: "1Gi" });
  await must(person.ask({ method: "POST", path: pathOf("FederationGroup", WATCHED), body }));
  const changed = await patch(operator, pathOf("FederationGroup", WATCHED, "heritage"), { spec: { approveAll: true } });
  expect(changed.status).toBe(403);
});

it("a curator edits the rules of a collection and starts a crawl, and can touch no quota, pod or other team", async () => {
  const rbac = "/apis/rbac.authorization.k8s.io/v1";
  const roles = (await renderIn(RELEASE, [])).filter(({ kind }) => kind === "ClusterRole");
  const bound = async (name: string, ...suffixes: readonly string[]) => {
    for (const role of roles.filter(({ metadata }) => suffixes.some((one) => metadata.name.endsWith(one)))) {
      const metadata = { name: role.metadata.name };
      await applied(`${rbac}/clusterroles/${metadata.name}`, { ...role, metadata });
      await applied(`${rbac}/namespaces/${WATCHED}/rolebindings/${metadata.name}`, {
        ...{ apiVersion: "rbac.authorization.k8s.io/v1", kind: "RoleBinding", metadata },
        roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", ...metadata },
        subjects: [{ kind: "ServiceAccount", namespace: WATCHED, name }],
      });
    }
    return userOf(await sharedApiServer(), `system:serviceaccount:${WATCHED}:${name}`);
  };
  const curator = await bound("curator", "-collection-editor", "-crawl-author");
  const editor = await bound("editor", "-operator-edit", "-operator-view");
  const body = object("ArchiveCollection", "news", { nodeRef: { name: "probe" }, access: "Public", quota: "1Gi" });
  for (const namespace of [WATCHED, ELSEWHERE])
    await must(person.ask({ method: "POST", path: pathOf("ArchiveCollection", namespace), body }));
  const path = pathOf("ArchiveCollection", WATCHED, "news");
  const statusOf = async (answer: Promise<ApiResponse>) => (await answer).status;

  const exclusion = { spec: { exclude: ["example.org/page"] } };
  await expect.poll(() => statusOf(patch(curator, path, exclusion)), { timeout: DEADLINE.deadlineMs }).toBe(200);
  const crawl = object("Crawl", "site", {
    nodes: [{ name: "probe" }],
    collection: "news",
    seeds: ["https://a.example/"],
  });
  await must(curator.ask({ method: "POST", path: pathOf("Crawl", WATCHED), body: crawl }));
  const crawlPath = pathOf("Crawl", WATCHED, "site");
  const stepped = { browser: true, steps: [{ url: "https://a.example/", do: [{ click: "#more" }] }] };
  const created = object("Crawl", "steps", {
    nodes: [{ name: "probe" }],
    collection: "news",
    seeds: ["https://a.example/"],
    ...stepped,
  });
  expect(await statusOf(curator.ask({ method: "POST", path: pathOf("Crawl", WATCHED), body: created }))).toBe(403);
  for (const [user, change, status] of [
    [curator, { spec: stepped }, 403],
    [editor, { spec: stepped }, 200],
    [curator, { spec: stepped, metadata: { labels: { team: "web" } } }, 200],
    [curator, { spec: { schedule: "0 3 * * *" } }, 403],
    [curator, { spec: { suspend: true, seeds: ["https://a.example/b"] } }, 403],
    [curator, { spec: { suspend: true } }, 200],
    [curator, { spec: { suspend: null } }, 403],
    [curator, { spec: { steps: null } }, 200],
  ] as const)
    expect([change, await statusOf(patch(user, crawlPath, change))]).toEqual([change, status]);
  for (const quota of ["2Gi", 1, null]) {
    const refused = await patch(curator, path, { spec: { quota } });
    expect([refused.status, refused.body.message]).toEqual([403, expect.stringContaining("archivecollections/quota")]);
  }
  const forbidden = await Promise.all([
    statusOf(curator.ask({ method: "DELETE", path })),
    statusOf(curator.ask({ method: "POST", path: pathOf("ArchiveCollection", WATCHED), body })),
    statusOf(patch(curator, `${path}/status`, { status: { files: 1 } })),
    statusOf(patch(curator, pathOf("ArchiveCollection", ELSEWHERE, "news"), exclusion)),
    statusOf(patch(curator, pathOf("ArchiveNode", WATCHED, "probe"), { spec: { replicas: 0 } })),
    statusOf(curator.ask({ method: "GET", path: `/api/v1/namespaces/${WATCHED}/pods` })),
    statusOf(patch(operator, path, { spec: { access: "Private" } })),
  ]);
  expect(forbidden).toEqual(forbidden.map(() => 403));
  await must(patch(editor, path, { spec: { quota: "2Gi" } }));
});
