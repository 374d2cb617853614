/** Requests to withdraw something: those that peers send, and those that an archive sends to them. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { json } from "node:stream/consumers";
import { expect, test } from "vitest";
import { type SignedWithdrawalRequest, signWithdrawalRequest } from "../../../node/src/protocol/withdrawal-request.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const DEADLINE_MS = 60_000;
const REQUESTS = "/withdrawal-requests";

test(
  "a trusted peer requests the withdrawal of a page and a file, users decide, and the peer learns the outcome",
  async () => {
    await using peer = await scriptedPeer();
    await using node = await startTestNode();
    await using archive = new NodeArchive(node);
    const first = sampleFile({ name: "first", pages: 1 });
    const second = sampleFile({ name: "second", pages: 1 });
    for (const file of [first, second]) await archive.upload(file.bytes);
    const [address = ""] = first.urls;
    await sendNodeCommand(node.dataDir, "peer-add", { endpoint: peer.endpoint, nodeId: peer.nodeId });
    const { body, connection } = await peer.handshake(node.url, node.nodeId);
    const { token } = body["session"] as { readonly token: string };
    const ask = async (id: string, what: { readonly address: string } | { readonly file: string }) => {
      const request = {
        id: id.repeat(32),
        from: peer.nodeId,
        to: node.nodeId,
        at: Date.now(),
        reason: "<i>privacy</i>",
      };
      const signed = signWithdrawalRequest({ ...request, ...what }, peer.keys.serviceKey);
      return (await connection.post("/withdrawals", signed, { authorization: `ASFP ${token}` })).body;
    };
    const ofPage = { address };
    const ofFile = { file: second.sha256 };
    expect(await ask("a", ofPage)).toEqual({ state: "received" });
    expect(await ask("b", ofFile)).toEqual({ state: "received" });
    expect(await ask("c", { address: "http://example.org/never" })).toEqual({ state: "not-held" });

    const person = await logIn(node);
    const { text } = await person.get(REQUESTS);
    expect(text).toContain("2 requests to decide");
    expect(text).toContain("&lt;i&gt;privacy&lt;/i&gt;");
    const decide = (id: string, decision: string, note: string) =>
      person.send(REQUESTS, REQUESTS, { peer: peer.nodeId, id: id.repeat(32), decision, note });
    expect(await decide("a", "accept", "")).toBe(303);
    const [waiting] = (await sendNodeCommand(node.dataDir, "decision-list", {})).decisions;
    const form = { id: waiting?.id ?? "", note: "we have a licence" };
    // Accepting only leads to the preview.
    expect(await person.send(REQUESTS, "/_decisions/review", { ...form, choice: "accept" })).toBe(200);
    expect(await person.send(REQUESTS, "/_decisions/review", { ...form, choice: "reject" })).toBe(303);
    expect(await ask("a", ofPage)).toEqual({ state: "accepted" });
    expect(await ask("b", ofFile)).toEqual({ state: "rejected", note: "we have a licence" });
    const received = "/api/v1/withdrawal-requests/received";
    const put = (id: string, decision: string) =>
      archive.send("PUT", `${received}/${peer.nodeId}/${id.repeat(32)}/decision`, { decision });
    expect((await put("a", "accept")).json).toMatchObject({ isNew: false });
    expect([(await put("b", "accept")).status, (await put("c", "accept")).status]).toEqual([409, 404]);
    // As from a page that was opened before the decision.
    const late = { peer: peer.nodeId, id: "b".repeat(32), decision: "accept" };
    expect(await person.send("/relay", REQUESTS, late)).toBe(303);
    expect((await archive.get(received)).json).toMatchObject({
      requests: [{ state: "accepted" }, { state: "rejected" }],
    });
    expect(await archive.cdx(address)).toEqual([]);
    expect(await archive.hashes()).toContain(second.sha256);
  },
  DEADLINE_MS,
);

test(
  "trusted peers are asked to withdraw what was withdrawn here, until they have decided",
  async () => {
    const asked: SignedWithdrawalRequest[] = [];
    const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
      const isWithdrawalRequest = request.url?.endsWith("/withdrawals") === true;
      if (isWithdrawalRequest) asked.push((await json(request)) as SignedWithdrawalRequest);
      const state = asked.length > 1 ? { state: "rejected", note: "we have a licence" } : { state: "received" };
      response
        .writeHead(isWithdrawalRequest ? 200 : 404, { "content-type": "application/json" })
        .end(JSON.stringify(state));
    };
    await using peer = await scriptedPeer({ answer: (request, response) => void answer(request, response) });
    await using node = await startTestNode();
    await using archive = new NodeArchive(node);
    const file = sampleFile({ name: "first", pages: 1 });
    await archive.upload(file.bytes);
    await sendNodeCommand(node.dataDir, "peer-add", { endpoint: peer.endpoint, nodeId: peer.nodeId });
    const isMet = async () =>
      (await sendNodeCommand(node.dataDir, "peer-list", {})).some(({ state }) => state === "alive");
    await waitUntil("the peer to be met", isMet, { deadlineMs: DEADLINE_MS });
    const person = await logIn(node);
    const page = `/withdraw?collection=default&hash=${file.sha256}`;
    const form = { collection: "default", hash: file.sha256, reason: "a copyright claim", trash: "false", ask: "on" };
    expect(await person.send(page, "/withdraw", form)).toBe(303);
    const shown = (text: string) =>
      waitUntil(`"${text}" to be shown`, async () => (await person.get(REQUESTS)).text.includes(text), {
        deadlineMs: DEADLINE_MS,
      });
    await shown("Not decided yet.");
    expect(await person.send(REQUESTS, `${REQUESTS}/ask`, {})).toBe(303);
    await shown("we have a licence");
    const [first, again] = asked;
    expect(first?.request).toMatchObject({ from: node.nodeId, to: peer.nodeId, file: file.sha256 });
    expect(again?.request.id).toBe(first?.request.id);
  },
  DEADLINE_MS * 2,
);
