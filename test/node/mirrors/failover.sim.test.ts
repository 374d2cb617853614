/**
 * A replica that lacks the last takedowns becomes the primary of an archive whose collection has a holder.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { getFrom } from "../../testkit/clients/get-from-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { world } from "../../testkit/simulation/world.ts";

const file = sampleFile({ name: "town", pages: 3 });
const withdrawn = sampleFile({ name: "withdrawn", pages: 1 });
const [page = "", excluded = "", kept = ""] = file.urls;
const RESTRICTED = [page, excluded, withdrawn.urls[0] ?? ""];

/** The holder has consented in advance to everything. `partner` holds nothing. */
async function archiveWithHolder(cleanUp: AsyncDisposableStack) {
  const { holder, partner } = await MirrorArchive.startAll(cleanUp, "holder", "partner");
  const archive = cleanUp.use(await operatedArchive(2));
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  const [atZero] = await Promise.all([zero.start(), one.start()]);
  const owner = zero.place.node.nodeId;
  for (const { place } of [holder, partner]) {
    await zero.place.addPeer(place);
    await place.addPeer(zero.place);
  }
  await zero.place.ask("collection-add", { name: "town", access: "Public" });
  await zero.place.ask("collection-add", { name: "secret", access: "Private", custodians: [holder.id] });
  const consent = { deletions: true, fewerCopies: true, opening: true, custodians: true };
  for (const name of ["town", "secret"]) {
    await holder.place.ask("mirror-add", { name, peer: owner, collection: name, consent });
    await holder.untilMirror(name, { state: "Following" });
  }
  for (const { bytes } of [file, withdrawn]) await atZero.upload(bytes, "town");
  for (const url of RESTRICTED) await holder.untilShown("town", url);
  await world.pass("10s");

  const restrict = async () => {
    await zero.place.ask("withdraw-page", { collection: "town", address: page, reason: "court order" });
    await zero.place.ask("withdraw", { collection: "town", hash: withdrawn.sha256, erase: true });
    await zero.place.ask("collection-save", { name: "town", access: "Public", embargoSeconds: 0, exclude: [excluded] });
    for (const url of RESTRICTED) await holder.untilShown("town", url, false);
  };
  const primary = { term: 1, name: one.name, url: one.url };
  const promote = async (how: "automatic" | "forced" = "automatic") => {
    await archive.publish({ primary: { ...primary, state: "Starting", isFailover: how === "automatic" } });
    await one.until("to be the primary", ({ member, phase }) => member === "primary" && phase === "Serving");
    await archive.publish({ primary: { ...primary, state: "Active" } });
  };
  /** In Kubernetes, the Service leads peers to the new primary. */
  const redirect = ({ place }: MirrorArchive) => place.addPeer(one.place);
  return { holder, partner, zero, one, restrict, promote, redirect };
}

const get = ({ place }: Pick<OperatedMember, "place">, path: string) => getFrom(place.node, path);

/** Those of the pages that a reader without a login finds. */
async function shownAt(at: Pick<OperatedMember, "place">, urls: readonly string[]): Promise<readonly string[]> {
  const shown: string[] = [];
  for (const url of urls) if ((await get(at, `/town/cdx?url=${url}`)).body.includes("text/html")) shown.push(url);
  return shown;
}

async function unansweredAt({ until }: OperatedMember): Promise<string> {
  const { problems = [] } = await until("to report", () => true);
  return problems.flatMap(({ code, message }) => (code === "holder-unanswered" ? message : [])).join();
}

test("readers get 503 until the holder was asked, and the collection then opens without it", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { holder, partner, zero, one, promote, redirect } = await archiveWithHolder(cleanUp);
  await zero.place.kill();
  world.partition([one.place], [holder.place]);
  await promote();
  await redirect(partner);

  const paths = [
    "/town/",
    `/town/2030id_/${kept}`,
    `/town/cdx?url=${kept}`,
    `/town/timemap/link/${kept}`,
    `/web/2030id_/${kept}`,
    `/cdx/search/cdx?url=${kept}`,
    "/api/v1/collections",
    `/api/v1/collections/town/warcs/${file.sha256}/content`,
  ];
  for (const path of paths) {
    const { status, headers } = await get(one, path);
    expect([path, status, headers["retry-after"]]).toEqual([path, 503, "5"]);
  }
  const atOne = cleanUp.use(new NodeArchive(one.place.node));
  expect((await atOne.get(`/api/v1/federation/captures?url=${kept}`)).status).toBe(503);
  expect((await atOne.cdx(kept, "town")).length, "for staff").toBe(1);
  for (const name of ["secret", "unknown"]) expect((await get(one, `/${name}/cdx?url=${kept}`)).status).toBe(401);
  expect((await get(one, `/default/cdx?url=${kept}`)).status).toBe(200);
  const search = async (at: Pick<OperatedMember, "place">, more = "") =>
    JSON.parse((await get(at, `/api/v1/search?q=${file.word}${more}`)).body) as object;
  const partial = { total: 0, totalIsLowerBound: true, coverage: { local: { status: "partial" } } };
  for (const more of ["", "&collection=town"]) expect(await search(one, `&scope=local${more}`)).toMatchObject(partial);
  expect(await search(one, "&scope=local&collection=default")).toMatchObject({ totalIsLowerBound: false });
  expect((await get(one, `/search?q=${file.word}&scope=local`)).body).toContain("unavailable for a few seconds");
  const { peers } = (await search(partner)) as { peers: readonly { node_id: string; status: string }[] };
  expect(peers.find(({ node_id }) => node_id === one.place.node.nodeId)?.status).toMatch(/^(partial|timeout)$/);

  await world.pass("10s");
  expect(await shownAt(one, [kept])).toEqual([kept]);
  expect((await get(one, `/secret/cdx?url=${kept}`)).status).toBe(401);
  expect(await search(one, "&scope=local")).toMatchObject({ total: 3, totalIsLowerBound: false });
  await one.place.end();
  await one.start();
  await world.pass("30s");
  expect(await unansweredAt(one)).toMatch(/"town" is open, but these holders have not responded/);
  world.heal();
  await redirect(holder);
  await holder.until("the warning to end", async () => (await unansweredAt(one)) === "");
});

