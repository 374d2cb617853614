/**
 * A withdrawal names the files that still show its captures, and spares those that are only said to be its versions.
 *
 * @module-tag system
 */

import { appendFile, readdir, writeFile } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { grown } from "../../testkit/samples/source-folder.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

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
  await partner.place.ask("withdraw", {
    collection: "default",
    hash: asked.sha256,
    reason: "privacy",
    askPeers: true,
    erase: true,
  });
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
  const { stderr } = await runCommandInProcess("withdraw", short.sha256, "--erase", "--data", library.place.dataDir);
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
  expect(
    await user.send(path, "/withdraw", { collection: "default", hash: long.sha256, reason: "privacy", trash: "false" }),
  ).toBe(200);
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

test.each([
  ["fitting", "n".repeat(451), undefined],
  ["longest", "n".repeat(451), "x".repeat(49)],
  ["paired", "n".repeat(450), "𠮷"],
])("the result quotes what does not fit after the warning: %s comment", async (name, sent, omitted) => {
  const short = file(name);
  await library.upload("default", short, file(name, 2));
  const accept = await requested(short);
  expect((await accept(sent + (omitted ?? ""))).omittedFromNote).toBe(omitted);
  expect(await library.api.hashes()).not.toContain(short.sha256);
  expect(await noteOn(short)).toBe(`Other files may still show some of its captures. ${sent}`);
});

test("the command that accepts a request names the other files, and what the comment loses", async () => {
  const [short, long] = [file("typed"), file("typed", 2)];
  await library.upload("default", short, long);
  await requested(short);
  const all = await library.place.ask("withdrawal-request-list", {});
  const id = all.find(({ request }) => request.file === short.sha256)?.request.id ?? "";
  const note = `${"n".repeat(451)}regards`;
  const input = { peer: partner.id, id, decision: "accept", note };
  const preview = await library.api.send("POST", "/api/v1/operations/withdrawal-request-decide.preview", input);
  expect(preview.text).toContain(JSON.stringify({ code: "comment-shortened", subject: "regards" }));
  const options = ["--note", note, "--data", library.place.dataDir];
  const { stderr } = await runCommandInProcess("request", "accept", partner.id, id, ...options);
  expect(stderr).toContain("for the peer: regards");
  expect(stderr).toContain(`archive-node withdraw ${long.sha256}`);
});

