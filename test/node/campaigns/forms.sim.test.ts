/** The forms of campaigns at an owner and a participant. Nobody has capacity, so nothing is fetched. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let partner: MirrorArchive;
beforeAll(async () => {
  ({ owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner"));
});
afterAll(() => cleanUp.disposeAsync());

type Fields = Readonly<Record<string, string | Blob>>;
const send = async (archive: MirrorArchive, path: string, fields: Fields) =>
  (await archive.user()).send("/tokens", path, fields);
const textOf = async (archive: MirrorArchive, path: string) => (await (await archive.user()).get(path)).text;
const digestIn = (page: string) => /name="digest" value="(\w+)"/.exec(page)?.[1] ?? "";
const statusOf = ({ place }: MirrorArchive, name: string) => place.ask("campaign-show", { name });

test("an uploaded list becomes a campaign, which a partner finds, accepts, approves again and leaves", async () => {
  const file = new Blob(["Title,URL\nTown,https://town.invalid/\nNews,https://news.invalid/<b>\n"]);
  const creation = { name: "rescue", scope: "Host", capacity: "0", file, [`invite-${partner.id}`]: "on" };
  expect(await textOf(owner, "/campaigns/new")).toContain(`invite-${partner.id}`);
  expect(await send(owner, "/campaigns/new", creation)).toBe(303);
  expect(await send(owner, "/campaigns/new", creation)).toBe(400);

  // The page does not wait long for a slow peer.
  await expect.poll(() => textOf(partner, "/campaigns")).toContain("Invitation from");
  for (const list of ["/crawls", "/state"]) expect(await textOf(partner, list), list).toContain("Invitation from");
  const invitation = `/campaigns/invitation?peer=${owner.id}&campaign=rescue`;
  const offer = await textOf(partner, invitation);
  expect(offer).toContain("This archive");
  for (const text of ["https://town.invalid/", "Pages on the same host", "about 400 pages"])
    expect(offer).toContain(text);
  const terms = { digest: digestIn(offer), capacity: "0", gigabytes: "1.5" };
  expect(await send(partner, invitation, { ...terms, networks: "everywhere" })).toBe(400);
  expect(await send(partner, invitation, terms)).toBe(303);
  expect((await statusOf(partner, "rescue")).ownTerms).toMatchObject({ limits: { bytes: 1.5e9 }, networks: [] });
  expect(await textOf(partner, "/crawls")).not.toContain("Invitation from");

  const [page, settings] = ["/campaign?name=rescue", "/campaigns/settings?name=rescue"];
  expect(await send(owner, settings, { action: "add-seeds", seeds: "https://late.invalid/" })).toBe(200);
  const seen = await partner.until("the new seed", async () => digestIn(await textOf(partner, page)) || undefined);
  expect(await textOf(partner, "/state")).toContain("Changes wait for approval");
  expect(await textOf(partner, "/_decisions")).toContain("has widened it");
  const wider = { action: "edit", scope: "Domain", capacity: "0", exclude: "<script>" };
  expect(await send(owner, settings, wider)).toBe(303);
  const changes = await partner.until("the wider scope", async () => {
    const text = await textOf(partner, page);
    return text.includes("Approved so far: Pages on the same host") && text;
  });
  expect(changes).toContain("<li>https://late.invalid/</li>");
  expect(changes).toContain("<code>&lt;script&gt;</code>");
  expect(await send(partner, page, { action: "approve", digest: seen })).toBe(400);
  expect(await send(partner, page, { action: "approve", digest: digestIn(changes) })).toBe(303);

  expect(await send(partner, settings, { action: "terms", capacity: "0", suspend: "on" })).toBe(303);
  expect((await statusOf(partner, "rescue")).ownTerms).toMatchObject({ suspend: true, limits: {} });
  expect(await send(partner, settings, { action: "leave" })).toBe(303);
  expect(await send(owner, settings, { action: "uninvite", peer: partner.id })).toBe(303);
  expect((await statusOf(owner, "rescue")).definition?.invited).toEqual([]);
  expect(await send(owner, settings, { action: "delete" })).toBe(303);
  expect((await (await owner.user()).get(page)).status).toBe(404);
});

test("the owner sets and removes the limits of each participant", async () => {
  const settings = "/campaigns/settings?name=limited";
  const creation = { name: "limited", capacity: "0", seeds: "a.invalid", pages: "500", gigabytes: "1.5" };
  expect(await send(owner, "/campaigns/new", creation)).toBe(303);
  const form = await textOf(owner, settings);
  const shown = ["pages", "gigabytes", "hours"].map(
    (name) => new RegExp(`name="${name}"[^>]*value="(.*?)"`).exec(form)?.[1],
  );
  expect(shown).toEqual(["500", "1.5", ""]);
  expect(form).toContain(">This archive</option>");
  expect(await send(owner, settings, { action: "edit", capacity: "0", pages: "", gigabytes: "2" })).toBe(303);
  expect(await textOf(owner, "/campaign?name=limited")).toContain("<dt>Limits of each participant</dt><dd>2.0 GB</dd>");
  expect(await send(owner, settings, { action: "delete" })).toBe(303);
});

test("a draft creates nothing, and a form without the token of the session is refused", async () => {
  const seeds = Array.from({ length: 10_000 }, (_, at) => `https://site-${at}.invalid/`).join("\n");
  expect(await send(owner, "/campaigns/draft", { seeds })).toBe(200);
  const creation = { name: "forged", capacity: "0", seeds: "a.invalid", file: new Blob([]) };
  expect(await send(owner, "/campaigns/new", { ...creation, form: "guessed" })).toBe(403);
  expect(await send(owner, "/campaigns/new", { ...creation, file: new Blob(["b.invalid"]) })).toBe(400);
  expect(await owner.place.ask("campaign-list", {})).toEqual([]);
});
