import { expect, test } from "vitest";
import type { NodeConfig } from "../contract/config/config-schema.ts";
import { permissionsWarning, watchSharePermissions } from "./share-permissions.ts";

const owned = (user: number, group: number, mode: number) => ({ user, group, mode, isSetByMount: false });
const SECRET = owned(0, 65_532, 0o3777);
const OPEN = owned(0, 0, 0o777);

test.each([
  ["is prepared as in the guide", false, owned(0, 65_532, 0o2770)],
  ["the kubelet has changed", false, owned(0, 65_532, 0o2775)],
  ["is used through a supplemental group", false, owned(0, 2_000, 0o2770)],
  ["is on an SMB share", false, { ...OPEN, isSetByMount: true }],
  ["is open to all", true, OPEN],
  ["lacks the set-group-ID bit", true, owned(0, 65_532, 0o770)],
  ["its group cannot write", true, owned(65_532, 65_532, 0o2750)],
  ["a squashed root has provisioned", true, owned(65_534, 65_534, 0o2777)],
  ["a squashed root can enter", true, owned(65_534, 2_000, 0o2770)],
])("a folder that %s gets a warning: %s", (_name, isWarned, top) => {
  expect(permissionsWarning("/share", top, SECRET) !== undefined).toBe(isWarned);
});

test("the warning names the pod's own fsGroup, and a pod without one gets none", () => {
  expect(permissionsWarning("/share", OPEN, owned(0, 1_000_680_000, 0o3777))).toContain("chgrp 1000680000 ");
  expect(permissionsWarning("/share", OPEN, owned(0, 0, 0o1777))).toBeUndefined();
});

test("folders are inspected only in Kubernetes", () => {
  const config = { objectStore: { folder: "/share" }, files: { keys: "/keys" } } as NodeConfig;
  const state = { check: () => undefined };
  expect(watchSharePermissions(config, state)).toBeUndefined();
  expect(watchSharePermissions({ ...config, namespace: "archives" }, state)).toBeDefined();
});
