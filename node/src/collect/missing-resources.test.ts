/** Which resources of an archived page are reported as missing. */
import { expect, test } from "vitest";
import { nodeClient } from "../../../test/testkit/clients/node-client.ts";
import {
  configOf,
  localWebApp,
  startedArchive,
  storeFile,
} from "../../../test/testkit/components/archive-in-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../../test/testkit/samples/warc-builder.ts";
import { tempDir } from "../../../test/testkit/temp-dir.ts";

const STOP_MS = 60_000;
/** More than is read of one page. */
const LONG = 2 * 1024 ** 2;

function record(uri: string, type: string, body: string, more: Readonly<Record<string, string>> = {}, status = 200) {
  const block = httpResponse({ status, headers: { "Content-Type": type, ...more }, body });
  return warcRecord({ uri, date: "2024-05-06T07:08:09Z", block });
}

test("resources are found through styles, frames and redirects, and only those not held are listed", async () => {
  await using dir = await tempDir("missing-resources");
  const config = configOf(dir.path, [{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }]);
  const archive = await startedArchive(config);
  const app = await localWebApp(archive, config);
  try {
    await using client = nodeClient(await app.listen({ host: "127.0.0.1", port: 0 }));
    const page = `<link rel="stylesheet" href="/site.css"><img src="/held.png"><img data-src="/late.png">
      <iframe src="/frame"></iframe><script src="/moved.js"></script><a href="/next">next</a>
      <script src="/app.js?v=3"></script>`;
    await storeFile(
      archive,
      "default",
      gzipEach([
        record("https://town.example/", "text/html; charset=utf-8", page),
        record("https://town.example/site.css", "text/css", `@font-face { src: url("/font.woff2") }`),
        record("https://town.example/held.png", "image/png", "a picture"),
        record("https://town.example/app.js", "text/javascript", "1"),
        record(
          "https://town.example/long",
          "text/html",
          `<img src="/held.png">${" ".repeat(LONG)}<img src="/late.png">`,
        ),
        record("https://town.example/frame", "text/html", `<img src="https://cdn.example/inner.png">`),
        record("https://town.example/moved.js", "text/html", "", { Location: "/v2/moved.js" }, 302),
      ]),
    );
    const path = "/api/v1/collections/default/missing";
    const { status, json } = await client.call(`${path}?url=town.example&timestamp=2024`);
    expect([status, json]).toMatchObject([200, { timestamp: "20240506070809", resources: 9, complete: true }]);
    const { missing } = json as { readonly missing: readonly { readonly url: string; readonly named_by: string }[] };
    expect(missing.map(({ url, named_by }) => `${url} of ${named_by}`).sort()).toEqual([
      "https://cdn.example/inner.png of https://town.example/frame",
      "https://town.example/font.woff2 of https://town.example/site.css",
      "https://town.example/late.png of https://town.example/",
      "https://town.example/v2/moved.js of https://town.example/moved.js",
    ]);
    expect(await client.call(`${path}?url=https://town.example/next`)).toMatchObject({ status: 404 });
    expect(await client.call(`${path}?url=https://town.example/long`)).toMatchObject({ json: { complete: false } });
  } finally {
    await app.close();
    await archive.stop(AbortSignal.timeout(STOP_MS));
  }
});
