/**
 * Searches of a plain peer that indexes only stems, which an old release stands for. Both have the same texts under different hosts.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { gzipEach, pageRecord, warcinfo } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const WAIT = { deadlineMs: 120_000, everyMs: 150 };
const PAGES = {
  communism: ["en", "There is a centre for the history of communism in the old town."],
  community: ["en", "The community centre is open to the whole community, and to all communities."],
  education: ["en", "The education of adults takes place in the evening."],
  school: ["es", "La educación de los niños es muy importante para todos."],
  house: ["he", "אנחנו גרים בבית גדול ליד הים"],
} as const;

interface Member {
  readonly node: TestNode;
  readonly archive: NodeArchive;
}
interface Reply {
  readonly hits: readonly { readonly url: string; readonly score: number }[];
  readonly peers: readonly { readonly status: string; readonly inexact?: boolean }[];
  readonly notice?: string;
}

const open = new AsyncDisposableStack();
let released: Member;
let current: Member;

async function start(host: string, program?: string): Promise<Member> {
  const node = open.use(await startArchiveNode({ metrics: true, web: true, ...(program && { program }) }));
  const archive = open.use(new NodeArchive(node));
  const records = Object.values(PAGES).map(([language, text], at) =>
    pageRecord(`https://${host}.example/${at}`, `<html lang="${language}"><title>${host}</title><p>${text}</p></html>`),
  );
  const file = gzipEach([warcinfo(), ...records]);
  expect((await archive.upload(file)).status).toBe(201);
  await archive.searchable(sha256Of(file));
  return { node, archive };
}

beforeAll(async () => {
  const program = await releasedProgram("f827afeb");
  released = await start("released", program);
  current = await start("current");
  await addPeer(current.node, released.node);
  const words = ["peer", "add", current.node.url, "--node-id", current.node.nodeId, "--data", released.node.dataDir];
  await promisify(execFile)(process.execPath, [program, ...words]);
}, 600_000);
afterAll(() => open.disposeAsync());

const pathOf = (q: string, path = "/api/v1/search") => `${path}?q=${encodeURIComponent(q)}&timeout_ms=10000`;
const search = async ({ archive }: Member, q: string) =>
  (await archive.get(`${pathOf(q)}&collapse=none`)).json as Reply;

/** The scores of one archive's pages, by their names. */
function scoresOf({ hits }: Reply, host: string): Record<string, number> {
  const own = hits.filter(({ url }) => url.startsWith(`https://${host}.`));
  return Object.fromEntries(own.map(({ url, score }) => [Object.keys(PAGES)[Number(url.at(-1))] ?? url, score]));
}

/** One response in ten is followed by a check, and then none for half a minute. So these tests come first. */
async function firstSpotCheck(member: Member, q: string): Promise<string> {
  const result = /^archivestream_search_checked_hits_total\{result="(\w+)"\} [1-9]/m;
  const checked = async () => {
    await search(member, q);
    return result.exec(await (await fetch(`${member.node.metricsUrl}/metrics`)).text())?.[1];
  };
  return waitUntil("a hit to be checked", checked, WAIT);
}

test("the current version verifies a hit that the release found by its stem", { timeout: 300_000 }, async () => {
  expect(await firstSpotCheck(current, '"communism" whole -history')).toBe("true");
});

test.each([
  ['"communism"', ["communism"], ["communism", "community"], "ok"],
  ['centre -"communism"', ["community"], [], "partial"],
  ["educat*", ["education"], [], "partial"],
])(
  "the current version uses the release's hits for %s, and says that they are inexact",
  async (q, own, other, status) => {
    const found = await search(current, q);
    expect(Object.keys(scoresOf(found, "current")).sort()).toEqual(own);
    expect(Object.keys(scoresOf(found, "released")).sort()).toEqual(other);
    expect(found).toMatchObject({
      peers: [{ status, inexact: true }],
      notice: expect.stringContaining("stems") as string,
    });
    const { headers } = await current.archive.get(pathOf(q, "/search.csv"));
    expect(headers["results-incomplete"]).toBe(status === "ok" ? undefined : "not-all-archives");
  },
);

test.each([
  ["en", "cannot yet match quoted words"],
  ["de", "noch nicht in ihrer genauen Schreibweise"],
])("the page of results names the release in the language %s", async (language, words) => {
  const { text } = await current.archive.get(pathOf('"communism"', "/search"), { "accept-language": language });
  expect(text).toMatch(new RegExp(`<p class="notice">[^<]*${words}[^<]*<bdi title="${released.node.nodeId}">`));
});

test("words without quotes are ranked together, and need no notice", async () => {
  const found = await search(current, "history");
  expect([found.notice, found.peers[0]?.status]).toEqual([undefined, "ok"]);
  expect(scoresOf(found, "released")).toEqual(scoresOf(found, "current"));
});
