/**
 * A node serves the files of a folder from where they are, whatever happens to them there.
 *
 * @module-tag system
 */

import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import {
  appendFile,
  chmod,
  copyFile,
  link,
  mkdir,
  readdir,
  rename,
  rm,
  symlink,
  utimes,
  writeFile,
} from "node:fs/promises";
import { dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { afterAll, beforeAll, expect, test } from "vitest";
import { sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { type InPlaceNode, inPlaceNode } from "../../testkit/nodes/in-place-node.ts";
import { waczFile } from "../../testkit/samples/wacz-builder.ts";
import { arcHeader, arcRecord, gzipEach, httpResponse, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { runsWithoutError } from "../../testkit/volumes/no-hard-links.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 60_000 };
const LONG_AGO = new Date("2020-01-01T00:00:00Z");
const urlOf = (name: string) => `https://${name}.example/`;
const plain = (name: string, text = name) => pageRecord(urlOf(name), `<html><p>${text}</p></html>`);
const warc = (name: string) => gzipEach([plain(name)]);

const UNSHARE = ["unshare", "--mount"] as const;
const canMount = runsWithoutError(() => execFileSync(UNSHARE[0], [UNSHARE[1], "nsenter", "-V"], { stdio: "ignore" }));

const cleanUp = new AsyncDisposableStack();
let root: string;
let node: InPlaceNode;

beforeAll(async () => {
  root = cleanUp.use(await tempDir("in-place")).path;
  node = cleanUp.use(await inPlaceNode({ allowInBrowser: { folders: [root] } }, { launcher: canMount ? UNSHARE : [] }));
});
afterAll(() => cleanUp.disposeAsync());

/** Writes files that count as complete, by their paths below the root. */
async function put(files: Readonly<Record<string, Uint8Array | string>>): Promise<void> {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(at(path)), { recursive: true });
    await writeFile(at(path), content);
    await utimes(at(path), LONG_AGO, LONG_AGO);
  }
}
const at = (path: string) => join(root, path);
const add = (name: string) => node.add(name, { folder: at(name) });
const statusOf = async (name: string) => (await node.replay(urlOf(name))).status;

test("WARC, ARC and WACZ files are replayed, searched and downloaded from a read-only folder", async () => {
  const sample = sampleFile({ name: "kinds", pages: 3 });
  const packed = plain("packed");
  await put({
    "kinds/2020/sample.warc.gz": sample.bytes,
    "kinds/plain.warc": plain("plain"),
    "kinds/old.arc": Buffer.concat([arcHeader(), arcRecord(urlOf("arc"), httpResponse({ body: "arc" }))]),
    "kinds/crawl.wacz": await waczFile({ "archive/a.warc": packed, "archive/b.warc.gz": warc("second") }),
    "kinds/outer.wacz": await waczFile({ "inner.wacz": await waczFile({ "archive/c.warc.gz": warc("nested") }) }),
    "kinds/broken.warc.gz": "no archive",
    "kinds/._plain.warc": "attributes",
    "kinds/.snapshot/daily.0/deleted.warc": plain("deleted"),
  });
  await chmod(at("kinds"), 0o555);
  cleanUp.defer(() => chmod(at("kinds"), 0o755));
  const { inPlace, problems } = await add("kinds");
  expect(inPlace).toMatchObject({ files: 5, pendingFiles: 0, missingFiles: 0 });
  expect(problems).toEqual([expect.stringMatching(/^problems with broken.warc.gz \(not stored: no WARC/)]);
  for (const name of ["plain", "arc", "packed", "second", "nested"])
    expect((await node.replay(urlOf(name))).text).toContain(name);
  await node.archive.searchable(sample.sha256);
  expect(await node.archive.search(sample.word)).toHaveLength(3);
  expect((await node.archive.content(sha256Of(plain("plain")))).text).toBe(plain("plain").toString());
  expect((await node.archive.content(sha256Of(packed), "default", { range: "bytes=5-" })).text).toBe(
    packed.toString("utf8", 5),
  );
  expect(await node.ownFiles()).toEqual([]);

  expect((await node.archive.withdraw(sample.sha256)).status).toBe(204);
  expect((await node.check("kinds")).inPlace?.files).toBe(4);
  expect(await node.archive.cdx(sample.urls[0] ?? "")).toEqual([]);
  expect(await readdir(at("kinds/2020"))).toEqual(["sample.warc.gz"]);
});

test.for([true, false])(
  "a file that is created at its final size waits until it is filled (in place: %s)",
  async (inPlace) => {
    const name = `sized-${inPlace}`;
    const whole = Buffer.concat([warc(name), warc(`${name}-end`)]);
    await put({ [`${name}/a.warc.gz`]: Buffer.from(whole).fill(0, warc(name).length + 20) });
    await node.archive.send("PUT", `/api/v1/sources/${name}`, {
      collection: "default",
      inPlace,
      from: { folder: at(name) },
    });
    expect((await node.checked(name)).problems).toEqual([expect.stringMatching(/being written|unfinished copy/)]);
    await put({ [`${name}/a.warc.gz`]: whole });
    expect(await node.check(name)).toMatchObject({ state: "current", problems: [] });
    for (const page of [name, `${name}-end`]) expect(await node.archive.cdx(urlOf(page))).toHaveLength(1);
    await node.archive.withdraw(sha256Of(whole));
  },
);

test("moved and renamed files are recognised, and a reader who misses one starts the search", async () => {
  await put({ "moves/a/renamed.warc.gz": warc("renamed"), "moves/b/copied.warc": plain("copied") });
  await add("moves");
  const hashes = await node.archive.hashes();
  await rename(at("moves/a/renamed.warc.gz"), at("moves/other.warc.gz"));
  await copyFile(at("moves/b/copied.warc"), at("moves/copy.warc"));
  await utimes(at("moves/copy.warc"), LONG_AGO, LONG_AGO);
  await rm(at("moves/b"), { recursive: true });
  await waitUntil("both", async () => (await statusOf("renamed")) === 200 && (await statusOf("copied")) === 200, SOON);
  expect(await node.check("moves")).toMatchObject({ state: "current", inPlace: { files: 2, missingFiles: 0 } });
  expect(await node.archive.hashes()).toEqual(hashes);
  expect(node.log()).not.toContain("a stored file is missing or damaged");
});

test("an unreachable folder and an empty mount point lose nothing", async () => {
  await put({ "mounts/top.warc.gz": warc("top"), "mounts/disk/below.warc.gz": warc("below") });
  await add("mounts");
  await rename(at("mounts/disk"), at("unmounted"));
  await mkdir(at("mounts/disk"));
  await node.check("mounts");
  expect((await node.check("mounts")).inPlace).toMatchObject({
    missingFiles: 0,
    unreachable: expect.stringContaining("disk") as unknown,
  });
  expect([await statusOf("top"), await statusOf("below")]).toEqual([200, 503]);
  await put({ "mounts/disk/NOT_MOUNTED": "" });
  await node.check("mounts");
  expect((await node.check("mounts")).inPlace).toMatchObject({ missingFiles: 0 });
  await rm(at("mounts/disk/NOT_MOUNTED"));
  await rename(at("unmounted"), at("mounts/disk"));
  expect((await node.check("mounts")).state).toBe("current");

  await rename(at("mounts"), at("unmounted"));
  expect(await node.check("mounts")).toMatchObject({
    state: "failed",
    inPlace: { files: 2, unreachable: expect.stringContaining("there is no such folder") as unknown },
  });
  await mkdir(at("mounts"));
  expect((await node.check("mounts")).inPlace).toMatchObject({
    files: 2,
    unreachable: expect.stringContaining("no archive files") as unknown,
  });
  expect(await statusOf("top")).toBe(503);
  await rename(at("unmounted"), at("mounts"));
  expect([await statusOf("top"), await statusOf("below")]).toEqual([200, 200]);
  expect((await node.check("mounts")).inPlace?.unreachable).toBeUndefined();
  expect(node.log()).not.toContain("a stored file is missing or damaged");
});

test.skipIf(!canMount)("files that are written into a mount point do not make those of its volume lost", async () => {
  const inNode = (...command: string[]) => execFileSync("nsenter", ["-t", String(node.pid), "--mount", ...command]);
  await put({ "first.warc.gz": warc("mounted") });
  for (const name of ["volume", "point"]) await mkdir(at(name));
  inNode("mount", "-t", "tmpfs", "tmpfs", at("volume"));
  inNode("cp", "-p", at("first.warc.gz"), at("volume"));
  inNode("mount", "--bind", at("volume"), at("point"));
  await add("point");
  inNode("umount", "--lazy", at("point"));
  await put({ "point/stray.warc.gz": warc("stray") });
  await node.check("point");
  expect((await node.check("point")).inPlace).toMatchObject({
    missingFiles: 0,
    unreachable: expect.stringContaining("no longer a mount point") as unknown,
  });

  // Once all its files are there, it is an ordinary folder.
  await rename(at("first.warc.gz"), at("point/first.warc.gz"));
  await node.check("point");
  expect(await node.check("point")).toMatchObject({ state: "current", inPlace: { files: 2 } });
  await rm(at("point/first.warc.gz"));
  expect((await node.check("point")).inPlace?.missingFiles).toBe(1);
  await node.archive.withdraw(sha256Of(warc("mounted")));
});

test.skipIf(!canMount)("inode numbers above 2^53 hide nothing", async ({ skip }) => {
  const inNode = (script: string) =>
    execFileSync("nsenter", ["-t", String(node.pid), "--mount", "sh", "-ec", `cd "$0"; ${script}`, root], {
      encoding: "utf8",
    });
  const names = ["a/1", "a/2", "b/3", "b/4", "c/d/5", "c/e/6"];
  await put(Object.fromEntries(names.map((name) => [`layer/${name}.warc`, plain(`layer${name.at(-1)}`)])));
  inNode("mkdir lower upper overlay; mount -t tmpfs t lower; mount -t tmpfs t upper; mkdir upper/u upper/w");
  inNode("cp -a layer/. lower");
  const mount = "mount -t overlay o -o lowerdir=lower,upperdir=upper/u,workdir=upper/w,xino=on overlay";
  if (Number(inNode(`${mount} && stat -c %i overlay/a || echo 0`)) < 2 ** 53) skip("overlayfs has no xino here");
  expect(await add("overlay")).toMatchObject({ state: "current", inPlace: { files: 6 } });
  expect([await statusOf("layer1"), await statusOf("layer6")]).toEqual([200, 200]);
});

test("a file with two names counts once, and is served under the other when one is removed", async () => {
  await put({ "twins/a/first.warc": plain("twin") });
  await mkdir(at("twins/b"));
  await link(at("twins/a/first.warc"), at("twins/b/second.warc"));
  const once = { state: "current", inPlace: { files: 1, bytes: plain("twin").length, missingFiles: 0 } };
  expect(await add("twins")).toMatchObject(once);
  await rm(at("twins/a/first.warc"));
  expect(await node.check("twins")).toMatchObject(once);
  expect(await statusOf("twin")).toBe(200);
});

test.each([true, false])("a file that grows under changing names counts once (in place: %s)", async (inPlace) => {
  const name = inPlace ? "paused" : "paused-copy";
  const fileAt = (number: number) => at(`${name}/${number}.warc.gz`);
  const grow = async (number: number) => {
    await rename(fileAt(number - 1), fileAt(number));
    await appendFile(fileAt(number), warc(`${name}${number}`));
    expect((await node.check(name)).inPlace?.missingFiles ?? 0).toBe(0);
    await utimes(fileAt(number), LONG_AGO, LONG_AGO);
    return node.check(name);
  };
  await put({ [`${name}/1.warc.gz`]: warc(`${name}1`) });
  await node.archive.send("PUT", `/api/v1/sources/${name}`, {
    collection: "default",
    inPlace,
    from: { folder: at(name) },
  });
  await node.checked(name);
  expect(await grow(2)).toMatchObject({ state: "current", importedFiles: 1 });
  await link(fileAt(2), at(`${name}/link.warc.gz`));
  expect(await node.check(name)).toMatchObject({ state: "current", importedFiles: 1 });
  expect(await node.archive.cdx(urlOf(`${name}1`))).toHaveLength(1);
  expect([await statusOf(`${name}1`), await statusOf(`${name}2`)]).toEqual([200, 200]);

  await node.archive.withdraw(sha256Of(Buffer.concat([warc(`${name}1`), warc(`${name}2`)])));
  for (const number of [3, 4]) {
    const status = await grow(number);
    expect(await node.archive.cdx(urlOf(`${name}1`))).toEqual([]);
    expect(JSON.stringify(status)).toContain("it begins with the withdrawn file");
  }
});

test("a copying source takes files that continue the same start differently, and withdraws only its own", async () => {
  const [start, theirs] = [warc("trunk"), warc("theirs")];
  await put({
    "other/c.warc.gz": theirs,
    "forks/a.warc.gz": start,
    "forks/b.warc.gz": start,
    "forks/c.warc.gz": theirs,
  });
  for (const name of ["other", "forks"]) {
    await node.archive.send("PUT", `/api/v1/sources/${name}`, { collection: "default", from: { folder: at(name) } });
    await node.checked(name);
  }
  const longer = Buffer.concat([start, warc("left")]);
  await put({ "forks/a.warc.gz": longer, "forks/c.warc.gz": Buffer.concat([theirs, warc("ours")]) });
  await node.check("forks");
  await put({ "forks/a.warc.gz": Buffer.concat([longer, warc("further")]) });
  await node.check("forks");
  await put({ "forks/b.warc.gz": Buffer.concat([start, warc("right")]) });
  expect(await node.check("forks")).toMatchObject({ state: "current" });
  const counts = ["left", "further", "right", "theirs"].map(async (one) => (await node.archive.cdx(urlOf(one))).length);
  expect(await Promise.all(counts)).toEqual([1, 1, 1, 2]);
});

test("a file that its crawler closes is indexed at the next check", async () => {
  await put({ "closing/crawl.warc.gz.open": warc("closed") });
  expect((await add("closing")).inPlace).toMatchObject({ files: 0, growingFiles: 1 });
  await rename(at("closing/crawl.warc.gz.open"), at("closing/crawl.warc.gz"));
  expect((await node.check("closing")).inPlace).toMatchObject({ files: 1, growingFiles: 0 });
});

test("a growing file waits, then replaces its former self, and does not undo a withdrawal", async () => {
  const grow = async (name: string) => {
    await appendFile(at("growing/crawl.warc.gz"), warc(name));
    expect((await node.check("growing")).inPlace).toMatchObject({ growingFiles: 1, changedFiles: 0, missingFiles: 0 });
    expect(await statusOf(name)).toBe(404);
    await utimes(at("growing/crawl.warc.gz"), LONG_AGO, LONG_AGO);
    return node.check("growing");
  };
  await put({ "growing/crawl.warc.gz": warc("one") });
  await add("growing");
  expect(await grow("two")).toMatchObject({ state: "current", inPlace: { files: 1, growingFiles: 0 } });
  expect(await node.archive.cdx(urlOf("one"))).toHaveLength(1);
  expect([await statusOf("one"), await statusOf("two")]).toEqual([200, 200]);

  await node.archive.withdraw(sha256Of(Buffer.concat([warc("one"), warc("two")])));
  for (const name of ["three", "four"]) {
    expect((await grow(name)).inPlace?.files).toBe(0);
    expect(await node.archive.cdx(urlOf("one"))).toEqual([]);
  }
});

test("a change of permissions does not interrupt a compressed file, and a link cannot leave the folder", async () => {
  await put({ "modes/a.warc.gz": warc("mode"), "modes/b.warc.gz": warc("linked") });
  await add("modes");
  await chmod(at("modes/a.warc.gz"), 0o444);
  expect(await statusOf("mode")).toBe(200);
  await rename(at("modes/b.warc.gz"), at("outside.warc.gz"));
  await symlink(at("outside.warc.gz"), at("modes/b.warc.gz"));
  expect(await statusOf("linked")).toBe(503);
});

test("removing a source ends the reading, and adding it again serves its files at once", async () => {
  await put({ "removed/a.warc.gz": warc("removed") });
  await add("removed");
  expect((await node.command("source", "remove", "removed")).exitCode).toBe(0);
  expect(await statusOf("removed")).toBe(503);
  expect(await node.message()).toContain("source removed was removed, so its 1 files are not served");
  expect(await readdir(at("removed"))).toEqual(["a.warc.gz"]);
  const added = await node.command("source", "add", "removed", "--folder", at("removed"), "--in-place", "--wait");
  expect(added).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/in place: +1 file,/) as unknown });
  expect(await statusOf("removed")).toBe(200);
  expect((await node.command("source", "list")).stdout).toMatch(/removed +default +current +yes +1/);
  const refused = await node.command("source", "add", "other", "--folder", dirname(root), "--in-place");
  expect(refused.stderr).toContain("allowInBrowser.folders");
});

