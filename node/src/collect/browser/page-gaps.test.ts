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
  ["GET", ["/list?u=550e8400-e29b-41d4-a716-446655440000&id=7"], "GET /list?u=…&id=7"],
  ["GET", ["/list?sig=ab/cd?ef;gh&to=ann@a.example&action=save"], "GET /list?sig=…&to=…&action=save"],
  ["GET", ["/list?next=%2F%3Ftoken%3Dmoss&Zm9vYmE="], "GET /list?next=…&…"],
  ["GET", [`/list?${"a=1&".repeat(13)}b=spleenwort`], `GET /list?${"a=1&".repeat(13)}…`],
])("%s %j is reported as %s", (method, paths, expected) => {
  expect(reported(method, ...paths)).toBe(expected);
});

test("a link is reported without its CSRF token", () => {
  const gaps = new PageGaps();
  gaps.add("loading", "after https://a.example/?id=7&sesskey=Zm9v&x=1");
  expect(gaps.omissions()[0]?.detail).toBe("after https://a.example/?id=7&sesskey=…&x=1");
});
