import { expect, test } from "vitest";
import { PageGaps } from "./page-gaps.ts";

function reported(method: string, ...paths: readonly string[]): string | undefined {
  const gaps = new PageGaps();
  for (const path of paths)
    gaps.addRequest("held-request", { method, url: `https://a.example${path}`, headers: {}, body: undefined });
  return gaps.omissions()[0]?.detail?.replaceAll("https://a.example", "");
}

test.each([
  ["GET", ["/?topic=7", "/?topic=8", "/?id=7"], "GET /?topic=7, GET /?id=7"],
  ["POST", ["/list?page=2"], "POST /list"],
  ["POST", ["/list;jsessionid=5F3A.node1?page=2"], "POST /list"],
  ["GET", ["/(S(lit3py55t21z5v55vlm25s55))/list.aspx?PHPSESSID=5f3a&id=7"], "GET /list.aspx?id=7"],
  ["GET", ["/list;visit=0123456789abcdef01/7?api_key=moss&id=7"], "GET /list;visit=…/7?api_key=…&id=7"],
])("%s %j is reported as %s", (method, paths, expected) => {
  expect(reported(method, ...paths)).toBe(expected);
});
