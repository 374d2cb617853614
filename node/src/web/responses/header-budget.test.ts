/** Replay behind a proxy with a buffer of 4 KiB for headers: nginx with its default settings, where it is installed. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { get, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  configOf,
  localWebApp,
  startedArchive,
  storeFile,
} from "../../../../test/testkit/components/archive-in-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../../../test/testkit/samples/warc-builder.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../test/testkit/wait-until.ts";

const NGINX = "/usr/sbin/nginx";
const SITE = "https://town.example/";
const TIME = "20240506070809";
const SITE_HOST = `${TIME}---town-example.localhost`;
const longUrl = (chars: number) => `${SITE}?q=${"x".repeat(chars)}`;
const MANY = Object.fromEntries(
  Array.from({ length: 300 }, (_, index) => [`X-Trace-${index}`, "y".repeat(index % 40)]),
);

const CAPTURES: readonly (readonly [url: string, status: number, headers: Readonly<Record<string, string>>])[] = [
  [longUrl(1_000), 200, {}],
  [longUrl(3_000), 200, {}],
  [longUrl(6_000), 200, {}],
  [`${SITE}policy`, 200, { "Content-Security-Policy": "a".repeat(9_000), Server: "old", "X-Notes": "n".repeat(5_000) }],
  [`${SITE}many`, 200, MANY],
  [`${SITE}type`, 200, { "Content-Type": `text/plain; a=${"b".repeat(5_000)}; charset=koi8-r` }],
  [`${SITE}name`, 200, { "Content-Disposition": `attachment; filename="${"報".repeat(1_500)}"` }],
  [`${SITE}moved`, 302, { Location: longUrl(2_800), ...MANY }],
  [`${SITE}far`, 302, { Location: longUrl(6_000) }],
];

const running = new AsyncDisposableStack();
let target: { readonly port: number } | { readonly socketPath: string };

beforeAll(async () => {
  const dir = running.use(await tempDir("header-budget"));
  const config = configOf(dir.path, [{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }]);
  const archive = await startedArchive(config);
  running.defer(() => archive.stop(AbortSignal.timeout(60_000)));
  const app = await localWebApp(archive, config);
  running.defer(() => app.close());
  const port = Number(new URL(await app.listen({ host: "127.0.0.1", port: 0 })).port);
  const records = CAPTURES.map(([uri, status, headers]) => {
    const block = httpResponse({ status, headers: { "Content-Type": "text/plain", ...headers }, body: "shown" });
    return warcRecord({ uri, date: "2024-05-06T07:08:09Z", block });
  });
  await storeFile(archive, "default", gzipEach(records));
  target = existsSync(NGINX) ? await startNginx(dir.path, port) : { port };
});
afterAll(() => running.disposeAsync());

async function startNginx(folder: string, port: number): Promise<{ readonly socketPath: string }> {
  const socketPath = join(folder, "proxy");
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((use) => `${use}_temp_path ${folder};`);
  const config = `daemon off; master_process off; pid ${folder}/pid; events {}
    http { access_log off; ${folders.join(" ")}
      server { listen unix:${socketPath};
        location / { proxy_pass http://127.0.0.1:${port}; proxy_set_header Host $http_host; } } }`;
  await writeFile(join(folder, "nginx.conf"), config);
  const nginx = spawn(NGINX, ["-e", "stderr", "-c", join(folder, "nginx.conf")], { stdio: "ignore" });
  const exited = once(nginx, "exit");
  running.defer(async () => {
    nginx.kill();
    await exited;
  });
  await waitUntil("nginx listens", () => existsSync(join(folder, "pid")), { deadlineMs: 30_000 });
  return { socketPath };
}

/** Fails if the head of the response exceeds the buffer. */
async function fetched(path: string, headers: Readonly<Record<string, string>> = {}) {
  const request = get({ host: "127.0.0.1", ...target, path, agent: false, headers: { host: "localhost", ...headers } });
  const [answer] = (await once(request, "response")) as [IncomingMessage];
  expect(`HTTP/1.1 200 OK\r\n${answer.rawHeaders.join("\r\n")}\r\n\r\n`.length).toBeLessThan(4_096);
  return { status: answer.statusCode, headers: answer.headers, text: await text(answer) };
}

const atSite = (url: string) =>
  fetched(`/.archivestream/capture?${new URLSearchParams({ for: "page", url }).toString()}`, { host: SITE_HOST });

test.each(CAPTURES.slice(0, -1).map(([url, status], index) => ({ index, url, status })))(
  "capture $index is sent in every mode, with its policies",
  async ({ url, status }) => {
    for (const mode of ["id", "mp", "im"]) {
      const answer = await fetched(`/default/${TIME}${mode}_/${url}`);
      expect(answer).toMatchObject({ status, text: "shown" });
      expect(answer.headers).toMatchObject({
        "content-security-policy": expect.stringContaining("sandbox") as string,
        "content-type": expect.stringContaining("text/plain") as string,
        "memento-datetime": "Mon, 06 May 2024 07:08:09 GMT",
      });
    }
    const { headers } = await atSite(url);
    expect(headers["archive-status"]).toBe(String(status));
    expect(headers).toHaveProperty(status === 200 ? "x-archive-orig-content-security-policy" : "archive-location");
  },
);

test("only what does not fit is left out, and counted", async () => {
  const { headers } = await fetched(`/default/${TIME}id_/${SITE}policy`);
  expect(headers).toMatchObject({ "x-archive-orig-server": "old", "x-archive-omitted-headers": "2" });
  expect(headers["link"]).toMatch(/rel="original", .*rel="timegate", .*rel="timemap".*rel="memento"/);
  const typed = await fetched(`/default/${TIME}id_/${SITE}type`);
  expect(typed.headers["content-type"]).toBe("text/plain; charset=koi8-r");
});

test("the TimeGate of a long URL keeps its target, and the original as long as it fits", async () => {
  const link = expect.stringContaining('rel="original"') as string;
  expect(await fetched(`/default/timegate/${longUrl(1_000)}`)).toMatchObject({ status: 302, headers: { link } });
  const location = `/default/${TIME}id_/${longUrl(3_000)}`;
  expect(await fetched(`/default/timegate/${longUrl(3_000)}`)).toMatchObject({ status: 302, headers: { location } });
});

test("browsers are led to a page whose URL fits no header", async () => {
  const url = longUrl(6_000);
  const browser = { accept: "text/html" };
  expect((await fetched(`/default/${TIME}mp_/${SITE}far`, browser)).text).toContain(`0;url=/default/${TIME}mp_/${url}`);
  expect((await fetched(`/default/2024/${url}`, browser)).text).toContain(`0;url=/default/${TIME}/${url}`);
  const typed = longUrl(3_500);
  expect((await fetched(`/default/?at=2024&url=${typed}`, browser)).text).toContain(`0;url=/default/2024/${typed}`);
  expect((await atSite(`${SITE}far`)).text).toBe(url.replace(SITE, `http://${SITE_HOST}/`));
});
