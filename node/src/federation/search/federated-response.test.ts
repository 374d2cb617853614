import { expect, test } from "vitest";
import type { FederatedHit } from "../../archive/archive.ts";
import { collapseSimilar } from "./federated-response.ts";

const hit = (url: string, simhash: FederatedHit["simhash"], title = "News", sources = ["here"]): FederatedHit => ({
  url,
  title,
  simhash,
  collection: "web",
  timestamp: "20240101000000",
  snippet: "",
  host: "",
  mime: "text/html",
  language: undefined,
  score: 1,
  captures: { count: 1, first: "", last: "" },
  sources,
});
const shown = (...hits: readonly FederatedHit[]) => collapseSimilar(hits).map(({ url, similar }) => [url, similar]);

test("texts that differ in at most three bits are shown once, at the rank of the best", () => {
  const found = shown(hit("a", [1, 0]), hit("b", [255, 255]), hit("c", [1, 7]), hit("d", [1, 15]), hit("e", [1, 1]));
  expect(found).toEqual([
    ["a", 2],
    ["b", undefined],
    ["d", undefined],
  ]);
});

test("pages with other titles, without words or with unknown texts are not duplicates", () => {
  const others = [hit("a", [1, 1]), hit("b", [1, 1], "Else"), hit("c", [0, 0]), hit("d", [0, 0]), hit("e", undefined)];
  expect(shown(...others)).toHaveLength(5);
});

test("a duplicate that only untrusted archives have does not hide the original", () => {
  const [forged, real, again] = [["untrusted"], ["here", "untrusted"], ["untrusted"]].map((sources, at) =>
    hit(`${at}`, [1, 1], "News", sources),
  );
  const hits = [forged, real, again].filter((one) => one !== undefined);
  const found = collapseSimilar(hits, new Set(["untrusted"])).map(({ url, similar }) => [url, similar]);
  expect(found).toEqual([
    ["0", 1],
    ["1", undefined],
  ]);
});