test("changed and missing files are reported and never served as something else", async () => {
  const before = plain("changed", "original");
  await put({ "losses/changed.warc": before, "losses/in/missing.warc.gz": warc("missing") });
  await add("losses");
  // The same size and modification time.
  await put({ "losses/changed.warc": plain("altered", "imposter") });
  expect(await statusOf("changed")).toBe(503);
  expect((await node.archive.content(sha256Of(before))).status).toBe(503);
  await rm(at("losses/in/missing.warc.gz"));
  const { inPlace, problems } = await node.check("losses");
  expect(inPlace).toMatchObject({ files: 1, changedFiles: 1, missingFiles: 1 });
  expect(problems).toEqual(["missing: in/missing.warc.gz", "changed: changed.warc"]);
  expect(await node.archive.state(sha256Of(before))).toBe("failed");
  expect([await statusOf("changed"), await statusOf("altered")]).toEqual([503, 200]);

  // A lost file does not hide the same capture in another one.
  await put({ "losses/compressed.warc.gz": gzipEach([before]) });
  await node.check("losses");
  expect((await node.replay(urlOf("changed"))).text).toContain("original");

  await put({ "losses/found.warc.gz": warc("missing") });
  await node.archive.withdraw(sha256Of(before));
  expect(await node.check("losses")).toMatchObject({ state: "current", inPlace: { files: 3 } });
  expect(await statusOf("missing")).toBe(200);
  expect(await node.archive.state(sha256Of(warc("missing")))).not.toBe("failed");
});

