/** Limits on what a peer's withdrawal requests can make an archive store. */

import { generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { editsInMemory } from "../../../../test/testkit/components/settings-in-memory.ts";
import { signWithdrawalRequest, type WithdrawalRequest } from "../../protocol/withdrawal-request.ts";
import { ReceivedRequests } from "./received-requests.ts";

const PEER = "a".repeat(64);
const SELF = "b".repeat(64);
const { privateKey, publicKey } = generateKeyPairSync("ed25519");
const other = generateKeyPairSync("ed25519").privateKey;
const signal = new AbortController().signal;

function received(isHeld = true): ReceivedRequests {
  const edits = editsInMemory();
  return new ReceivedRequests({
    edits,
    self: () => SELF,
    serviceKeyOf: () => publicKey,
    isHeld: async () => isHeld,
    execute: async () => undefined,
  });
}

const requestOf = (at: number, more: Partial<WithdrawalRequest> = {}): WithdrawalRequest => ({
  id: at.toString(16).padStart(32, "0"),
  from: PEER,
  to: SELF,
  at,
  reason: "privacy",
  address: "http://example.org/",
  ...more,
});

test("a request counts only from its sender, for this archive, with its signature", async () => {
  const requests = received();
  const send = (request: WithdrawalRequest, key = privateKey) =>
    requests.receive(PEER, signWithdrawalRequest(request, key), signal);
  expect(await send(requestOf(1, { from: SELF }))).toBe("not-for-us");
  expect(await send(requestOf(1, { to: PEER }))).toBe("not-for-us");
  expect(await send(requestOf(1, { file: "f".repeat(64) }))).toBe("not-for-us");
  expect(await send(requestOf(1), other)).toBe("bad-signature");
  expect(requests.all()).toEqual([]);
  expect(await send(requestOf(1))).toEqual({ state: "received" });
  expect(requests.all()).toHaveLength(1);
});

test("nothing is kept of what the archive does not have, and 200 requests of a peer at most", async () => {
  const send = (requests: ReceivedRequests, at: number) =>
    requests.receive(PEER, signWithdrawalRequest(requestOf(at), privateKey), signal);
  const without = received(false);
  expect(await send(without, 1)).toEqual({ state: "not-held" });
  expect(without.all()).toEqual([]);
  const requests = received();
  for (let at = 1; at <= 200; at += 1) expect(await send(requests, at)).toEqual({ state: "received" });
  expect(await send(requests, 201)).toBe("too-many");
  const first = { peer: PEER, id: requestOf(1).id };
  await requests.decide(first, { isAccepted: false, note: "no", author: "Ada" }, signal);
  expect(await send(requests, 1)).toEqual({ state: "rejected", note: "no" });
  expect(await send(requests, 201)).toEqual({ state: "received" });
  expect(requests.all()).toHaveLength(200);
});

test("a request with a time beyond all dates is not shown, though an earlier version stored it", async () => {
  const requests = received();
  const send = (at: number) => requests.receive(PEER, signWithdrawalRequest(requestOf(at), privateKey), signal);
  await send(Number.MAX_SAFE_INTEGER);
  await send(8.64e15);
  expect(requests.all().map(({ request }) => request.at)).toEqual([8.64e15]);
});
