import * as fc from "fast-check";
import { expect, test } from "vitest";
import { archivedPath } from "../../contract/collections/replay-path.ts";
import { ArchivedAddresses } from "./archived-addresses.ts";

const BASES = [
  "http://example.org",
  "https://user:word@EXAMPLE.org:443/a/../b%2f/c d.html?e=/f/#g/h",
  "http://[::1]:8080//a//",
  "ftp://example.org/a/b",
  "urn:a:b",
  "no URL",
];
const PARTS = "a B _ - . .. / // # ? : @ %2e \\ ü http: http:// https://example.org".split(" ");

test("every URL is resolved as the URL Standard says", async () => {
  const addresses = fc.array(fc.constantFrom(...PARTS), { minLength: 1, maxLength: 6 }).map((parts) => parts.join(""));
  const resolves = fc.property(fc.constantFrom(...BASES), addresses, (url, address) => {
    const href = address.startsWith("#") ? "" : (URL.parse(address, url)?.href ?? "");
    const expected = /^https?:/.test(href) ? archivedPath("c", "1im_", href) : undefined;
    expect(new ArchivedAddresses({ collection: "c", timestamp: "1", url }).of(address, "im")).toBe(expected);
  });
  await fc.assert(resolves, { seed: 1, numRuns: 3_000 });
});

test("a base element applies to the URLs after it", () => {
  const addresses = new ArchivedAddresses({ collection: "c", timestamp: "1", url: "http://a.org/b/c" });
  expect(["c#d", "c#"].map((address) => addresses.of(address, "mp"))).toEqual(["#d", "/c/1mp_/http://a.org/b/c#"]);
  addresses.rebase("//e.org/f/");
  expect(addresses.of("c#d", "mp")).toBe("/c/1mp_/http://e.org/f/c#d");
});
