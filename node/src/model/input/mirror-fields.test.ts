/** Mirrors as people type them. */
import { expect, test } from "vitest";
import { mirrorFieldsOf, withMirrorFields } from "./mirror-fields.ts";

const MIRROR = { name: "town-news", peer: "a".repeat(64), collection: "news" };

test("typed fields become an entry, and its fields give the same entry again", () => {
  const mirror = withMirrorFields(MIRROR, {
    site: "https://Example.org/, *.bücher.example\r\nexample.org",
    from: "May 2014",
    to: "2016",
    divided: "TRUE",
    access: "federation",
    embargo: "2 weeks",
    exclude: "example.org/a,b\r\n\r\n*.example.net",
    consent: "fewer-copies, deletions",
    bandwidth: "10Mi",
    suspend: "false",
  });
  expect(mirror).toEqual({
    ...MIRROR,
    sites: ["example.org", "xn--bcher-kva.example"],
    from: "201405",
    to: "2016",
    divided: true,
    rules: { access: "Federation", embargoSeconds: 14 * 86_400, exclude: ["example.org/a,b", "*.example.net"] },
    consent: { deletions: true, fewerCopies: true },
    bandwidth: 10 * 2 ** 20,
  });
  expect("name" in mirror && withMirrorFields(MIRROR, mirrorFieldsOf(mirror))).toEqual(mirror);
});

test("an empty field restores the default, and an absent one keeps the value", () => {
  const mirror = { ...MIRROR, divided: true, rules: { embargoSeconds: 5 } };
  expect(withMirrorFields(mirror, { embargo: " " })).toStrictEqual({ ...MIRROR, divided: true });
});

test.each([
  [{ site: "example.org/news" }, "site", "write its host"],
  [{ from: "01/02/2014" }, "from", "can mean"],
  [{ from: "2016", to: "2014" }, "to", "ends before it begins"],
  [{ consent: "deletions,everything" }, "consent", "expected some of"],
  [{ embargo: "30" }, "embargo", "duration"],
  [{ rule: "show everything" }, "rule", ""],
  [{ bandwidth: "0" }, "bandwidth", "size"],
])("%j is refused with its cause", (fields, field, problem) => {
  expect(withMirrorFields(MIRROR, fields)).toEqual({ field, problem: expect.stringContaining(problem) as string });
});