test("a changed file does not pass for its former self when it is renamed", async () => {
  const before = plain("genuine", "original");
  await put({ "aside/a.warc": before });
  await add("aside");
  await put({ "aside/a.warc": plain("genuine", "imposter") });
  expect((await node.check("aside")).inPlace?.changedFiles).toBe(1);
  await rename(at("aside/a.warc"), at("aside/suspect.warc"));
  expect((await node.check("aside")).inPlace).toMatchObject({ files: 1, missingFiles: 1 });
  expect((await node.archive.content(sha256Of(before))).status).toBe(503);
});

test("a compressed file that was changed in the middle alone is not downloaded under its hash", async () => {
  const { bytes, sha256 } = sampleFile({ name: "middle", pages: 3, padding: randomBytes(100_000) });
  await put({ "middle/a.warc.gz": bytes });
  await add("middle");
  await node.archive.searchable(sha256);
  await put({ "middle/a.warc.gz": Buffer.from(bytes).fill(0, 100_000, 100_100) });
  const status = await node.archive.content(sha256).then(
    (response) => response.status,
    () => "interrupted",
  );
  expect([503, "interrupted"]).toContain(status);
});

test("a rebuild while the folder is away is completed when it is back", async () => {
  await node.restart(async () => {
    await rename(at("moves"), at("away"));
    await node.command("rebuild", "--config", node.configFile);
  });
  expect([await statusOf("top"), await statusOf("renamed")]).toEqual([200, 404]);
  await rename(at("away"), at("moves"));
  expect((await node.check("moves")).inPlace).toMatchObject({ files: 2, pendingFiles: 0 });
  expect(await statusOf("renamed")).toBe(200);
  expect(await node.archive.cdx(urlOf("one"))).toEqual([]);
});

