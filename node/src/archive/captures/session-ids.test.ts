import { expect, test } from "vitest";
import { withoutSession } from "./session-ids.ts";

const ID = "0a1b2c3d4e5f60718293a4b5c6d7e8f9";

test.each([
  [`/news;jsessionid=${ID}.node1`, "/news"],
  [`/news;jsessionid=7?page=2`, "/news?page=2"],
  [`/news?PHPSESSID=${ID}&page=2`, "/news?page=2"],
  [`/news?page=2&sid=${ID}`, "/news?page=2"],
  [`/news?s=${ID}`, "/news"],
  [`/news?CFID=12&CFTOKEN=34`, "/news"],
  [`/news?a=1;sid=${ID}`, "/news?a=1"],
  [`/news?PHPSESSID=${ID};topic=7`, "/news?topic=7"],
  [`/news?a=1&amp;sid=${ID}`, "/news?a=1"],
  ["/(S(lit3py55t21z5v55vlm25s55))/page.aspx", "/page.aspx"],
  // Section numbers and ordinary words.
  ["/news?sid=5&s=ferns", "/news?sid=5&s=ferns"],
  ["/talks?session_id=45", "/talks?session_id=45"],
  [`/talks?session_id=${ID}`, "/talks"],
  ["/news?session=spring-2026", "/news?session=spring-2026"],
  ["/news?session=spring-2026-plenary", "/news?session=spring-2026-plenary"],
  ["/?s=iphone15-pro-review", "/?s=iphone15-pro-review"],
  [`/read?news_id=${ID}&newsid=${ID}`, `/read?news_id=${ID}&newsid=${ID}`],
  ["/a;b=1/c?", "/a;b=1/c?"],
])("%s", (path, expected) => {
  expect(withoutSession(`https://example.org${path}`)).toBe(`https://example.org${expected}`);
});
