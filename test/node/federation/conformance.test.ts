/**
 * This node passes the conformance rules, and the rules detect a node that violates them.
 *
 * @module-tag system
 */

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { newInvitationSecret } from "../../../node/src/contract/identity/invitation.ts";
import { readInvitation } from "../../../node/src/federation/invitations/errors.ts";
import type { Subject, Wait } from "../../conformance/rule.ts";
import { type Finding, findings, RULES } from "../../conformance/run.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { type ScriptedPeer, type ScriptedPeerOptions, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const HASTY_CLOCK = new URL("../../testkit/clocks/hasty-clock.mjs?date=61", import.meta.url);

async function allFindings(subject: Subject, wait: Wait, visitor?: ScriptedPeer): Promise<readonly Finding[]> {
  const found: Finding[] = [];
  for await (const finding of findings(subject, visitor, wait)) found.push(finding);
  return found;
}

test("a Public node passes every rule", async () => {
  const env = { NODE_OPTIONS: `--import=${HASTY_CLOCK.href}` };
  await using visitor = await scriptedPeer();
  await using folder = await tempDir("conformance");
  const config = join(folder.path, "config.json");
  await using site = await startWebsite(() => "<title>Rescued</title>");
  const campaign = { invite: [visitor.nodeId] };
  const crawls = [{ name: "rescue", collection: "default", seeds: [site.url], networks: ["127.0.0.1/32"], campaign }];
  // A declared member is a trusted peer.
  const members = [{ nodeID: visitor.nodeId, endpoints: [visitor.endpoint] }];
  const groups = [{ name: "conformance", space: 0, members }];
  await writeFile(config, JSON.stringify({ crawls, groups }));
  await using node = await startArchiveNode({ args: ["--trust", "Public", "--config", config], env });
  // Avoids an idle minute.
  const hurry = async () => {
    process.kill(node.pid, "SIGUSR2");
    await waitUntil("the node's clock to go ahead", () => node.log().includes("clock ahead"), { deadlineMs: 10_000 });
  };
  const hasResult = async () =>
    (await sendNodeCommand(node.dataDir, "campaign-show", { name: "rescue" })).progress?.totals.done === 1;
  await waitUntil("the campaign to have a result", hasResult, { deadlineMs: 120_000, everyMs: 250 });
  const { secret: invitationSecret } = readInvitation((await sendNodeCommand(node.dataDir, "peer-invite", {})).text);
  const found = await allFindings({ url: node.url, nodeId: node.nodeId, invitationSecret }, hurry, visitor);
  // A configured peer is never rate limited.
  expect(found.filter(({ result }) => result !== "pass").map(({ id, reason }) => [id, reason])).toEqual([
    ["says-when", expect.any(String)],
  ]);
});

test("each rule detects a node that violates it", { tags: "full" }, async () => {
  const broken = new Set<string>();
  // One sends empty responses, one accepts everything, and one rejects everything.
  const empty: ScriptedPeerOptions = { answer: (_request, response) => void response.end("{}") };
  for (const options of [empty, { isCredulous: true }, { isDeaf: true }]) {
    await using peer = await scriptedPeer(options);
    const subject = {
      url: new URL(peer.endpoint).origin,
      nodeId: peer.nodeId,
      invitationSecret: newInvitationSecret(),
    };
    const found = await allFindings(subject, async () => undefined);
    for (const { id, result } of found) if (result === "fail") broken.add(id);
  }
  expect(RULES.map(({ id }) => id).filter((id) => !broken.has(id))).toEqual([]);
});
