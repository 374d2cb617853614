import { expect, test } from "vitest";
import { endpointOf, isReadOnly, trustIn } from "./read-requests.ts";

const get = (path: string, headers = {}) => ({
  method: "GET",
  url: `https://a.example${path}`,
  headers,
  body: undefined,
});
const post = (body: string) => ({ ...get("/api"), method: "POST", body: Buffer.from(body) });

test.each([
  ['{"query":"{ ferns { name } }"}', true],
  ['[{"query":"query Ferns($n: Int) { ferns(first: $n) { name } }","variables":{"n":3}}]', true],
  ['{"query":"query A { a } mutation B { b }","operationName":"B"}', false],
  ['[{"query":"{ a }"},{"query":"mutation { b }"}]', false],
  ['{"query":"{ a }","title":"A saved search"}', false],
  ['{"query":"ferns"}', false],
  ["[]", false],
  ["null", false],
  ["page=2", false],
])("a POST of %s only reads: %s", (body, expected) => {
  expect(isReadOnly(post(body), false)).toBe(expected);
});

test.each([
  ['{"list":"ferns","page":1}', '{"list":"ferns","page":2}', true],
  ["list=ferns&offset=0", "list=ferns&offset=20", true],
  ['{"cursor":null,"n":5}', '{"cursor":"a,b","n":5}', true],
  ['{"list":"ferns","page":1}', '{"list":"basket","page":1}', false],
  ['{"event":"click"}', '{"event":"click"}', false],
])("after %s, %s asks for another part of the same list: %s", (first, second, expected) => {
  const endpoint = endpointOf(post(first));
  expect(endpoint !== undefined && endpoint === endpointOf(post(second))).toBe(expected);
});

test.each([
  ["/data/7/ferns.json?v=3", "full"],
  ["/packages/ferns.whl?sha256=8447aa", "full"],
  ["/api/ferns/7", "anonymous"],
  ["/counter.php", "anonymous"],
  ["/posts/7/tykkaa", "none"],
  ["/x.php?id=7", "none"],
  ["/news?page=2&sort=-date", "anonymous"],
  ["/news?page=2&id=7", "none"],
  ["/wiki?page=Moss", "none"],
  ["/shop?order=7", "none"],
  ["/like.php?page=7", "none"],
  ["/rooms/reserve/?year=2027&month=5", "none"],
  ["/posts/7/tykkaa?page=2", "none"],
  ["/pixel.gif?item=7", "none"],
])("a control of unknown purpose may request %s: %s", (path, expected) => {
  expect(trustIn(get(path), false)).toBe(expected);
});

test("such a control may ask for another part of its own page", () => {
  const headers = { referer: "https://a.example/forum/7/posts?topic=3" };
  const paths = ["posts?topic=3&page=2", "posts?topic=4&page=2", "tykkaa?topic=3"];
  expect(paths.map((path) => trustIn(get(`/forum/7/${path}`, headers), false))).toEqual(["anonymous", "none", "none"]);
});
