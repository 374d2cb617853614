/**
 * Queries to many live, authenticated peers, most of which send invalid responses of various kinds. The healthy ones
 * are found, no query exceeds its deadline, and the node's memory does not grow.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { type NodeClient, nodeClient } from "../../testkit/clients/node-client.ts";
import { BAD_RESPONSES, type BadResponse } from "../../testkit/federation/bad-responses.ts";
import { nodeWithPeers } from "../../testkit/federation/node-with-peers.ts";
import { type ScriptedPeer, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { onePageResponse } from "../../testkit/search/one-page-archives.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const IS_FULL = process.env["ARCHIVE_TEST_FULL"] !== undefined;
const CROWD: Readonly<Record<BadResponse | "well", number>> = IS_FULL
  ? { silent: 10, dripping: 10, resetting: 5, garbling: 5, flooding: 5, well: 15 }
  : { silent: 3, dripping: 3, resetting: 1, garbling: 1, flooding: 1, well: 5 };
const QUESTIONS = IS_FULL ? 1_000 : 20;
/** So short that no peer is penalised for a timeout. */
const BUDGET_MS = 600;
/** Guarantee: the response arrives at most this long after the deadline. */
const GRACE_MS = 50;
const MAX_GROWTH_BYTES = 100_000_000;
const MEET_MS = 120_000;
const TEST_MS = IS_FULL ? 1_200_000 : 300_000;

async function crowd(cleanUp: AsyncDisposableStack): Promise<ReadonlyMap<string, ScriptedPeer>> {
  const kinds = Object.entries(CROWD).flatMap(([kind, count]) =>
    Array.from({ length: count }, (_none, n) => [kind, n]),
  );
  const peers = new Map<string, ScriptedPeer>();
  for (const [kind, n] of kinds as [BadResponse | "well", number][]) {
    const peer = await scriptedPeer({
      answer: (request, response) => {
        if (request.method === "HEAD") response.writeHead(200).end();
        else if (request.url?.endsWith("/search") !== true) response.writeHead(404).end();
        else if (kind !== "well") BAD_RESPONSES[kind](response);
        else
          response
            .writeHead(200, { "content-type": "application/json" })
            .end(JSON.stringify(onePageResponse(`well${n}`)));
      },
    });
    peers.set(`${kind}${n}`, cleanUp.use(peer));
  }
  return peers;
}

async function search(client: NodeClient, token: string): Promise<FederatedResponse> {
  const path = `/api/v1/search?q=word&timeout_ms=${BUDGET_MS}&limit=50`;
  const { status, json, text } = await client.call(path, { headers: { authorization: `Bearer ${token}` } });
  expect(status, text).toBe(200);
  return json as FederatedResponse;
}

/** Time that the node's main thread spent waiting for a CPU since its start, milliseconds. */
async function waitedMs(pid: number): Promise<number> {
  const [, waitedNs] = (await readFile(`/proc/${pid}/task/${pid}/schedstat`, "utf8")).split(" ");
  return Number(waitedNs) / 1_000_000;
}

async function memoryOf(pid: number): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, "utf8");
  return Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]) * 1_024;
}

test("results of healthy peers arrive among many faulty ones", { timeout: TEST_MS }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const peers = await crowd(cleanUp);
  const node = await nodeWithPeers(peers.values(), cleanUp);
  const client = cleanUp.use(nodeClient(node.url, { ca: node.caPem }));
  const nameOf = new Map([...peers].map(([name, { nodeId }]) => [nodeId, name]));
  const answers: FederatedResponse[] = [];
  /**
   * Latency of each response, minus the time the node waited for a CPU. On a busy machine this underestimates, because
   * the node also waits before and after the query.
   */
  const tookMs: number[] = [];
  const wellHeard = (answer: FederatedResponse | undefined): number =>
    (answer?.peers ?? []).filter(({ node_id, status }) => status === "ok" && nameOf.get(node_id)?.startsWith("well"))
      .length;
  const ask = async (): Promise<boolean> => {
    const before = await waitedMs(node.pid);
    const answer = await search(client, node.token);
    answers.push(answer);
    tookMs.push(Math.round(answer.tookMs - ((await waitedMs(node.pid)) - before)));
    return wellHeard(answers.at(-1)) === CROWD.well;
  };
  // They are mixed with fifteen faulty peers, which the node first has to identify.
  await waitUntil("all that are well to be heard at once", ask, { deadlineMs: MEET_MS, everyMs: 20 });
  const met = answers.length;
  const before = await memoryOf(node.pid);
  while (answers.length < met + QUESTIONS) await ask();
  const growth = (await memoryOf(node.pid)) - before;
  console.log(`well and heard: ${answers.map(wellHeard).join(" ")}; ms: ${tookMs.join(" ")}; grew by ${growth} bytes`);
  const later = answers.slice(met);
  expect(later.filter((answer) => wellHeard(answer) >= CROWD.well - 1).length).toBeGreaterThan(QUESTIONS / 2);
  expect(later.filter(({ hits }) => hits.length >= CROWD.well - 1).length).toBeGreaterThan(QUESTIONS / 2);
  expect(tookMs.filter((ms) => ms > BUDGET_MS + GRACE_MS)).toEqual([]);
  expect(growth).toBeLessThan(MAX_GROWTH_BYTES);
});