test("a node that has only the journal keeps out a withdrawn file that has grown, and no other", async () => {
  const joined = (...names: readonly string[]) => Buffer.concat(names.map(warc));
  await put({
    "heir/secret.warc.gz": warc("secret"),
    "heir/open.warc.gz": warc("open1"),
    "heir/b.warc.gz": warc("b1"),
  });
  await add("heir");
  await put({ "heir/open.warc.gz": joined("open1", "open2"), "heir/b.warc.gz": joined("b1", "b2") });
  await node.check("heir");
  await node.archive.withdraw(sha256Of(warc("secret")));
  await node.restart(async () => {
    for (const name of await readdir(node.dataDir))
      if (/^(?:in-place|catalog)\.db/.test(name)) await rm(join(node.dataDir, name));
    await put({
      "heir/secret.warc.gz": joined("secret", "later"),
      "heir/renamed.warc.gz": joined("secret", "renamed"),
      "heir/open.warc.gz": joined("open1", "open2", "open3"),
      "heir/other/secret.warc.gz": joined("namesake", "longer"),
    });
  });
  expect((await node.check("heir")).inPlace).toMatchObject({ files: 3, pendingFiles: 0 });
  expect(await node.archive.cdx(urlOf("secret"))).toEqual([]);
  expect(await node.archive.cdx(urlOf("open1"))).toHaveLength(1);
  expect([await statusOf("open3"), await statusOf("namesake"), await statusOf("b1")]).toEqual([200, 200, 200]);
});

