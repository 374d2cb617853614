/** The image of a collection: what is accepted, who sees it, and that replicas and a rebuild have it. */
import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { pngImage } from "../../testkit/samples/png-image.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const PATH = "/collection/image?name=maps";
/** Close to the limit, and several journal lines long. */
const LARGE = pngImage(990, 1_000, randomBytes(990_000));

test("an image is checked by content, follows the access of its collection, and survives a rebuild", async () => {
  await using dir = await tempDir("collection-image");
  {
    await using node = await startTestNode({ dataDir: dir.path });
    const person = await logIn(node);
    const send = (path: string, fields: Record<string, string | Blob>) => person.send("/collection", path, fields);
    const upload = (bytes: Buffer | string, more = {}) =>
      send(PATH, { image: new Blob([Buffer.from(bytes)], { type: "image/png" }), ...more });
    const anonymous = (init?: RequestInit) => fetch(`${node.webUrl}${PATH}`, init);
    await send("/collection", { name: "maps", access: "Private", do: "save" });

    expect(await upload('<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>')).toBe(400);
    expect(await upload(pngImage(1_100, 1_000, randomBytes(1_100_000)))).toBe(400);
    expect(await upload(pngImage(1, 1), { form: "forged" })).toBe(403);
    expect((await anonymous({ method: "POST", body: new FormData() })).status).toBe(401);
    expect((await person.get(PATH)).status).toBe(404);

    expect(await upload(pngImage(1, 1))).toBe(303);
    expect((await person.get("/")).text).toContain(`<img class="cover" src="${PATH}`);
    expect((await anonymous()).status).toBe(401);
    expect(await send("/collection/image/remove?name=maps", {})).toBe(303);
    expect((await person.get("/")).text).not.toContain('<img class="cover"');

    expect(await upload(LARGE)).toBe(303);
    await send("/collection", { name: "maps", access: "Public", do: "save" });
  }
  expect(await runCommandInProcess("rebuild", "--data", dir.path)).toMatchObject({ exitCode: 0 });
  await using node = await startTestNode({ dataDir: dir.path });
  const response = await fetch(`${node.webUrl}${PATH}`);
  expect(LARGE.equals(Buffer.from(await response.arrayBuffer()))).toBe(true);
  expect(Object.fromEntries(response.headers)).toMatchObject({
    "content-type": "image/png",
    "x-content-type-options": "nosniff",
    "content-security-policy": "default-src 'none'; sandbox",
  });
  const headers = { "if-none-match": response.headers.get("etag") ?? "" };
  expect((await fetch(`${node.webUrl}${PATH}`, { headers })).status).toBe(304);
}, 120_000);
