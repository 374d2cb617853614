/** A node with a wrong address reports it in its log and status, based on the responses of peers. */
import { expect, test } from "vitest";
import { waitUntil } from "../../../../test/testkit/wait-until.ts";
import { OwnAddress, type OwnAddressParts } from "./own-address.ts";

type Answer = Awaited<ReturnType<OwnAddressParts["links"]["json"]>>;
const FOUND = { status: 200, body: { reached: true } };
const NOT_FOUND = {
  status: 422,
  body: { code: "endpoint-unreachable", reason: "Unproven", detail: "nobody\u0007 there" },
};

/** Polls until all responses were given, the last one several times. @returns the log and status messages */
async function reported(...answers: readonly Omit<Answer, "headers">[]) {
  const asked: unknown[] = [];
  const logged: unknown[] = [];
  const noted: (string | undefined)[] = [];
  const json: OwnAddressParts["links"]["json"] = async (_peer, { body }) => {
    asked.push(body);
    return { headers: {}, ...(answers[asked.length - 1] ?? answers.at(-1)) } as Answer;
  };
  const address = new OwnAddress({
    links: { json },
    ownNodeId: () => "this node",
    peers: () => ["a peer"],
    random: Math.random,
    logger: { warn: (fields: unknown) => logged.push(fields) } as never,
    note: (text) => noted.push(text),
    pauses: { firstMs: 1, nextMs: 1 },
  });
  await address.start();
  await waitUntil("some questions", () => asked.length > answers.length + 2, { deadlineMs: 10_000 });
  await address.stop();
  expect(asked.at(-1)).toEqual({ node_id: "this node" });
  return { logged, noted: new Set(noted) };
}

const NOT_YET_CALLED = { status: 404, body: {} };
const LOGGED = { peer: "a peer", reason: "Unproven", detail: "nobody? there" };
const NOTE = expect.stringContaining("correct that address") as string;

test("when peers cannot reach the node, their reason is logged once and the status reports it", async () => {
  expect(await reported(NOT_YET_CALLED, NOT_FOUND)).toEqual({ logged: [LOGGED], noted: new Set([NOTE]) });
});

test("once a peer has reached the node, the status ignores others that cannot", async () => {
  expect(await reported(FOUND)).toEqual({ logged: [], noted: new Set([undefined]) });
  expect(await reported(FOUND, NOT_FOUND)).toEqual({ logged: [LOGGED], noted: new Set([undefined]) });
  expect((await reported(NOT_FOUND, FOUND)).noted).toEqual(new Set([NOTE, undefined]));
});