test("the preview names a shorter version that stays, because it came after the withdrawal", async () => {
  const short = file("again");
  const long = grown(short, "further");
  await library.upload("default", long);
  await othersAfter(long);
  await library.upload("default", short);
  await claim(short, long);
  const { stdout } = await runCommandInProcess(
    "withdraw",
    long.sha256,
    "--erase",
    "--dry-run",
    "--data",
    library.place.dataDir,
  );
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

test("a start removes what an interrupted comparison has left, and reports a damaged list of takedowns", async () => {
  const erased = file("interrupted");
  await library.upload("default", erased);
  await othersAfter(erased);
  const { incoming, restoredTakedowns } = dataFiles(library.place.dataDir);
  const left = ["0.part", "0.spool", `${erased.sha256}.0`];
  await library.restart(async () => {
    for (const name of left) await writeFile(`${incoming}/${name}`, erased.bytes);
    await writeFile(restoredTakedowns, '{"from":');
  });
  expect((await readdir(incoming)).filter((name) => left.includes(name))).toEqual([]);
  await expect(library.place.storedFile(erased.sha256)).rejects.toThrow();
  expect(await readdir(library.place.dataDir)).not.toContain("restored-takedowns.json");
  const { changes } = await library.place.ask("audit-list", {});
  expect(changes.map(({ subject }) => subject)).toContain(
    "files withdrawn after the backup: not all files were compared",
  );
});

test("after a rebuild, a request for an erased file waits for a decision, unless its collection is private", async () => {
  const [erased, hidden, never] = [file("rebuilt"), file("hidden"), file("never")];
  await library.place.ask("collection-add", { name: "staff", access: "Private" });
  await library.upload("default", erased, file("rebuilt", 2));
  await library.upload("staff", hidden);
  await othersAfter(erased);
  await library.place.ask("withdraw", { collection: "staff", hash: hidden.sha256, erase: true });
  await library.restart(async () => {
    expect(await runCommandInProcess("rebuild", "--data", library.place.dataDir)).toMatchObject({ exitCode: 0 });
  });
  expect(await (await requested(erased))()).toMatchObject({ isNew: true, areOtherFilesCut: true });
  expect(await noteOn(erased)).toContain("Other files may still show");
  await partner.upload("default", hidden, never);
  for (const { sha256: hash } of [hidden, never]) {
    await partner.place.ask("withdraw", {
      collection: "default",
      hash,
      reason: "privacy",
      askPeers: true,
      erase: true,
    });
    const answer = await partner.until("the response", async () => {
      await partner.place.ask("withdrawal-request-refresh", {});
      return (await partner.place.ask("withdrawal-request-list-sent", {})).find(({ request }) => request.file === hash)
        ?.answer;
    });
    expect(answer).toEqual({ state: "not-held" });
  }
});

test("the preview gives file names only in collections that the caller administers", async () => {
  const short = file("scoped");
  const [own, other] = [grown(short, "ours"), grown(short, "theirs")];
  await library.upload("default", short, own);
  await library.upload("papers", other);
  const token = await library.place.ask("token-create", {
    name: "curator",
    collection: "default",
    role: "administrator",
    days: 1,
  });
  const { text } = await library.api
    .withToken(token)
    .send("POST", "/api/v1/operations/withdraw.preview", { erase: true, collection: "default", hash: short.sha256 });
  expect(text).toContain(
    JSON.stringify({
      code: "other-file",
      subject: `default/${own.sha256}`,
      filename: `${own.word}.warc.gz`,
    }),
  );
  expect(text).toContain(JSON.stringify({ code: "other-file", subject: `papers/${other.sha256}` }));
});

test.each([
  ["huge", "space"],
  ["archived", "InvalidObjectState"],
  ["hanging", "time limit"],
])(
  "a restored archive starts if a withdrawn file is %s, and logs the cause",
  { tags: ["full"] },
  async (fault, cause) => {
    const erased = file(fault);
    const hash = erased.sha256;
    await library.upload("default", erased);
    await othersAfter(erased);
    const key = `files/${library.id}/${hash}`;
    const object = `<Key>${key}</Key><ETag>"1"</ETag><Size>${fault === "huge" ? 2 ** 52 : erased.bytes.length}</Size>`;
    let isRead = false;
    await using bucket = await startWebsite(() => ({ url }, response) => {
      if (url?.includes("list-type"))
        return void response.end(
          `<ListBucketResult><Name>backups</Name><Contents>${object}</Contents></ListBucketResult>`,
        );
      isRead = true;
      if (fault === "archived") response.writeHead(403).end("<Error><Code>InvalidObjectState</Code></Error>");
      else response.writeHead(200, { etag: '"1"' }).write(erased.bytes.subarray(0, 10));
    });
    await using folder = await tempDir("bucket-settings");
    const settings = { endpoint: bucket.url, bucket: "backups", "access-key-id": "a", "secret-access-key": "b" };
    for (const [name, value] of Object.entries(settings)) await writeFile(`${folder.path}/${name}`, value);
    const { dataDir } = library.place;
    await library.restart(async () => {
      await runCommandInProcess("rebuild", "--data", dataDir);
      const takedowns = { from: folder.path, archive: library.id, files: [{ collection: "default", hash }] };
      await writeFile(dataFiles(dataDir).restoredTakedowns, JSON.stringify(takedowns));
    });
    expect(isRead).toBe(fault !== "huge");
    const { changes } = await library.place.ask("audit-list", {});
    expect(changes.map(({ subject }) => subject)).toContain(`${hash}: not all files were compared`);
    expect(/"failure":.*/.exec(library.node.log())?.[0]).toContain(cause);
  },
);
