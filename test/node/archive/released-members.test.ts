/**
 * The members of an archive are upgraded one after the other, and the secrets that a release has stored reach the replica.
 *
 * @module-tag system
 */

import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { signRevocation } from "../../../node/src/protocol/revocation.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE, releasesSince } from "../../../tools/cluster/releases.mjs";
import {
  expectWebhookToWork,
  SECRET_WORD,
  saveLogin,
  saveWebhook,
  usableLogins,
} from "../../testkit/clients/entered-secrets.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { peersOf } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { recordSigner } from "../../testkit/federation/signed-records.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { checkDeclared } from "../../testkit/nodes/undeclared-files.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

async function expectToFollow(primary: SyncNode, replica: SyncNode, name: string): Promise<void> {
  await using atPrimary = new NodeArchive(primary.node);
  await using atReplica = new NodeArchive(replica.node);
  const file = sampleFile({ name, pages: 1 });
  expect((await atPrimary.upload(file.bytes)).status).toBe(201);
  await waitUntil(`the ${name} file at the replica`, () => atReplica.state(file.sha256), { deadlineMs: 120_000 });
  expect(primary.node.log() + replica.node.log()).not.toContain("could not exchange secrets");
}

/** Asks for the trash with the command on both members, and with the route of the replica. */
async function expectNoErasure(primary: SyncNode, replica: SyncNode): Promise<void> {
  await using atPrimary = new NodeArchive(primary.node);
  const { bytes, sha256 } = sampleFile({ name: "trashed", pages: 1 });
  await atPrimary.upload(bytes);
  for (const { dataDir } of [primary, replica]) {
    const { stdout, stderr } = await runCommandInProcess("withdraw", sha256, "--trash", "--data", dataDir);
    expect(stdout + stderr).toContain("into the trash");
  }
  const { ok } = await fetch(`${replica.node.webUrl}/api/v1/collections/default/warcs/${sha256}?trash=true`, {
    method: "DELETE",
    headers: { authorization: `Bearer ${primary.node.token}` },
  });
  expect(ok).toBe(true);
  await primary.ask("trash-restore-file", { collection: "default", hash: sha256 });
  expect((await atPrimary.upload(bytes)).status).toBe(200);
}

test.each(["primary", "replica"] as const)(
  "members work together while the %s runs the last release",
  { timeout: 600_000 },
  async (released) => {
    await using members = await archiveMembers(2);
    const [primary, replica] = members.places as [SyncNode, SyncNode];
    ({ primary, replica })[released].program = await releasedProgram(LAST_RELEASE);
    await Promise.all([primary.start({ web: true }), replica.start({ web: true })]);
    await saveLogin(primary, "mixed");
    await expectToFollow(primary, replica, "mixed");
    await expectNoErasure(primary, replica);

    await replica.kill();
    await replica.start();
    await primary.kill();
    await rm(primary.dataDir, { recursive: true });
    await primary.start();
    expect(await usableLogins(primary)).toEqual(["mixed"]);
  },
);

for (const commit of releasesSince("9619e632")) {
  test(`the secrets, blocks and revocations of ${commit} reach a replica, and outlive the volume and the token`, {
    timeout: 600_000,
  }, async () => {
    await using site = await startWebsite({ [`/hook/${SECRET_WORD}`]: "ok" });
    await using members = await archiveMembers(2, { allowInBrowser: { hosts: [new URL(site.url).host] } });
    const [primary, replica] = members.places as [SyncNode, SyncNode];
    const program = await releasedProgram(commit);

    const [blocked, revoked] = [recordSigner(Date.now()), recordSigner(Date.now())];
    const files = dataFiles(primary.dataDir);
    await mkdir(primary.dataDir);
    await writeFile(files.revocations, JSON.stringify([signRevocation(revoked.identityKey, Date.now())]));
    primary.program = program;
    await primary.start({ web: true });
    await saveLogin(primary, "before");
    await primary.ask("peer-block", { nodeId: blocked.nodeId });
    await saveWebhook(await logIn(primary.node), site);

    await primary.kill();
    primary.program = undefined;
    await Promise.all([primary.start(), replica.start()]);
    await saveLogin(primary, "after");
    await expectToFollow(primary, replica, "stored");
    await checkDeclared(primary.dataDir);

    await replica.kill();
    await replica.start();
    await Promise.all([primary.kill(), replica.kill()]);
    await rm(primary.dataDir, { recursive: true });
    await writeFile(members.tokenFile, "another-access-token-of-sufficient-length\n");
    await replica.start();
    await primary.start({ web: true });
    expect(await peersOf(primary.node)).toContainEqual(
      expect.objectContaining({ node_id: blocked.nodeId, admission: "blocked" }),
    );
    expect(await readFile(files.journal, "utf8")).toContain(`"kind":"identity-revocation","key":"${revoked.nodeId}"`);
    expect(await usableLogins(primary)).toEqual(["after", "before"]);
    await expectWebhookToWork(await logIn(primary.node), site);
  });
}
