/** The HTTP API of campaigns, and its roles. Nobody has capacity, so nothing is fetched. */
import { afterAll, beforeAll, expect, test } from "vitest";
import type { CampaignStatus, Offers } from "../../../node/src/protocol/campaign-status.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let partner: MirrorArchive;
beforeAll(async () => {
  ({ owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner"));
});
afterAll(() => cleanUp.disposeAsync());

/** @param call - such as `GET campaigns` */
function client({ node }: MirrorArchive, token = node.token) {
  return async <T = unknown>(call: string, body?: object) => {
    const [method = "", path = ""] = call.split(" ");
    const headers = { authorization: `Bearer ${token}`, ...(body && { "content-type": "application/json" }) };
    const response = await fetch(`${node.webUrl}/api/v1/${path}`, { method, headers, body: JSON.stringify(body) });
    const text = await response.text();
    const isJson = response.headers.get("content-type")?.includes("json") === true;
    return { status: response.status, body: (isJson ? JSON.parse(text) : text) as T };
  };
}

test("programs create a campaign, accept it and approve its changes", async () => {
  const [atOwner, atPartner] = [client(owner), client(partner)];
  const wanted = { name: "rescue", seeds: ["a.invalid", "mailto:a@b"], capacity: 0, depth: 1, invite: [partner.id] };
  expect(await atOwner("POST campaigns", wanted)).toMatchObject({ status: 201, body: { added: 1, skipped: 1 } });
  expect(await atOwner("POST campaigns", wanted)).toMatchObject({ status: 409, body: { code: "campaign-conflict" } });
  expect((await atOwner("POST campaigns", { ...wanted, name: "other", scpoe: "Page" })).status).toBe(400);

  const [offer] = (await atPartner<Offers>("GET campaign-offers")).body.offers;
  const path = `campaign-offers/${owner.id}/rescue`;
  expect((await atPartner(`GET ${path}/seeds`)).body).toBe("a.invalid/\n");
  expect(await atPartner(`POST ${path}/acceptance`, { capacity: 0, digest: offer?.digest })).toMatchObject({
    status: 201,
    body: { name: "rescue", role: "participant", ownTerms: { capacity: 0 } },
  });

  const edited = await atOwner<CampaignStatus>("PATCH campaigns/rescue", { depth: null });
  expect(edited.body.definition?.terms).not.toHaveProperty("depth");
  expect((await atOwner("POST campaigns/rescue/seeds", { seeds: ["https://b.invalid/"] })).status).toBe(200);
  const { digest } = await partner.until("the new seed", async () => {
    const { pending } = (await atPartner<CampaignStatus>("GET campaigns/rescue")).body;
    return pending?.sites === 1 && pending;
  });
  expect((await atPartner("GET campaigns/rescue/seeds?pending=true")).body).toBe("https://b.invalid/\n");
  expect((await atPartner("POST campaigns/rescue/approval", { digest: offer?.digest })).status).toBe(409);
  expect((await atPartner("POST campaigns/rescue/approval", { digest })).body).not.toHaveProperty("pending");
  await atOwner("POST campaigns/rescue/seeds", { seeds: ["https://c.invalid/"] });
  const pending = async () => (await atPartner<CampaignStatus>("GET campaigns/rescue")).body.pending;
  await partner.until("the next seed", pending);
  expect((await atPartner("POST operations/campaign-approve", { name: "rescue" })).status).toBe(200);
  expect(await pending()).toBeUndefined();
  const terms = { capacity: 0, limits: { pages: 5 } };
  expect((await atPartner<CampaignStatus>("PUT campaigns/rescue/terms", terms)).body.ownTerms).toEqual(terms);
  expect((await atPartner("POST campaigns/rescue/commands", { action: "stop" })).status).toBe(409);

  for (const call of [atPartner, atOwner]) {
    expect((await call("DELETE campaigns/rescue")).status).toBe(204);
    expect((await call("GET campaigns/rescue")).status).toBe(404);
  }
});

test("a contributor of one collection can neither see other campaigns, nor invite, nor reach private networks", async () => {
  await owner.declare({ name: "books" });
  const grant = { name: "ada", role: "contributor", collection: "books", days: 1 } as const;
  const [contributor, administrator] = [client(owner, await owner.place.ask("token-create", grant)), client(owner)];
  const idle = { seeds: ["a.invalid"], capacity: 0 };
  await administrator("POST campaigns", { ...idle, name: "hidden", collection: "default" });
  await administrator("POST campaigns", { ...idle, name: "inner", collection: "books", networks: "private" });
  expect((await contributor("POST campaigns", { ...idle, name: "own" })).status).toBe(201);
  const { campaigns } = (await contributor<{ campaigns: CampaignStatus[] }>("GET campaigns")).body;
  expect(campaigns.map(({ name }) => name).toSorted()).toEqual(["inner", "own"]);

  const refused: readonly (readonly [string, object?])[] = [
    ["POST campaigns", { ...idle, collection: "default" }],
    ["POST campaigns", { ...idle, networks: "private" }],
    ["POST campaigns", { ...idle, session: "intranet" }],
    ["POST campaigns", { ...idle, invite: [partner.id] }],
    ["PATCH campaigns/own", { networks: ["10.0.0.0/8"] }],
    ["POST campaigns/own/commands", { action: "invite", peers: [partner.id] }],
    ["POST campaigns/inner/seeds", { seeds: ["b.invalid"] }],
    ["POST campaigns/inner/commands", { action: "start" }],
    ...["hidden", "hidden/sites", "hidden/sites.csv", "hidden/seeds", "unknown"].map(
      (path) => [`GET campaigns/${path}`] as const,
    ),
    ["DELETE campaigns/hidden"],
    ["GET campaign-offers"],
  ];
  for (const [call, body] of refused) expect((await contributor(call, body)).status, call).toBe(403);
  expect((await contributor("POST campaigns/inner/commands", { action: "pause" })).status).toBe(200);
  expect((await client(owner, "wrong")("GET campaigns")).status).toBe(401);
});

test("a campaign of the configuration file takes commands but no edits, and its headers stay secret", async () => {
  const entry = { name: "declared", collection: "default", seeds: ["https://a.invalid/"], campaign: { capacity: 0 } };
  await owner.configure({ crawls: [{ ...entry, headers: { Authorization: "Bearer hunter2" } }] });
  const call = client(owner);
  const status = await owner.until("the definition", async () => {
    const { body } = await call<CampaignStatus>("GET campaigns/declared");
    return body.definition && body;
  });
  expect(JSON.stringify(status)).not.toContain("hunter2");
  expect((await call("POST campaigns/declared/seeds", { seeds: ["b.invalid"] })).status).toBe(409);
  expect((await call("POST campaigns/declared/commands", { action: "pause" })).status).toBe(200);
  const { text } = await (await owner.user()).get("/campaigns/settings?name=declared");
  expect(text).toContain("The configuration file defines this campaign");
  expect(text).not.toContain('name="action"');
});
