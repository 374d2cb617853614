/** A withdrawal names the files that still show its captures, and spares those that are only said to be its versions. */

import { appendFile } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { MirrorArchive } from "../../testkit/mirror-archives.ts";
import { runCommandInProcess } from "../../testkit/node-command.ts";
import { grown } from "../../testkit/source-folder.ts";
import { type SampleFile, sampleFile } from "../../testkit/uploads.ts";

const file = (name: string, pages = 1) => sampleFile({ name, pages });
const cleanUp = new AsyncDisposableStack();
let library: MirrorArchive;
let partner: MirrorArchive;

beforeAll(async () => {
  ({ library, partner } = await MirrorArchive.startAll(cleanUp, "library", "partner"));
  await library.place.ask("collection-add", { name: "papers", access: "Public" });
});
afterAll(() => cleanUp.disposeAsync());

async function othersAfter({ sha256 }: SampleFile) {
  const { status, headers } = await library.api.withdraw(sha256);
  expect(status).toBeLessThan(300);
  return headers["archive-other-files"];
}

/** Stores what a record from a mirror leaves behind. */
async function claim(shorter: SampleFile, longer: SampleFile, collection = "default"): Promise<void> {
  const edit = { kind: "longer-version", key: `${collection}/${shorter.sha256}`, value: longer.sha256, collection };
  const line = JSON.stringify({ ...edit, author: "", editedAt: new Date().toISOString() });
  await library.restart(() => appendFile(dataFiles(library.place.dataDir).journal, `${line}\n`));
}

/** @returns a function that accepts the partner's request */
async function requested(asked: SampleFile) {
  await partner.upload("default", asked);
  await partner.place.ask("withdraw", { collection: "default", hash: asked.sha256, reason: "privacy", askPeers: true });
  const { request } = await library.until("the request", async () => {
    await partner.place.ask("withdrawal-request-refresh", {});
    return (await library.place.ask("withdrawal-request-list", {})).find((one) => one.request.file === asked.sha256);
  });
  return (note = "") =>
    library.place.ask("withdrawal-request-decide", { peer: request.from, id: request.id, decision: "accept", note });
}

const noteOn = async ({ sha256 }: SampleFile) =>
  (await library.place.ask("withdrawal-request-list", {})).find(({ request }) => request.file === sha256)?.note;

test("the API and the command name the other files, also in a repeated call, until the page is withdrawn", async () => {
  const short = file("short");
  const [long, merged] = [grown(short, "long"), grown(file("first"), "short")];
  await library.upload("default", short, long);
  await library.upload("papers", merged);
  expect(await othersAfter(short)).toBe(`default/${long.sha256}, papers/${merged.sha256}`);
  const { stderr } = await runCommandInProcess("withdraw", short.sha256, "--data", library.place.dataDir);
  expect(stderr).toContain(`archive-node withdraw ${merged.sha256} --collection papers --trash`);
  await library.place.ask("withdraw-page", { collection: "papers", address: short.urls[0] ?? "", reason: "privacy" });
  expect(await othersAfter(short)).toBe(`default/${long.sha256}`);
});

test("all captures of a file are compared, and other content at the same URL and time does not count", async () => {
  const [large, last] = [grown(file("large", 2_100), "tail"), file("tail")];
  await library.upload("default", large, last);
  for (const _call of ["first", "repeated"]) expect(await othersAfter(large)).toBe(`default/${last.sha256}`);
  await library.upload("default", sampleFile({ name: "tail", pages: 1, padding: Buffer.from("other") }));
  expect(await othersAfter(last)).toBeUndefined();
});

test("a list that is cut short says so", async () => {
  const common = file("common");
  await library.upload("default", common, ...Array.from({ length: 21 }, (_, at) => grown(common, `end${at}`)));
  expect(
    String(await othersAfter(common))
      .split(", ")
      .slice(20),
  ).toEqual(["*"]);
});

test("the page names the other file beforehand, and does not return to the list as if all were done", async () => {
  const [short, long] = [file("paged"), file("paged", 2)];
  await library.upload("default", short, long);
  const [user, path] = [await library.user(), `/withdraw?collection=default&hash=${long.sha256}`];
  expect((await user.get(path)).text).toContain(`“${short.word}.warc.gz” at default/${short.sha256} still shows`);
  expect(await user.send(path, "/withdraw", { collection: "default", hash: long.sha256, reason: "privacy" })).toBe(200);
});

