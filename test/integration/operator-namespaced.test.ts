/**
 * `rbac.scope: Namespaced` and a class: with the chart's Roles and nothing else, the whole lifecycle of a node in one namespace.
 * The chart's notes lead a user to it.
 *
 * @module-tag system
 */
import { generateKeyPairSync } from "node:crypto";
import type { KubeObject, ObjectKey, ResourceType } from "@archivestream/kube-runtime/client/objects.ts";
import { KEY_FILES } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, it } from "vitest";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import {
  AUTHORITY_FILES,
  AUTHORITY_SECRET,
  renewAuthority,
} from "../../operator/src/controllers/node-identity/operator-ca.ts";
import { envFor } from "../../tools/cluster/kind.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { AuditLog, usedPermissions, writesOf } from "../testkit/api-server/audit-log.ts";
import { firstArchive, type Manifest, renderIn, renderNotes } from "../testkit/api-server/chart.ts";
import { type PolicyRule, untilGranted, unusedPermissions } from "../testkit/api-server/permissions.ts";
import type { ArchiveNamespace } from "../testkit/operator/archive-namespace.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { ownNamespaceRules, put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

/** Where the chart is installed. */
const HOME = freshName("home");
/** The user name of the bindings' ServiceAccount; the certificate stands for its token. */
const ACCOUNT = `system:serviceaccount:${HOME}:archive-operator`;
const WATCHED = freshName("watched");
const CLASS = "blue";
const VALUES = ["rbac.scope=Namespaced", `watchNamespaces={${WATCHED}}`, `className=${CLASS}`];
const DEADLINE = { deadlineMs: 60_000 };
/** A CA is valid for five years, so at this age it is due for rotation. */
const FOUR_YEARS_MS = 4 * 365 * 24 * 3_600_000;
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
/** Where the operator has no permissions. */
let other: ArchiveNamespace;
let running: RunningOperator;
let audit: AuditLog;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: WATCHED, ...DEADLINE }));
  other = await world.beside(freshName("not-watched"));
  audit = new AuditLog(world.server.auditLogPath, ACCOUNT);
  await grantShippedRoles();
  const kubeconfigPath = await world.server.userKubeconfig(ACCOUNT, []);
  const config = {
    kubeconfigPath,
    namespace: HOME,
    watchNamespaces: [WATCHED],
    className: CLASS,
    leaderElection: true,
  };
  running = await world.startOperator({ config });
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

async function grantShippedRoles(): Promise<void> {
  const { admin, signal } = world;
  await put(admin, { apiVersion: "v1", kind: "Namespace", metadata: { name: HOME } }, signal);
  const manifests = await renderIn(HOME, VALUES);
  for (const manifest of manifests) {
    if (["Role", "RoleBinding"].includes(manifest.kind)) await put(admin, manifest, signal);
  }
  const roles = manifests.filter(({ kind }) => kind === "Role") as (Manifest & { rules: readonly PolicyRule[] })[];
  for (const { metadata, rules } of roles)
    await untilGranted(admin, { user: ACCOUNT, namespace: metadata.namespace, rules }, signal);
}

it("notices an identity Secret that a user creates later", async () => {
  await world.create("brought", { className: CLASS, identity: { secretRef: { name: "mine" } } });
  await world.reason("brought", "CertificateValid", "SecretNotFound");
  const pem = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" });
  const data = { "identity.key": Buffer.from(pem).toString("base64") };
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { namespace: WATCHED, name: "mine" }, data };
  await world.admin.create(RESOURCES.Secret, secret, world.signal);
  // Shorter than any recheck, which is a minute: only a watch is as quick.
  await world.within(40_000).ready("brought");
});

it("reconciles its own nodes, ignores the others, and is never denied", async () => {
  await other.create("foreign", { className: CLASS });
  await world.create("of-another-class");
  await world.create("own", { className: CLASS });
  await world.ready("own");
  const requests = await audit.requests();
  expect(writesOf(requests).length).toBeGreaterThan(5);
  const refused = requests.filter(({ responseStatus }) => responseStatus?.code === 403);
  expect(refused.map(({ verb, requestURI }) => `${verb} ${requestURI}`)).toEqual([]);
  const elsewhere = requests.filter(
    ({ objectRef }) => objectRef?.resource !== undefined && ![WATCHED, HOME].includes(objectRef.namespace ?? ""),
  );
  expect(elsewhere.map(({ verb, requestURI }) => `${verb} ${requestURI}`)).toEqual([]);
  expect(await other.node("foreign")).toHaveProperty("status", { observedGeneration: -1 });
  expect(await world.node("of-another-class")).toHaveProperty("status", { observedGeneration: -1 });
});

it("the chart's notes, pasted into a shell, create an archive that becomes ready", async () => {
  const commands = firstArchive(await renderNotes(...VALUES));
  const shown = await output("bash", ["-euc", commands], { env: envFor(world.server.kubeconfigPath) });
  expect(shown).toContain("archivenode.archivestream.io/my-archive condition met");
  expect(await world.condition("my-archive", "Ready")).toMatchObject({ status: "True" });
});

it("replaces a CA that is due, keeps the former one in the bundle, and gives the pods both", async () => {
  const { admin, signal } = world;
  const target = { resource: RESOURCES.Secret, key: { namespace: HOME, name: AUTHORITY_SECRET } };
  const patch = { contentType: "application/merge-patch+json", fieldManager: "test" } as const;
  const due = renewAuthority(undefined, new Date(Date.now() - FOUR_YEARS_MS));
  await admin.patch(target, { data: due }, patch, signal);
  await running.restart();
  const data = async (resource: ResourceType, key: ObjectKey) =>
    (await admin.get<KubeObject & { readonly data?: Readonly<Record<string, string>> }>(resource, key, signal))?.data;
  const bundle = await waitUntil(
    "another CA",
    async () => {
      const now = await data(target.resource, target.key);
      return now?.[AUTHORITY_FILES.certificate] === due[AUTHORITY_FILES.certificate]
        ? undefined
        : now?.[AUTHORITY_FILES.bundle];
    },
    DEADLINE,
  );
  const trusted = Buffer.from(bundle, "base64").toString();
  expect(trusted).toContain(Buffer.from(due[AUTHORITY_FILES.certificate] ?? "", "base64").toString());
  const keys = { namespace: WATCHED, name: "own-admin-tls" };
  await waitUntil(
    "the pod's admin server to be signed by it",
    async () => (await data(RESOURCES.Secret, keys))?.[KEY_FILES.adminCa] === bundle,
    DEADLINE,
  );
  await world.ready("own");
});

it("used every permission in its own namespace", async () => {
  const requests = await audit.requests();
  const own = requests.filter(({ objectRef }) => objectRef?.namespace === HOME);
  const rules = await ownNamespaceRules();
  expect(rules.length).toBeGreaterThanOrEqual(3);
  expect(unusedPermissions(rules, usedPermissions(own))).toEqual([]);
  expect(requests.filter(({ responseStatus }) => responseStatus?.code === 403)).toEqual([]);
});
