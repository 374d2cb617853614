/** A takedown of one version of a file that has grown leaves its captures visible in no other. The tests build on each other. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { OPERATIONS_PATH, PREVIEW_SUFFIX } from "../../../node/src/contract/operation-calls.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { grown, sourceFolder } from "../../testkit/samples/source-folder.ts";

const file = (name: string) => sampleFile({ name, pages: 1 });
const [asked, uploaded, missed] = [file("asked"), file("uploaded"), file("missed")];
const [askedLong, uploadedLong, missedLong] = [grown(asked, "a"), grown(uploaded, "b"), grown(missed, "c")];
const cleanUp = new AsyncDisposableStack();
let library: MirrorArchive;
let partner: MirrorArchive;

beforeAll(async () => {
  ({ library, partner } = await MirrorArchive.startAll(cleanUp, "library", "partner"));
  const folder = cleanUp.use(await sourceFolder());
  await library.place.ask("collection-add", { name: "papers", access: "Public" });
  await library.upload("papers", uploaded);
  for (const one of [asked, uploaded, missed]) await folder.put(one);
  await library.configure({ sources: [{ ...folder.source, collection: "papers", inPlace: false }] });
  for (const { urls } of [asked, missed]) await library.untilShown("papers", urls[0]);
  for (const one of [askedLong, uploadedLong, missedLong]) await folder.put(one);
  const all = [askedLong, uploaded, uploadedLong, missedLong].map(({ sha256 }) => sha256).sort();
  await library.until("the replacements", async () => {
    await library.place.ask("source-check", { name: "old" });
    return String((await library.api.hashes("papers")).toSorted()) === String(all);
  });
});
afterAll(() => cleanUp.disposeAsync());

test("a peer's request for a replaced file is accepted only once the longer one is withdrawn", async () => {
  await partner.upload("default", asked);
  await partner.place.ask("withdraw", {
    collection: "default",
    hash: asked.sha256,
    reason: "privacy",
    askPeers: true,
    erase: true,
  });
  expect(await partner.place.ask("withdrawal-request-list-sent", {})).toHaveLength(1);
  const { request, answer } = await partner.until("the response", async () => {
    await partner.place.ask("withdrawal-request-refresh", {});
    return (await partner.place.ask("withdrawal-request-list-sent", {})).find((one) => one.answer !== undefined);
  });
  expect(answer).toEqual({ state: "received" });
  const accept = () =>
    library.place.ask("withdrawal-request-decide", { peer: request.from, id: request.id, decision: "accept" });
  await expect(accept()).rejects.toThrow(`withdraw ${askedLong.sha256}`);
  expect(await library.place.ask("withdrawal-request-list", {})).toMatchObject([{ state: "received" }]);
  await library.api.withdraw(askedLong.sha256, "papers");
  expect(await accept()).toMatchObject({ isNew: true });
});

test("a shorter file that stays beside the longer one goes into the trash with it, and is not withdrawn without it", async () => {
  const preview = ({ sha256: hash }: SampleFile) =>
    library.api.send("POST", `${OPERATIONS_PATH}/withdraw${PREVIEW_SUFFIX}`, {
      collection: "papers",
      hash,
      erase: true,
    });
  await library.until("the refusal", async () => (await preview(uploaded)).status === 409);
  expect((await library.api.withdraw(uploaded.sha256, "papers")).status).toBe(409);
  expect((await preview(uploadedLong)).text).toContain('"files":2');
  await library.api.withdraw(uploadedLong.sha256, "papers");
  expect(await library.api.hashes("papers")).toEqual([missedLong.sha256]);
  await library.api.withdraw(uploadedLong.sha256, "papers");
  expect(await library.place.ask("trash-list", {})).toMatchObject([{ hash: uploaded.sha256 }]);
  await library.api.withdraw(uploaded.sha256, "papers");
  expect(await library.place.ask("trash-list", {})).toEqual([]);
});

test("the withdrawal of a shorter file from another collection names this one, and applies when it leaves the trash", async () => {
  await library.configure({ sources: [] });
  await library.until("the source to go", async () => (await library.place.ask("source-list", {})).length === 0);
  await library.place.ask("collection-remove", { name: "papers", trash: true });
  await library.upload("default", missed);
  expect((await library.api.withdraw(missed.sha256)).headers["archive-still-in"]).toBe("papers");
  await library.place.ask("trash-restore-collection", { collection: "papers" });
  expect(await library.api.hashes("papers")).toEqual([]);
  expect(await library.place.ask("trash-list", {})).toMatchObject([{ hash: missedLong.sha256 }]);
});
