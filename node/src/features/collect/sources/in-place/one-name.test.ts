import { linkSync, mkdirSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test, vi } from "vitest";
import { tempDir } from "../../../../../../test/testkit/temp-dir.ts";
import { openPlaces } from "../../../../archive/locations/in-place/schema.ts";
import { listOnce } from "./one-name.ts";
import { scan } from "./scan.ts";

test("each file is listed once, under its own name if it has one there", async () => {
  await using folder = await tempDir("links");
  const at = (path: string) => join(folder.path, path);
  for (const path of ["in/z/a.warc", "in/z/b.warc", "in/z/c.warc.open", "in/z/blob", "out/d.warc", "far/e.warc"]) {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), path);
    utimesSync(at(path), 0, 0);
  }
  linkSync(at("in/z/b.warc"), at("in/z/hard.warc"));
  const links = {
    ...{ "a-latest": "in/z", "z/up": "in", far1: "far", far2: "far", "a.warc": "in/z/a.warc", "b.warc": "in/z/b.warc" },
    ...{ "c.warc": "in/z/c.warc.open", "blob.warc": "in/z/blob", "d1.warc": "out/d.warc", "d2.warc": "out/d.warc" },
    "e.warc": "far/e.warc",
  };
  for (const [name, target] of Object.entries(links)) symlinkSync(at(target), at(`in/${name}`));
  const listing = { root: at("in"), isConfined: false, isThorough: true, nowMs: Date.now };
  const names = [...listOnce({ ...listing, before: new Map(), after: new Map() })].map((one) =>
    "name" in one ? `${join(one.folder, one.name)}${one.isGrowing ? " grows" : ""}` : JSON.stringify(one),
  );
  expect(names.sort()).toEqual(["blob.warc", "d1.warc", "far1/e.warc", "z/a.warc", "z/b.warc", "z/c.warc.open grows"]);
});

test("a new hard link counts once although the listing skips the unchanged folder of its file", async () => {
  await using folder = await tempDir("links");
  const at = (path: string) => join(folder.path, path);
  for (const path of ["in/a", "in/b"]) mkdirSync(at(path), { recursive: true });
  writeFileSync(at("in/a/first.warc"), "content");
  // Folders that have just changed are never skipped.
  using _clock = vi.spyOn(Date, "now").mockReturnValue(Date.parse("2200-01-01"));
  using database = openPlaces(at("places.db"));
  database.exec("INSERT INTO sources (id, name, collection, site) VALUES (1, 'in', 'default', '')");
  const input = { file: at("places.db"), source: 1, site: { from: { folder: at("in") } }, collection: "default" };
  const names = async () => {
    await scan({ ...input, isThorough: false, progress: new Int32Array(1) });
    return database
      .prepare("SELECT name FROM files WHERE absence IS NULL")
      .all()
      .map(({ name }) => name);
  };
  expect(await names()).toEqual(["first.warc"]);
  linkSync(at("in/a/first.warc"), at("in/b/second.warc"));
  utimesSync(at("in/b"), 0, 0);
  expect([await names(), await names()]).toEqual([["first.warc"], ["first.warc"]]);
  rmSync(at("in/a/first.warc"));
  expect(await names()).toEqual(["second.warc"]);
});
