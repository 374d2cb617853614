import type { ArchiveDefaults, ArchiveNodeSpec } from "@archivestream/crds";
import { expect, test } from "vitest";
import { type ArchiveNodeParts, archiveNode } from "../../../../test/testkit/operator/archive-node-builder.ts";
import {
  condition,
  NEW_NODE_FACTS,
  nodeFacts,
  RUNNING,
  statusOf,
} from "../../../../test/testkit/operator/archive-node-status.ts";
import { withDefaults, withoutRemovedRoles } from "./defaults.ts";

const STAFF = { role: "administrator", group: "staff" } as const;
const READERS = { role: "reader", group: "all" } as const;
const LOGIN = { issuer: "https://login.example.org", clientID: "archives", roles: [STAFF, READERS] };
const DEFAULTS = {
  resources: { limits: { memory: "2Gi" } },
  storage: { size: "50Gi", className: "ssd" },
  backup: { destinationRef: { name: "backups" }, retention: { copies: 3 } },
  login: LOGIN,
  notifications: { webhook: { secretRef: { name: "chat" } } },
  browser: { mode: "Never" },
} as const satisfies ArchiveDefaults;

const ofNew = (spec: ArchiveNodeSpec) => withDefaults(archiveNode({ spec }), DEFAULTS, NEW_NODE_FACTS);

test("an empty spec gets every default, and can decline each", () => {
  expect(ofNew({}).spec).toEqual({ replicas: 1, ...DEFAULTS });
  const ignoreDefaults = ofNew({}).fromDefaults;
  expect(ignoreDefaults).toHaveLength(6);
  const spec = { replicas: 1, ignoreDefaults, storage: { size: "10Gi" } };
  expect(ofNew({ ignoreDefaults })).toEqual({ spec, fromDefaults: [] });
});

test("a default gives no roles at an archive's own provider, and deletes no backups in its own bucket", () => {
  const own = { login: { issuer: LOGIN.issuer, clientID: "own" }, backup: { destinationRef: { name: "own" } } };
  const { spec } = ofNew(own);
  expect([spec.login, spec.backup]).toEqual([own.login, own.backup]);
});

test("a request or a schedule goes to the default bucket, and is reported if there is none", () => {
  const backup = { request: "now", schedule: "@daily" };
  expect(ofNew({ backup }).spec.backup).toEqual({ ...DEFAULTS.backup, ...backup });
  expect(condition(statusOf({ spec: { backup } }), "Accepted")?.message).toContain("set spec.backup.destinationRef");
});

test("storage stays as it was created, according to the StatefulSet, the status, or retained claims", () => {
  const storageOf = (observed: typeof RUNNING, parts?: ArchiveNodeParts) =>
    withDefaults(archiveNode(parts), DEFAULTS, observed).spec.storage;
  expect(storageOf(RUNNING)).toEqual({ size: "10Gi" });
  expect(storageOf(NEW_NODE_FACTS, { status: statusOf() })).toEqual({ size: "10Gi" });
  expect(storageOf({ ...RUNNING, statefulSet: undefined })).toEqual({ size: "10Gi", className: "fast" });
  expect(storageOf(RUNNING, { spec: { storage: { size: "20Gi" } } })).toEqual({ size: "20Gi" });
});

test("a role that is removed from the default login does not wait, and an added one does", () => {
  const rolesWith = (next: ArchiveDefaults) => withoutRemovedRoles({ login: LOGIN }, next).login?.roles;
  expect(rolesWith({ login: { ...LOGIN, roles: [READERS, { role: "contributor" }] } })).toEqual([READERS]);
  expect(rolesWith({})).toEqual([]);
  expect(rolesWith({ login: { issuer: "https://other.example.org", clientID: "a" } })).toEqual(LOGIN.roles);
});

test("the size in the status has two digits, and stays while no pod reports one", () => {
  const statusWith = (bytes: number) => statusOf({ observed: { facts: nodeFacts({ stored: { files: 1, bytes } }) } });
  const sizes = [0, 5_000, 123 * 2 ** 20, 1_023 * 2 ** 20, 1.26 * 2 ** 30, 1.34 * 2 ** 30, 45 * 2 ** 40];
  expect(sizes.map((bytes) => statusWith(bytes).storage?.files).join(" ")).toBe("0 1Mi 120Mi 1Gi 1.3Gi 1.3Gi 45Ti");
  expect(statusOf({ status: statusWith(5_000) }).storage?.files).toBe("1Mi");
});
