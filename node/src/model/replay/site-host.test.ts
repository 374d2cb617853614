import { readFileSync } from "node:fs";
import { runInNewContext } from "node:vm";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type ArchivedSite, readShortened, type SiteSpace, siteLabel, siteOfLabel, siteOrigin } from "./site-host.ts";

const timestamp = "20240506070809";
const SPACE: SiteSpace = {
  scheme: "http:",
  domain: "localhost:8080",
  archive: "http://localhost:8080",
  pathPrefix: "",
};

const label = (origin: string, collection = "default") => siteLabel({ collection, timestamp, origin });

test("a host encodes collection, site and time", () => {
  expect(label("https://my-site.example")).toBe("20240506070809---my--site-example");
  expect(label("http://town.example:8080", "books")).toBe("20240506070809---town-example---p8080---books");
  expect(label("http://my_site.example")).toMatch(/^20240506070809---[0-9a-f]+---xp80$/);
});

test("a name that would be too long is shortened, and differs for each collection and origin", () => {
  const host = `www.long-${"long".repeat(12)}.example`;
  const names = [label(`https://${host}`), label(`http://${host}`), label(`https://${host}`, "books")];
  expect(new Set(names).size).toBe(3);
  for (const name of names) {
    expect(name).toHaveLength(63);
    expect(readShortened(name ?? "")).toMatchObject({ timestamp, keyPrefix: "example,long-longlong" });
  }
  expect(label(`https://${host}`, "memento")).toBeUndefined();
});

test.each([
  "",
  "example",
  "20240506070809",
  "20240506070809---",
  "2024---town-example",
  "20240506070809---town-example---s443",
  "20240506070809---town-example---s443---default",
  "20240506070809---town-example---x1",
])("%j does not encode a site", (name) => {
  expect(siteOfLabel(name)).toBeUndefined();
});

const letters = fc.constantFrom("a", "z", "0", "9", "-");
const part = fc.string({ unit: letters, minLength: 1, maxLength: 8 });
const host = fc.array(part, { minLength: 1, maxLength: 3 }).map((parts) => `${parts.join(".")}.example`);
const sites: fc.Arbitrary<ArchivedSite> = fc
  .record({
    collection: fc.stringMatching(/^[a-z0-9]([-_a-z0-9]{0,6}[a-z0-9])?$/),
    scheme: fc.constantFrom("http", "https"),
    host,
    port: fc.constantFrom("", ":80", ":443", ":8080"),
  })
  .filter((made) => URL.canParse(`${made.scheme}://${made.host}${made.port}`))
  .map((made) => ({
    collection: made.collection,
    timestamp,
    origin: new URL(`${made.scheme}://${made.host}${made.port}`).origin,
  }));

test("every label decodes to its site, and no two sites share one", async () => {
  await fc.assert(
    fc.property(sites, (site) => {
      const name = siteLabel(site);
      expect(name).toBeDefined();
      const shortened = readShortened(name ?? "");
      if (shortened === undefined) expect(siteOfLabel(name ?? "")).toEqual(site);
      else
        expect(new URL(site.origin).hostname.split(".").reverse().join()).toMatch(
          new RegExp(`^${shortened.keyPrefix}`),
        );
    }),
  );
});

test("the browser script encodes and decodes hosts by the same rules", async () => {
  const script = readFileSync(new URL("../../replay/sites/in-site-hosts.js", import.meta.url), "utf8");
  const run = (document: object) =>
    runInNewContext(`(() => {${script}\nreturn { labelOf, recordedOrigin }; })()`, {
      document,
      URL,
      origin: "null",
    }) as {
      readonly labelOf: (url: URL) => string | undefined;
      readonly recordedOrigin: (origin: string) => string;
    };
  await fc.assert(
    fc.property(sites, (site) => {
      const isShortened = readShortened(siteLabel(site) ?? "") !== undefined;
      const own = isShortened ? { origin: site.origin, label: siteLabel(site) } : {};
      const told = { ...site, own, space: SPACE };
      const element = { dataset: { page: JSON.stringify(told) }, remove: () => {} };
      const inBrowser = run({ currentScript: element, baseURI: "http://localhost/" });
      expect(inBrowser.labelOf(new URL(site.origin))).toBe(siteLabel(site));
      const shown = siteOrigin(SPACE, site);
      if (shown !== undefined) expect(inBrowser.recordedOrigin(shown)).toBe(site.origin);
    }),
  );
});
