import { generateKeyPairSync } from "node:crypto";
import { expect, test, vi } from "vitest";
import type { SignedWithdrawalRequest } from "../../protocol/withdrawal-request.ts";
import { SentRequests, type SentRequestsParts } from "./sent-requests.ts";

const DAY_MS = 24 * 3_600_000;

/** A sender whose one request the peer has answered with `first`. */
async function answered(first: string) {
  const edits = new Map<string, object>();
  const world = { nowMs: 1_000 * DAY_MS, state: first as string | undefined, calls: 0, to: "", successor: "" };
  const sent = new SentRequests({
    edits: {
      cached: () => ({ all: () => [...edits.values()] }),
      presentId: (nodeId: string) => world.successor || nodeId,
      write: async (edit: { readonly key: string }) => void edits.set(edit.key, edit),
    },
    calls: {
      json: async (_peer: string, { body }: { readonly body: SignedWithdrawalRequest }) => {
        world.to = body.request.to;
        world.calls += 1;
        return { status: world.state === undefined ? 503 : 200, body: { state: world.state } };
      },
    },
    peers: () => ["b".repeat(64)],
    signer: () => ({ nodeId: "a".repeat(64), serviceKey: generateKeyPairSync("ed25519").privateKey }),
    logger: { info: vi.fn() },
    nowMs: () => world.nowMs,
  } as unknown as SentRequestsParts);
  await sent.send({ file: "c".repeat(64), reason: "court order" }, "");
  await sent.sendAll();
  const after = async (ms: number, state: string | undefined) => {
    Object.assign(world, { nowMs: world.nowMs + ms, state });
    await sent.sendAll();
    return sent.all()[0];
  };
  return { world, after };
}

test("a request that the peer accepted and then forgot in a rollback is open again", async () => {
  const { world, after } = await answered("accepted");
  expect(await after(600_000, "received")).toMatchObject({ answer: { state: "accepted" } });
  expect(world.calls).toBe(1);
  expect(await after(DAY_MS, "received")).toMatchObject({ answer: { state: "received" } });
  expect(await after(600_000, "accepted")).toMatchObject({ answer: { state: "accepted" } });
});

test("an accepted request stays accepted if the peer is offline, or knows neither it nor the content", async () => {
  const { world, after } = await answered("accepted");
  expect(await after(DAY_MS, undefined)).toMatchObject({ answer: { state: "accepted" }, lastError: undefined });
  expect(await after(600_000, "not-held")).toMatchObject({ answer: { state: "accepted" } });
  expect(world.calls).toBe(3);
});

test("an open request names the new identity of a peer that has changed its key", async () => {
  const { world, after } = await answered("received");
  world.successor = "d".repeat(64);
  await after(600_000, "received");
  expect(world.to).toBe(world.successor);
});

test("a rejected request is not repeated", async () => {
  const { after } = await answered("rejected");
  expect(await after(DAY_MS, "received")).toMatchObject({ answer: { state: "rejected" } });
});
