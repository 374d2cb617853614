import { expect, test } from "vitest";
import { archive, context, NOW_MS, peer, twoClusters } from "../../../test/testkit/operator/map-samples.ts";
import { jsonText } from "../terminal.ts";
import { mapOf } from "./model.ts";
import { svgOf } from "./svg.ts";
import { textOf } from "./text.ts";

const hundred = (prefix: string) => Array.from({ length: 100 }, (_, at) => `${prefix}-${at}`);

test("the text and the picture name a cut route and an unknown context", () => {
  const silent = { name: "west", unknown: "no answer within 10s", objects: [], leases: undefined };
  const map = mapOf([...twoClusters(["a"], ["b"], true), silent], NOW_MS);
  for (const shown of [textOf(map, 120), svgOf(map)]) {
    expect(shown).toContain("2 archives in 2 contexts; 1 context unknown; routes: 2 cut");
    expect(shown).toContain("Cut (DialFailed): from a to b");
    expect(shown).toContain("b.example.org:8443 does not respond");
    expect(shown).toContain("Unknown: no answer within 10s");
    expect(shown).toContain("b (mirror, Following)");
    expect(shown).not.toContain("No archives found");
  }
});

test("hostile names stay text", () => {
  const name = `</text><script>x</script><a href="//x">&\u001b[2J\u202e\uffff\ud800\nContext forged${"界".repeat(200)}`;
  const conditions = [{ type: "Reachable", status: "False", reason: name, message: name }];
  const objects = [
    archive("a", 1, 0, { collections: [{ name }] }),
    peer("x", 1, 0, {}, { displayName: name, conditions }),
  ];
  const map = mapOf([context(name, objects), { name: "b", unknown: name, objects: [], leases: undefined }], NOW_MS);
  const [svg, text] = [svgOf(map), textOf(map, 80)];
  expect(new Set(svg.match(/(?<=<)[^/][^\s>]*/g))).toEqual(new Set(["svg", "title", "style", "rect", "text", "path"]));
  expect(svg).not.toMatch(/href="|url\(|@import|&(?!#\d+;)|\uffff/);
  expect(svg.isWellFormed()).toBe(true);
  for (const shown of [svg, text, jsonText(map)]) expect(shown).not.toMatch(/[^\P{Cc}\n]|\u202e/u);
  expect(text).not.toMatch(/^Context forged/m);
  expect(text.split("\n").filter((line) => line.length > 80)).toEqual([]);
});

test.each([false, true])("200 archives have few lines, and a cut (%s) is one entry for each direction", (isCut) => {
  const map = mapOf(twoClusters(hundred("town"), hundred("city"), isCut), NOW_MS);
  const [svg, text] = [svgOf(map), textOf(map, 120)];
  expect([map.routes.length, map.ok]).toEqual([39_800, !isCut]);
  // Four belong to the legend.
  expect(svg.match(/<path/g)).toHaveLength(5);
  expect(svg.length).toBeLessThan(50_000);
  expect(map.archives.filter(({ label }) => !svg.includes(`${label}</text>`))).toEqual([]);
  expect(text.split("\n").length).toBeLessThan(500);
  for (const shown of [svg, text]) expect(shown.match(/Cut \(DialFailed\)/g) ?? []).toHaveLength(isCut ? 2 : 0);
  const breaks = text.slice(0, text.indexOf("Context north"));
  expect(breaks.match(/\b(town|city)-99\b/g) ?? []).toHaveLength(isCut ? 4 : 0);
});
