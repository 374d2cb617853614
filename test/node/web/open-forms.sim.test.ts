/** Forms that stay open, are sent twice or leave something out. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { getFrom } from "../../testkit/clients/get-from-node.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { Administrator } from "../../testkit/federation/group-administrator.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const collection = "default";
const cleanUp = new AsyncDisposableStack();
let archive: MirrorArchive;
let partner: MirrorArchive;
beforeAll(async () => {
  ({ archive, partner } = await MirrorArchive.startAll(cleanUp, "archive", "partner"));
});
afterAll(() => cleanUp.disposeAsync());

async function opened(path: string): Promise<Administrator> {
  const user = new Administrator(archive);
  await user.open(path);
  return user;
}
const change = (address: string, fields: object) =>
  archive.place.ask("site-record-change", { collection, sites: [{ address, ...fields }] });
const recordOf = async (address: string) => (await archive.place.ask("site-record-list", { collection, address }))[0];
const formOf = (address: string) => opened(`/_site/notes?collection=default&host=${address}`);

test("a site's form keeps what a colleague has saved, and refuses a conflict", async () => {
  await change("choir.example", { title: "Choir" });
  const [first, second] = [await formOf("choir.example"), await formOf("choir.example")];
  await change("choir.example", { title: "Singers", rights: "CC0", continuesAt: { address: "sing.example" } });
  await first.press("Save", { creator: "Ann" });
  const saved = await recordOf("choir.example");
  expect(saved).toMatchObject({ title: "Singers", creator: "Ann", rights: "CC0", continuesAt: {} });
  expect(await second.press("Save", { title: "Chorus" }, 409)).toContain("Singers");
  expect(await recordOf("choir.example")).toEqual(saved);
});

test("a site's form does not add a site again that was removed", async () => {
  await change("gone.example", { title: "Gone" });
  const user = await formOf("gone.example");
  await runCommandInProcess("site", "remove", "gone.example", "--data", archive.place.dataDir);
  expect(await recordOf("gone.example")).toBeUndefined();
  await user.press("Save", {}, 409);
  expect(await recordOf("gone.example")).toBeUndefined();
});

test("a collection's form does not open it again, and a peer's form does not resume it", async () => {
  await archive.place.ask("collection-add", { name: "maps", access: "Public" });
  const maps = await opened("/collection?name=maps");
  await runCommandInProcess("collection", "set", "maps", "--access", "Private", "--data", archive.place.dataDir);
  await maps.press("Save description", { access: "Public", fullText: "on", title: "Old maps" });
  expect((await archive.place.ask("collection-show", { name: "maps" })).description).toMatchObject({
    title: "Old maps",
  });
  expect((await getFrom(archive.node, "/maps/cdx?url=a.example")).status).toBe(401);

  const peer = await opened(`/peer?id=${partner.id}`);
  const address = /<textarea[^>]*name="address"[^>]*>\s*([^<]*)/.exec(peer.page)?.[1] ?? "";
  await archive.place.ask("peer-set", { nodeId: partner.id, fields: { suspend: "true" } });
  expect(await peer.press("Save", { address, region: "north" })).toMatch(/value="north".*name="suspend"[^>]* checked/s);
});

test("a reload creates no second token", async () => {
  const user = await opened("/tokens");
  const { page } = user;
  const typed = { name: "Reloaded", role: "reader", collection: "", days: "1" };
  await user.press("Create token", typed);
  user.page = page;
  await user.press("Create token", typed, 409);
  expect(JSON.stringify(await archive.place.ask("token-list", {})).match(/"Reloaded"/g)).toHaveLength(1);
});

async function newToken(name: string, role: "reader" | "contributor") {
  const token = await archive.place.ask("token-create", { name, role, days: 1 });
  const id = (await archive.place.ask("token-list", {})).find((one) => one.name === name)?.id ?? "";
  const revoke = () => runCommandInProcess("token", "revoke", id, "--data", archive.place.dataDir);
  return { token, revoke, logIn: () => logIn({ ...archive.node, loginLink: undefined, token }) };
}

test("the address of a frame ends with the login, and with the token", async () => {
  const file = sampleFile({ name: "closed", pages: 1 });
  await archive.place.ask("collection-add", { name: "closed", access: "Private" });
  await archive.upload("closed", file);
  const [, timestamp] = (await archive.api.cdx(file.urls[0] ?? "", "closed"))[0]?.split(" ") ?? [];
  const reader = await newToken("Reader", "reader");
  const frame = async () => {
    const user = await reader.logIn();
    const ticket = /~closed\.[\w-]+/.exec((await user.get(`/closed/${timestamp}/${file.urls[0]}`)).text)?.[0];
    return { user, status: async () => (await getFrom(archive.node, `/${ticket}/2030id_/${file.urls[0]}`)).status };
  };
  const [left, stays] = [await frame(), await frame()];
  const before = await left.status();
  expect(before).toBeLessThan(400);
  expect(await left.user.send("/manage", "/logout", {})).toBe(303);
  expect([await left.status(), await stays.status()]).toEqual([401, before]);
  await reader.revoke();
  expect(await stays.status()).toBe(401);
});

test("revoking a token names the scheduled crawls that go on", async () => {
  const { token, revoke } = await newToken("Robot", "contributor");
  const response = await fetch(`${archive.node.webUrl}/api/v1/crawls`, {
    method: "POST",
    headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
    body: JSON.stringify({ collection, seed: "http://127.0.9.1:1/", schedule: "0 3 * * *" }),
  });
  const { id } = (await response.json()) as { id: string };
  expect((await revoke()).stdout).toContain(`the scheduled crawl ${id}, which it saved, goes on`);
});

test("the preview of a list that is not UTF-8 offers the encodings, and imports the chosen one", async () => {
  const file = new Blob([
    Buffer.from("URL;Title\nkhor.example;\xc3\xee\xf0\xee\xe4\xf1\xea\xee\xe9 \xf5\xee\xf0", "latin1"),
  ]);
  const user = new Administrator(archive);
  const fields = { collection, frequency: "never", file };
  user.page = (await (await archive.user()).submit("/_site/import", "/_site/import/review", fields)).text;
  expect(user.page).toMatch(/name="encoding"[^>]*>\s*<option value="windows-1252" selected/);
  const again = { ...fields, file: Buffer.from(await file.bytes()).toString("base64"), encoding: "windows-1251" };
  const person = await archive.user();
  user.page = (await person.submit("/_site/import", "/_site/import/review", { ...again, none: new Blob() })).text;
  expect(user.page).toContain("Городской хор");
  await user.press("Import");
  expect(await recordOf("khor.example")).toMatchObject({ title: "Городской хор" });
});
