import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { restoreCondition } from "./restore-condition.ts";

const node = archiveNode({ name: "heir", spec: { restoreFrom: { peerRef: { name: "ancestor" } } } });
const { uid } = node.metadata;

test.each(["Syncing", "Incomplete"])("while files are missing (%s), a command lists them", (state) => {
  const found = restoreCondition({
    node,
    neighbourhood: { peers: [{ name: "ancestor" }] },
    federation: { federation: { policies: [{ uid }] } },
    reports: [{ policies: { policies: [{ uid, targets: [{ collection: "default", state }] }] } }],
  } as unknown as Parameters<typeof restoreCondition>[0]);
  expect(JSON.stringify(found)).toContain(
    "kubectl exec heir-0 -- node /app/node/src/main.ts policy list --data /var/lib/archive-node",
  );
});