test.each(["held", "erased"])(
  "a peer's request for a file that is %s is carried out, and both sides learn that another shows its captures",
  async (state) => {
    const [short, long] = [file(state), file(state, 2)];
    await library.upload("default", short, long);
    if (state === "erased") await library.api.withdraw(short.sha256);
    const accept = await requested(short);
    expect(await accept()).toMatchObject({ isNew: true, otherFiles: [{ hash: long.sha256 }] });
    expect(await library.api.hashes()).not.toContain(short.sha256);
    expect(await noteOn(short)).toContain("Other files may still show");
  },
);

test("a peer learns nothing of other files in a private collection", async () => {
  const [short, long] = [file("secret"), file("secret", 2)];
  await library.place.ask("collection-add", { name: "closed", access: "Private" });
  await library.upload("default", short);
  await library.upload("closed", long);
  expect(await (await requested(short))()).toMatchObject({ otherFiles: [{ collection: "closed" }] });
  expect(await noteOn(short)).toBeUndefined();
});

test("false versions neither go with a withdrawn file nor prevent its withdrawal", async () => {
  const [before, named, after] = [file("before"), file("named", 2), file("after", 3)];
  await library.upload("default", before, named, after);
  await claim(before, named);
  await claim(named, after);
  await othersAfter(named);
  const held = await library.api.hashes();
  expect([before, named, after].map(({ sha256 }) => held.includes(sha256))).toEqual([true, false, true]);
});

test("a peer's request erases no file on a claim that cannot be checked", async () => {
  const [victim, unknown] = [file("victim"), file("unknown", 2)];
  await library.upload("default", victim);
  await claim(victim, unknown);
  await (await requested(unknown))();
  expect(await library.place.ask("trash-list", {})).toMatchObject([{ hash: victim.sha256, isUnreviewed: true }]);
});

test("a false version stays when its collection leaves the trash", async () => {
  const [gone, kept] = [file("gone"), file("kept", 2)];
  await library.upload("default", gone);
  await library.upload("papers", kept);
  await claim(gone, kept, "papers");
  await library.place.ask("collection-remove", { name: "papers", trash: true });
  await othersAfter(gone);
  await library.place.ask("trash-restore-collection", { collection: "papers" });
  expect(await library.api.hashes("papers")).toContain(kept.sha256);
});

test("a note that does not fit beside the warning is refused before anything is withdrawn", async () => {
  const short = file("noted");
  await library.upload("default", short, file("noted", 2));
  const accept = await requested(short);
  await expect(accept("n".repeat(452))).rejects.toThrow("451 characters");
  expect(await library.api.hashes()).toContain(short.sha256);
  await accept("n".repeat(451));
  expect(await noteOn(short)).toMatch(/^Other files.* n{451}$/);
});

test("the command that accepts a request names the other files", async () => {
  const [short, long] = [file("typed"), file("typed", 2)];
  await library.upload("default", short, long);
  await requested(short);
  const all = await library.place.ask("withdrawal-request-list", {});
  const id = all.find(({ request }) => request.file === short.sha256)?.request.id ?? "";
  const { stderr } = await runCommandInProcess("request", "accept", partner.id, id, "--data", library.place.dataDir);
  expect(stderr).toContain(`archive-node withdraw ${long.sha256}`);
});

test("the preview names a shorter version that stays, because it came after the withdrawal", async () => {
  const short = file("again");
  const long = grown(short, "further");
  await library.upload("default", long);
  await othersAfter(long);
  await library.upload("default", short);
  await claim(short, long);
  const { stdout } = await runCommandInProcess("withdraw", long.sha256, "--dry-run", "--data", library.place.dataDir);
  expect(stdout).toContain(`default/${short.sha256} still shows`);
  expect(await othersAfter(long)).toBe(`default/${short.sha256}`);
});

test("the preview of an overlapping page withdrawal also has the count of the result", async () => {
  const pages = file("overlap", 3);
  const [first = ""] = pages.urls;
  await library.upload("default", pages);
  const withdraw = async (...args: string[]) =>
    (await runCommandInProcess("withdraw-page", ...args, "--reason", "privacy", "--data", library.place.dataDir))
      .stdout;
  await withdraw(first);
  const all = first.replace(/[^/]*$/, "*");
  expect(await withdraw(all, "--dry-run")).toMatch(/This hides 2 captures.*already hidden, it covers 3\./s);
  expect(await withdraw(all)).toContain("3 captures hidden");
});