test("a holder that responds keeps the new primary from ever showing what it lacked", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { holder, zero, one, restrict, promote } = await archiveWithHolder(cleanUp);
  world.partition([zero.place], [one.place]);
  await restrict();
  await zero.place.kill();
  await promote();
  await holder.until("the collection to open", async () => {
    expect(await shownAt(one, RESTRICTED)).toEqual([]);
    return (await shownAt(one, [kept])).length === 1;
  });
  expect([await shownAt(one, RESTRICTED), await unansweredAt(one)]).toEqual([[], ""]);
});

test("a replica that was down for long opens the collection only when a holder has responded", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { holder, zero, one, restrict, promote } = await archiveWithHolder(cleanUp);
  await one.place.end();
  await restrict();
  await Promise.all([zero.place.kill(), holder.stop()]);
  await world.skip("6m");
  await one.start();
  await promote();
  await world.pass("60s");
  expect((await get(one, `/town/cdx?url=${kept}`)).status).toBe(401);
  await holder.start();
  await holder.until("the collection to open", async () => (await shownAt(one, [kept])).length === 1);
  expect(await shownAt(one, RESTRICTED)).toEqual([]);
});

test("after a forced promotion, the collection opens only when a holder has responded", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { holder, zero, one, restrict, promote } = await archiveWithHolder(cleanUp);
  world.partition([zero.place], [one.place]);
  await restrict();
  await Promise.all([zero.place.kill(), holder.stop()]);
  await promote("forced");
  await world.pass("60s");
  expect((await get(one, `/town/cdx?url=${kept}`)).status).toBe(401);
  await holder.start();
  await holder.until("the collection to open", async () => (await shownAt(one, [kept])).length === 1);
  expect(await shownAt(one, RESTRICTED)).toEqual([]);
});

const RETURNS = (["stopped", "cut off", "cut off, with a relay"] as const).flatMap((absence) =>
  (["holder", "former primary"] as const).map((first) => [absence, first] as const),
);

test.each(RETURNS)(
  "lost takedowns stay in force at a holder that was %s; the %s returns first",
  async (absence, first) => {
    await using cleanUp = new AsyncDisposableStack();
    const { holder, partner, zero, one, restrict, promote, redirect } = await archiveWithHolder(cleanUp);
    // A second holder misses the takedowns too, and passes on the records of the new primary.
    const hasRelay = absence === "cut off, with a relay";
    if (hasRelay) {
      await partner.place.ask("mirror-add", { name: "town", peer: zero.place.node.nodeId, collection: "town" });
      await partner.untilShown("town", page);
      await world.pass("10s");
      await partner.stop();
    }
    world.partition([zero.place], [one.place]);
    await restrict();
    await Promise.all([zero.place.kill(), holder.stop()]);
    world.partition([one.place], [zero.place, holder.place]);
    if (hasRelay) await partner.start();
    else if (absence === "cut off") await holder.start();
    await promote();
    await redirect(partner);
    await world.pass("10s");
    expect(await shownAt(one, RESTRICTED), "the new primary lacks them").toEqual(RESTRICTED);

    // Each change makes the new primary sign a record that lacks the takedowns.
    const later = sampleFile({ name: "later", pages: 1 });
    const [added = ""] = later.urls;
    expect((await cleanUp.use(new NodeArchive(one.place.node)).upload(later.bytes, "town")).status).toBe(201);
    await world.pass("10s");
    await one.place.ask("withdraw-page", { collection: "town", address: kept, reason: "asked" });
    await world.pass("10s");

    const openings = async () => (await holder.mirror("town")).pending.filter(({ kind }) => kind === "opening");
    const watchHolder = async () => {
      for (let step = 0; step < 120; step += 1) {
        expect(await shownAt(holder, RESTRICTED)).toEqual([]);
        // It may say that the owner lacks them, but never that the owner has ended them.
        expect((await openings()).filter((one) => !("mayBeLost" in one))).toEqual([]);
        await world.pass("0.25s");
      }
    };
    if (hasRelay) {
      await partner.untilShown("town", kept, false);
      await holder.start();
      await watchHolder();
      await holder.untilShown("town", kept, false);
      await watchHolder();
    }
    const returnHolder = async () => {
      world.heal();
      if (absence === "stopped") await holder.start();
      await redirect(holder);
      await watchHolder();
      await holder.untilShown("town", added);
    };
    const returnPrimary = async () => {
      if (first !== "holder") world.partition([one.place], [holder.place]);
      await zero.start();
      await zero.until("to follow", ({ member, behind }) => member === "replica" && behind === 0);
    };
    for (const step of first === "holder" ? [returnHolder, returnPrimary] : [returnPrimary, returnHolder]) {
      await step();
      await holder.until("the takedowns at the new primary", async () => (await shownAt(one, RESTRICTED)).length === 0);
    }
    await watchHolder();
    for (const at of [zero, one, holder, ...(hasRelay ? [partner] : [])])
      expect(await shownAt(at, [...RESTRICTED, kept, added])).toEqual([added]);
    expect([await unansweredAt(one), await openings()]).toEqual(["", []]);

    // A restriction that the owner really ends is still lifted.
    await one.place.ask("collection-save", { name: "town", access: "Public", embargoSeconds: 0, exclude: [] });
    await holder.untilShown("town", excluded);
  },
);
