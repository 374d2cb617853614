/**
 * Crawls of sites that break the rules of HTTP, end bodies early, or limit the rate of requests.
 *
 * @module-tag system
 */
import { once } from "node:events";
import { readdir, readFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";

let node: ArchiveNodeProcess;
beforeAll(async () => {
  node = await startArchiveNode();
});
afterAll(() => node.stop());

const response = (body: string, ...lines: readonly string[]) =>
  ["HTTP/1.0 200 OK", "Content-Type: text/html", ...lines, "", body].join("\n");
const tooShort = (body: string, ...lines: readonly string[]) => response(body, "Content-Length: 99999", ...lines);
const slowDown = (seconds: number) => `HTTP/1.0 429 Slow down\nRetry-After: ${seconds}\n\n`;

/** @param pages - the responses to the first, second and later requests for each path; a character stands for a byte */
async function rawSite(pages: Readonly<Record<string, readonly string[]>>) {
  const asked = new Map<string, number[]>();
  const server = createServer((socket) => {
    socket.on("error", () => undefined);
    socket.once("data", (request) => {
      const path = request.toString().split(" ")[1] ?? "";
      const times = asked.get(path) ?? [];
      const all = pages[path] ?? ["HTTP/1.0 404 Not Found\n\n"];
      socket.end(all[Math.min(times.length, all.length - 1)] ?? "", "latin1");
      asked.set(path, [...times, Date.now()]);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, asked, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}

async function crawl(url: string, ...options: readonly string[]): Promise<string> {
  const { stderr } = await runCommandInProcess("crawl", url, "--delay", "0", ...options, "--data", node.dataDir);
  return stderr;
}

const read = async (path: string) => (await fetch(`${node.webUrl}${path}`)).text();
const replayed = (url: string) => read(`/default/2000id_/${url}`);

test("bodies that end early are stored as truncated, reported, searched and replayed", async () => {
  const numbers = Array.from({ length: 3_000 }, (_, index) => index).join(" ");
  const packed = gzipSync(`<title>Packed</title>bladderwrack ${numbers}`).toString("latin1").slice(0, -500);
  await using site = await rawSite({
    "/robots.txt": [tooShort("User-agent: *\nDisallow: /private\n")],
    "/": [tooShort("<a href=packed>1</a><a href=flaky>2</a><a href=cut>3</a><a href=private>4</a>", "by hand")],
    "/packed": [tooShort(packed, "Content-Encoding: gzip")],
    "/flaky": [tooShort("<p>sea"), response("<p>sea lettuce", "X-Note : a\x01b")],
    "/cut": [tooShort("<p>kelp <a href=whole>5</a>")],
    "/whole": [response("<p>kelp <a href=whole>5</a>")],
  });
  expect(await crawl(`${site.url}/`, "--scope", "host")).toContain("3 × response that was truncated");
  expect(site.asked.has("/private")).toBe(false);
  expect(await replayed(`${site.url}/flaky`)).toBe("<p>sea lettuce");
  expect(await replayed(`${site.url}/cut`)).toContain("kelp");
  expect(await read(`/default/2000mp_/${site.url}/packed`)).toContain("bladderwrack");
  await expect.poll(() => read("/api/v1/search?q=bladderwrack"), { timeout: 60_000 }).toContain("/packed");
  const entries = await readdir(join(node.dataDir, "blobs"), { recursive: true, withFileTypes: true });
  const files = entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => readFile(join(parentPath, name)));
  const records = gunzipSync(Buffer.concat(await Promise.all(files)))
    .toString("latin1")
    .split("WARC/1.1\r\n");
  const recordOf = (path: string) => records.find((record) => record.includes(`URI: ${site.url}${path}\r\n`));
  expect(recordOf("/cut")).toMatch(/WARC-Protocol: http\/1.0\r\n.*WARC-Truncated: disconnect.*\r\nHTTP\/1.0 200/s);
  expect(recordOf("/whole")).toMatch(/^(?!.*WARC-Truncated).*WARC-Type: response/s);
});

test("the report names the cause of a failure", async () => {
  await using site = await rawSite({ "/robots.txt": ["220 mail.example ESMTP\r\n"] });
  expect(await crawl(`${site.url}/`)).toContain('not-http: its response is not HTTP, and begins with "220 mail');
});

test.skipIf(!hasBrowser())("a browser gets what unruly sites send, and waits when they ask for it", async () => {
  const script = `const text = (path) => fetch("/" + path).then((one) => one.text()).catch(() => "failed");
    for (const path of ["odd", "cut", "soon", "never", "late", "after"]) document.body.append(await text(path), " ");`;
  await using site = await rawSite({
    "/": [tooShort(`<body><script type="module">${script}</script>`, "X-Note: a\x01b")],
    "/odd": [response("dulse", "Cache Control: none", "X-Note: a\x01b", "Content-Length: 5, 5")],
    "/cut": [tooShort("lav")],
    "/soon": [slowDown(1), response("laver")],
    "/never": ["HTTP/1.0 429 Slow down\n\nrefused"],
    "/late": [slowDown(11), response("wakame")],
    "/after": [response("nori")],
  });
  const report = await crawl(`${site.url}/`, "--browser");
  expect(report).toContain("2 × response that was truncated");
  expect(report).toMatch(/1 × request of a page that the site refused as too frequent.*\/never/s);
  expect(await replayed(`urn:text:${site.url}/`)).toContain("dulse failed laver refused");
  const paths = ["cut", "soon", "late", "after"];
  expect(await Promise.all(paths.map((path) => replayed(`${site.url}/${path}`)))).toEqual([
    "lav",
    "laver",
    "wakame",
    "nori",
  ]);
  const [refusedMs = 0, ...later] = [...(site.asked.get("/late") ?? []), ...(site.asked.get("/after") ?? [])];
  expect(later.map((ms) => ms - refusedMs >= 11_000)).toEqual([true, true]);
});
