/** Crawls are added, changed and removed in the configuration file of a running node. The tests build on each other. */
import { rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { startWebsite, type Website } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 60_000 };
const PAGE = "<title>Ferns</title><p>The maidenhair spleenwort grows on walls.</p>";

const cleanUp = new AsyncDisposableStack();
let folder: string;
let site: Website;
let node: TestNode;
let person: LoggedIn;

async function replace(name: string, text: string): Promise<void> {
  await writeFile(join(folder, "next"), text);
  await rename(join(folder, "next"), join(folder, name));
}
const configure = (...crawls: readonly object[]) => replace("config.json", JSON.stringify({ crawls }));
const common = { collection: "default", scope: "Page", delayMs: 0 };
const endless = () => ({ ...common, name: "endless", seeds: [`${site.url}/silent`], perHost: 4 });
const listed = () => ({ ...common, name: "listed", seedsFile: join(folder, "seeds"), collection: "later", perHost: 4 });
const shows = (name: string, text: string) =>
  waitUntil(`${name}: ${text}`, async () => (await person.get(`/crawl?id=${name}`)).text.includes(text), SOON);
const act = async (name: string, action: string) =>
  expect(await person.send(`/crawl?id=${name}`, `/crawl?id=${name}`, { action })).toBe(303);
const requests = (path: string) => site.asked.filter((asked) => asked === path).length;
const requested = (path: string, times: number) => waitUntil(path, () => requests(path) === times, SOON);

beforeAll(async () => {
  folder = cleanUp.use(await tempDir("live-crawls")).path;
  site = cleanUp.use(await startWebsite({ "/silent": () => undefined, "/first": PAGE, "/second": PAGE }));
  await configure();
  const args = ["--config", join(folder, "config.json")];
  node = cleanUp.use(await startTestNode({ dataDir: join(folder, "data"), args }));
  person = await logIn(node);
}, SOON.deadlineMs);
afterAll(() => cleanUp.disposeAsync());

test("a new crawl waits for its collection and its seed file, and follows the file without disturbing another", async () => {
  await configure(endless(), listed());
  await requested("/silent", 1);
  await shows("listed", "there is no collection “later”");
  expect(await person.send("/collection", "/collection", { name: "later", access: "Public", embargo: "0" })).toBe(303);
  await shows("listed", "Waiting for the list of URLs");
  await replace("seeds", `${site.url}/first`);
  await shows("listed", "Finished");
  await replace("seeds", `${site.url}/second`);
  await requested("/second", 1);
  await shows("listed", "Finished");
  expect([requests("/first"), requests("/silent")]).toEqual([1, 1]);
});

test("a configured crawl can be paused, resumed, stopped and repeated, and ends with its entry", async () => {
  await act("endless", "pause");
  await shows("endless", "Paused");
  await act("endless", "resume");
  await requested("/silent", 2);
  await act("endless", "stop");
  await shows("endless", "Stopped");
  await act("endless", "repeat");
  await requested("/silent", 3);
  await configure(listed());
  await waitUntil("its removal", async () => (await person.get("/crawl?id=endless")).status === 404, SOON);
  await act("listed", "repeat");
  await requested("/second", 2);
  await configure(listed(), endless());
  await requested("/silent", 4);
});
