/** Archives connect by an invitation: with commands, with the API, by a file, and under the operator. */
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { ADMIN_PATHS } from "../../../node/src/contract/admin/admin-api.ts";
import { formatInvitation, newInvitationSecret } from "../../../node/src/contract/identity/invitation.ts";
import type { AdminPeers } from "../../../node/src/contract/reports/federation-reports.ts";
import { readInvitation } from "../../../node/src/federation/invitations/errors.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { presentSecret } from "../../conformance/invitation-rules.ts";
import { Visit } from "../../conformance/rule.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { peersOf } from "../../testkit/clients/running-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { type ScriptedPeer, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import {
  type SyncNode,
  startSyncNode,
  startSyncProcess,
  stopNodes,
  upload,
} from "../../testkit/federation/sync-nodes.ts";
import { freePort } from "../../testkit/free-port.ts";
import { operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { hasNginx, nginx } from "../../testkit/servers/nginx.ts";
import { isSimulated } from "../../testkit/simulation/core/simulation.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 90_000 };

let a: SyncNode;
let b: SyncNode;
beforeAll(async () => {
  [a, b] = await Promise.all([startSyncProcess(), startSyncNode()]);
});
afterAll(stopNodes);

const peer = ({ dataDir }: SyncNode, ...args: readonly string[]) =>
  runCommandInProcess("peer", ...args, "--data", dataDir);
const invite = async (at: SyncNode, expires?: string) =>
  (await at.ask("peer-invite", { ...(expires && { expires }) })).text;
const stateOf = async (at: SyncNode, id: string) =>
  (await at.ask("peer-invitations", {})).find((row) => row.id === id)?.state;
const rowOf = async (at: SyncNode, nodeId: string) => (await peersOf(at)).find((row) => row.node_id === nodeId);

function present(to: SyncNode, caller: ScriptedPeer, secret: string) {
  const { url, nodeId } = to.node;
  return presentSecret(new Visit({ url, nodeId }, caller), secret);
}

function finds({ node }: SyncNode, word: string): Promise<unknown> {
  const look = async () => {
    await using client = nodeClient(node.url, { ca: node.caPem });
    const { json } = await client.call(`/api/v1/search?q=${word}&timeout_ms=5000`);
    return (json as FederatedResponse).hits.length > 0;
  };
  return waitUntil("the peer's page", look, SOON);
}

// The tests build on each other.
describe("two archives", { shuffle: false }, () => {
  test("one line connects both archives, also after a mail has wrapped it, and can be accepted again", async () => {
    const [ofA, ofB] = [sampleFile({ name: "inviter", pages: 1 }), sampleFile({ name: "invitee", pages: 1 })];
    await Promise.all([upload(a, ofA, "a.warc.gz"), upload(b, ofB, "b.warc.gz")]);
    const { stdout: line } = await peer(a, "invite", "--name", "Annex");
    expect(line).toMatch(/^asfp-invite1\.\S+\n$/);
    expect(readInvitation(line).name).toBe("");

    const preview = await peer(b, "accept", line, "--dry-run");
    expect(preview.stdout).toContain(a.node.nodeId);
    expect(preview.stdout).toMatch(/it shares: +default/);
    expect(await peersOf(a)).toEqual([]);

    const mailed = `> "${line.replace(/.{70}/g, "$&\n>")}"`;
    expect((await peer(b, "accept", ...mailed.split(/\s/), "--name", "Library", "--yes")).stdout).toContain(
      "connected to Library",
    );
    await Promise.all([finds(b, ofA.word), finds(a, ofB.word)]);
    expect((await peer(b, "accept", line, "--yes")).exitCode).toBe(0);
    expect((await peer(a, "invitations")).stdout).toMatch(new RegExp(`used .* Annex +${b.node.nodeId}`));

    await using other = await scriptedPeer();
    const { secret } = readInvitation(line);
    expect((await present(a, other, secret)).body).toEqual({ status: "used", trusted: false });
    for (const [at, actions] of [
      [a, ["create-invitation", "use-invitation"]],
      [b, ["accept-invitation"]],
    ] as const) {
      const journal = () => readFile(dataFiles(at.dataDir).journal, "utf8");
      for (const action of actions) await waitUntil(action, async () => (await journal()).includes(action), SOON);
      expect((await journal()) + at.node.log()).not.toMatch(new RegExp(`${secret}|asfp-invite`));
    }
  });

  test("each invitation that cannot be accepted gets a message that says why", async () => {
    const [open, revoked, used] = [await invite(a), await invite(a), await invite(a)];
    const brief = await a.ask("peer-invite", { expires: "1s" });
    expect((await peer(a, "revoke", revoked)).stdout).toContain("revoked");
    await using first = await scriptedPeer();
    await using impostor = await scriptedPeer();
    await using second = await scriptedPeer();
    const rivals = await Promise.all([first, second].map((one) => present(a, one, readInvitation(used).secret)));
    expect(rivals.map(({ body }) => body)).toContainEqual({ status: "accepted", trusted: true });
    expect(rivals.map(({ body }) => body)).toContainEqual({ status: "used", trusted: false });
    await waitUntil("the expiry", async () => (await stateOf(a, brief.id)) === "expired", SOON);
    const changed = (members: object) => formatInvitation({ ...readInvitation(open), ...members });
    const cases = [
      [used, "already been used"],
      [revoked, "has been revoked"],
      [brief.text, "has expired"],
      [open.slice(0, -20), "cut off"],
      [open.replace(".ey", ".ex"), "mistyped"],
      ["https://archive.example.org", "not an invitation"],
      [await invite(b), "of this archive itself"],
      [changed({ addresses: [impostor.endpoint] }), "secret was not sent"],
      [changed({ node_id: "c".repeat(64), addresses: [] }), "has no address"],
    ] as const;
    for (const [text, message] of cases) {
      const { exitCode, stderr } = await peer(b, "accept", text, "--yes");
      expect(stderr).toContain(message);
      expect(exitCode).toBe(1);
    }
    expect(impostor.requests.filter((request) => request.includes("invitation"))).toEqual([]);
    expect((await peer(a, "revoke", used)).stderr).toContain("remove or block the peer");
  });

  test("an invitation lifts no block, and does not bring back a removed peer", async () => {
    const { id, text } = await a.ask("peer-invite", {});
    await a.ask("peer-block", { nodeId: b.node.nodeId });
    await expect(b.ask("peer-accept", { text })).rejects.toThrow("the inviter refuses this archive");
    await a.ask("peer-unblock", { nodeId: b.node.nodeId });
    await b.ask("peer-block", { nodeId: a.node.nodeId });
    await expect(b.ask("peer-accept", { text })).rejects.toThrow("does not lift a block");
    await b.ask("peer-unblock", { nodeId: a.node.nodeId });
    expect(await stateOf(a, id)).toBe("open");

    await b.ask("peer-accept", { text });
    await a.ask("peer-remove", { nodeId: b.node.nodeId });
    await expect(b.ask("peer-accept", { text })).rejects.toThrow("has removed it since");
    expect((await rowOf(a, b.node.nodeId))?.admission).not.toBe("approved");
  });

  test("the API is for administrators, and names the reason of a refusal", async () => {
    await using client = nodeClient(a.node.url, { ca: a.node.caPem });
    const call = (method: "POST" | "DELETE", path: string, body?: object, token = a.node.token) =>
      client.call(`/api/v1/invitations${path}`, {
        method,
        headers: { authorization: `Bearer ${token}`, ...(body && { "content-type": "application/json" }) },
        ...(body && { body: JSON.stringify(body) }),
      });
    const reader = await a.ask("token-create", { name: "reader", role: "reader", days: 1 });
    expect((await call("POST", "", {}, reader)).status).toBe(403);
    expect((await call("POST", "", { expires: "1000d" })).json).toMatchObject({ status: 422, reason: "BAD_LIFETIME" });
    const { id } = (await call("POST", "", {})).json as { readonly id: string };
    expect((await call("DELETE", `/${id}`)).status).toBe(204);
    expect(await stateOf(a, id)).toBe("revoked");
    expect((await call("POST", "/accept", { text: await invite(b) })).json).toMatchObject({
      node_id: b.node.nodeId,
      connected: true,
    });
  });

  if (!isSimulated())
    test.skipIf(!hasNginx())(
      "invitations work through a tunnel, without an entrance, and through a relay",
      { tags: "system" },
      async () => {
        const [port, web] = [await freePort(), await freePort()];
        const entrance = ["--web", `127.0.0.1:${web}`, "--public-url", `https://127.0.0.1:${port}/wayback`];
        const noPort = ["--advertise", "none"];
        const [hub, hidden] = await Promise.all([startSyncNode([...entrance, ...noPort]), startSyncNode(noPort)]);
        const uses = (from: SyncNode, to: SyncNode, route: string) =>
          waitUntil(`the route ${route}`, async () => (await rowOf(from, to.node.nodeId))?.route === route, SOON);
        const ofHub = await invite(hub);
        await expect(b.ask("peer-accept", { text: ofHub })).rejects.toThrow("the inviter cannot be reached");
        await using _balancer = await nginx({ upstream: `http://127.0.0.1:${web}`, port, prefix: "/wayback" });
        await b.ask("peer-accept", { text: ofHub });
        await hidden.ask("peer-accept", { text: await invite(hub) });
        await Promise.all([uses(b, hub, "tunnel"), uses(hub, b, "reverse"), uses(hub, hidden, "reverse")]);

        const text = await invite(hidden);
        await expect(b.ask("peer-accept", { text })).rejects.toThrow("no peer relays to it");
        expect((await runCommandInProcess("relay", "on", "--data", hub.dataDir)).exitCode).toBe(0);
        await waitUntil("the relay to be known", () => b.ask("peer-accept", { text }), SOON);
        await Promise.all([uses(b, hidden, "relay"), uses(hidden, b, "relay")]);
        await Promise.all([hub.end(), hidden.end()]);
      },
    );

  test("the operator has an invitation accepted, and takes over an invited peer", async () => {
    await using archive = await operatedArchive(1);
    await using folder = await tempDir("invitation");
    const [member] = archive.members;
    if (member === undefined) throw new Error("no member");
    const invitationFile = join(folder.path, "invitation");
    const peers = [{ nodeID: b.node.nodeId, endpoints: [], invitationFile }];
    const report = async () => (await member.client.call(ADMIN_PATHS.peers)).json as AdminPeers;
    const reports = (result: string) =>
      waitUntil(result, async () => (await report()).peers.some(({ invitation }) => invitation === result), SOON);
    await archive.publish({ peers });
    await member.start();
    const { nodeId } = member.place.node;
    await reports("pending");
    const revoked = await b.ask("peer-invite", {});
    await b.ask("peer-revoke", { id: revoked.id });
    await writeFile(invitationFile, revoked.text);
    await reports("revoked");
    await writeFile(invitationFile, await invite(b));
    await reports("accepted");
    expect(await rowOf(b, nodeId)).toMatchObject({ admission: "approved" });

    const { text } = await member.place.ask("peer-invite", { name: "Annex" });
    await member.until("an open invitation", ({ invitations }) => invitations?.waiting === true);
    await a.ask("peer-accept", { text });
    const { invited = [] } = await report();
    expect(invited).toMatchObject([{ nodeID: a.node.nodeId, name: "Annex", endpoints: [] }]);
    await archive.publish({ peers, takenOver: invited.map(({ id }) => id) });
    await member.until("the hand-over", ({ invitations }) => invitations?.waiting === false);
    // The operator's documents do not name the peer, as after the deletion of its FederationPeer.
    await waitUntil(
      "the entry to go",
      async () => (await rowOf(member.place, a.node.nodeId))?.admission !== "approved",
      SOON,
    );
    await expect(a.ask("peer-accept", { text })).rejects.toThrow("has removed it since");
  });

  test("invitations survive a restart, but not the loss of what backups lack; guessing is limited", async () => {
    const [kept, revoked] = [await a.ask("peer-invite", {}), await a.ask("peer-invite", {})];
    await a.kill();
    expect((await peer(a, "revoke", revoked.id)).exitCode).toBe(0);
    expect((await peer(a, "invitations")).stdout).toMatch(new RegExp(`${kept.id} +open`));
    await rm(dataFiles(a.dataDir).invitationEpoch);
    await a.start();
    await expect(b.ask("peer-accept", { text: revoked.text })).rejects.toThrow("has been revoked");
    await expect(b.ask("peer-accept", { text: kept.text })).rejects.toThrow("cancelled by a restore");

    // One proof is enough for all guesses, so the limit of handshakes does not stop them.
    await using guesser = await scriptedPeer();
    const { connection, first, answer } = await new Visit(a.node, guesser).meet();
    const round = guesser.secondRound(first, answer, connection);
    const statuses: number[] = [];
    while (statuses.length < 30 && !statuses.includes(429)) {
      statuses.push((await connection.post("/invitation", { round, secret: newInvitationSecret() })).status);
    }
    expect(new Set(statuses)).toEqual(new Set([200, 429]));
  });
});