test("with only the journal, sources tell a replaced file from one that was taken down", async () => {
  const kinds = ["placed", "copied"];
  const names = ["fork", "short", "long"];
  const content = (kind: string, name: string, ...parts: readonly string[]) =>
    Buffer.concat(["", ...parts].map((part) => warc(`${kind}-${name}${part}`)));
  const write = async (...parts: readonly string[]) => {
    for (const kind of kinds)
      for (const name of names) await put({ [`${kind}/${kind}-${name}.warc.gz`]: content(kind, name, ...parts) });
  };
  await write();
  await put({ "copied/late.warc.gz": content("copied", "late") });
  for (const kind of kinds) {
    const source = { collection: "default", inPlace: kind === "placed", from: { folder: at(kind) } };
    await node.archive.send("PUT", `/api/v1/sources/${kind}`, source);
    await node.checked(kind);
  }
  await write("1");
  for (const kind of kinds) {
    await node.check(kind);
    const [shorter, longer] = [sha256Of(content(kind, "short")), sha256Of(content(kind, "short", "1"))];
    for (const query of ["?erase=true", "?trash=true"]) {
      const refusal = await node.archive.send("DELETE", `/api/v1/collections/default/warcs/${shorter}${query}`);
      expect([refusal.status, refusal.text.includes(`withdraw ${longer}`)]).toEqual([409, true]);
    }
    for (const hash of [longer, shorter]) await node.archive.withdraw(hash);
    await node.archive.withdraw(sha256Of(content(kind, "long", "1")));
  }
  await node.restart(async () => {
    for (const name of await readdir(node.dataDir, { recursive: true }))
      if (/^in-place\.db|\+contents\.db/.test(name)) await rm(join(node.dataDir, name));
    await write("2", "3");
    await put({ "copied/late.warc.gz": content("copied", "late", "1") });
  });
  for (const kind of kinds) {
    await node.check(kind);
    expect(await Promise.all(names.map((name) => statusOf(`${kind}-${name}2`))), kind).toEqual([200, 404, 404]);
  }
  expect(await statusOf("copied-late1")).toBe(200);
  expect(await node.archive.cdx(urlOf("copied-late"))).toHaveLength(1);
});

