/** What is left out of a configuration selects the safe choice. */
import { expect, test } from "vitest";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { startWithConfig } from "../../testkit/nodes/reconfigured-node.ts";

test("a member without a name does not start as a second primary", async () => {
  await using members = await archiveMembers(2);
  await expect(startArchiveNode({ args: ["--config", members.configFile] })).rejects.toThrow("set ARCHIVE_MEMBER");
});

test("a login rule without a group is reported, and does not stop the start", async () => {
  const login = { issuer: "https://127.0.0.1:1", clientId: "archive", roles: [{ role: "administrator" }] };
  await using node = await startWithConfig({ login }, { web: true });
  expect(await node.statusPage()).toContain("It names no group, so it grants nothing.");
});
