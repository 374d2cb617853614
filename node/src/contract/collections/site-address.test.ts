import * as fc from "fast-check";
import { expect, test } from "vitest";
import { entryProblem } from "../settings/accept-entries.ts";
import { addressOfSite, isInSite, parseSite, siteFinder } from "./site-address.ts";

const siteOf = (text: string) => parseSite(text).site ?? expect.unreachable(text);

test.each([
  [" HTTP://WWW.Town.example:80/#top ", "town.example"],
  ["town.example./index.php", "town.example"],
  ["town.example:8080", "town.example:8080"],
  ["bücher.example/Chöre", "xn--bcher-kva.example/ch%c3%b6re/"],
  ["town.example/club", "town.example/club/"],
  ["town.example//Club/Index.html?utm_source=mail", "town.example/club/"],
  ["town.example/%7Ej.doe", "town.example/~j.doe/"],
  ["town.example/clubs/chess.html", "town.example/clubs/chess.html"],
  ["town.example/index.php?lang=de&id=7&fbclid=x", "town.example/index.php?id=7&lang=de"],
  ["town.example?id=7", "town.example/?id=7"],
  ["http://[2001:DB8::1]/a b", "[2001:db8::1]/a%20b/"],
])("%s is the site %s", (typed, address) => {
  expect(addressOfSite(siteOf(typed))).toBe(address);
});

test.each([
  ...["", "/club", "Town choir", "ftp://town.example", "javascript:alert(1)", "ada@town.example", "n/a", "-", "12"],
  ...["https://ada:secret@town.example", "a.example/; https://b.example", "a.example\nb.example"],
  `town.example/${"a".repeat(600)}`,
])("%j is refused", (typed) => {
  expect(parseSite(typed)).toEqual({ problem: expect.not.stringContaining("secret") as unknown });
});

test("the start URL keeps what a server may depend on", () => {
  expect(parseSite("http://www.town.example/Club#news").url).toBe("http://www.town.example/Club");
});

const PATHS = ["", "/club/", "/club/youth/", "/chess.html", "/c.php?id=7", "/c.php?id=7&team=2"];
test.each([
  ["/club", "/club/"],
  ["/CLUB/a/b?c", "/club/"],
  ["/club2", ""],
  ["/club.html", ""],
  ["/club/youth?x", "/club/youth/"],
  ["/chess.html?page=2", "/chess.html"],
  ["/c.php?a=1&id=7", "/c.php?id=7"],
  ["/c.php?team=2&id=7", "/c.php?id=7&team=2"],
  ["/c.php?id=70&team=2", ""],
])("%s belongs to the site with the path %j", (page, path) => {
  const find = siteFinder(PATHS.map((one) => siteOf(`town.example${one}`)));
  expect(find(`http://www.town.example${page}`)).toEqual(siteOf(`town.example${path}`));
  expect(find(`http://old.town.example${page}`)).toBeUndefined();
});

test("every site is valid, has its start URL, and is read back from its address", async () => {
  const pieces = fc.constantFrom(..."/ / ? & = % %2e %2F %41 . .. a Ä ' | index.html b.php utm_a= ; + %20".split(" "));
  const hosts = fc.constantFrom("town.example", "http://www.town.example:81", "http://intranet", "www.de");
  const holds = (host: string, path: readonly string[]) => {
    const { site = expect.unreachable(), url = "" } = parseSite(`${host}/${path.join("")}`);
    expect(isInSite(site, url)).toBe(true);
    expect(entryProblem("siteCare", { collection: "a", ...site, url })).toBeUndefined();
    expect(addressOfSite(siteOf(addressOfSite(site)))).toBe(addressOfSite(site));
  };
  await fc.assert(fc.property(hosts, fc.array(pieces), holds), { seed: 1, numRuns: 2_000 });
});