test("a file that moves to a recycle bin counts as deleted until it is put back", async () => {
  await put({
    "bin/a.warc.gz": warc("binned"),
    "bin/b.warc.gz": warc("stays"),
    "bin/#recycle/c.warc.gz": warc("junk"),
  });
  await add("bin");
  expect(await statusOf("junk")).toBe(404);
  await rename(at("bin/a.warc.gz"), at("bin/#recycle/a.warc.gz"));
  expect((await node.check("bin")).inPlace).toMatchObject({ files: 1, missingFiles: 1 });
  expect(await statusOf("binned")).not.toBe(200);
  await rename(at("bin/#recycle/a.warc.gz"), at("bin/a.warc.gz"));
  await node.check("bin");
  await waitUntil("the file to be served", async () => (await statusOf("binned")) === 200, SOON);
});

test("a file that an earlier version indexed in a recycle bin is not served, even if its source cannot be checked", async () => {
  await put({ "former/bin/a.warc.gz": warc("former") });
  await add("former");
  expect(await statusOf("former")).toBe(200);
  await rename(at("former/bin"), at("former/@Recycle"));
  using places = new DatabaseSync(join(node.dataDir, "in-place.db"), { timeout: 30_000 });
  places.exec("UPDATE files SET folder = '@Recycle' WHERE source = (SELECT id FROM sources WHERE name = 'former')");
  expect((await node.check("former")).state).toBe("failed");
  expect((await node.replay(urlOf("former"))).text).toContain("it is in a recycle bin");
});
