import { expect, test } from "vitest";
import { seemsReplaced } from "./page-likeness.ts";
import { pageSketch } from "./page-sketch.ts";

const URL = "https://www.alder-choir.example/";
const page = (title: string, text: string, paths: readonly string[] = []) =>
  `<title>${title}</title><body>${paths.map((path) => `<a href="${path}"></a>`).join("")}<p>${text}`;
const WORDPRESS = ["/feed/", "/wp-json/", "/contact/", "/about-us/", "/privacy-policy/", "/wp-login.php"];
const MENU = ["/concerts/", "/join/", "/repertoire/", "/gallery/", "/friends/"];
const ABOUT = "Forty singers rehearse motets and madrigals every Tuesday evening in the parish church.";
const NEWS = "Tickets went quickly, so please arrive early on Saturday and bring cushions.";
const GAMBLING = "Compare casinos, claim spins and withdraw winnings today. Contact us. Privacy policy.";
const CHOIR = page("Home | Alder Choir", ABOUT, [...MENU, ...WORDPRESS]);
const isReplaced = (before: string, now: string) => seemsReplaced(pageSketch(before, URL), pageSketch(now, URL));

test.for([
  ["news", page("Home | Alder Choir", NEWS, MENU)],
  ["a headline in the title", page("Spring concert sold out after one week | Alder Choir", NEWS)],
  ["a redesign that moves the name into the text", page("Home", `Alder Choir ${NEWS}`, ["/p/1"])],
  ["a new name", page("Valley Voices", ABOUT)],
  ["a new name and text with the old pages", page("Valley Voices", NEWS, MENU)],
] as const)("a site lives on after %s", ([, now]) => {
  expect(isReplaced(CHOIR, now)).toBe(false);
});

test.for([
  ["a casino with the same software", page("Home | Best online casino bonus", GAMBLING, WORDPRESS)],
  ["a casino that is named after the town", page("Alder Casino", GAMBLING)],
  ["an offer of the domain", page("alder-choir.example", "Alder-Choir.example may be for sale. Related searches")],
  ["a server's default page", page("Welcome to nginx!", "Further configuration is required.")],
  ["a page without content", '<script src="/lander.js"></script>'],
] as const)("a site is replaced by %s", ([, now]) => {
  expect(isReplaced(CHOIR, now)).toBe(true);
});

test("compares scripts without spaces", () => {
  const choir = page("青葉合唱団", "毎週火曜日に公民館で練習しています");
  expect(isReplaced(choir, page("青葉合唱団のお知らせ", "春の演奏会は満席です"))).toBe(false);
  expect(isReplaced(choir, page("オンラインカジノ", "入金不要ボーナス比較"))).toBe(true);
});

test("a page without content gives no reason for a guess", () => {
  expect(isReplaced(page("Home", ""), CHOIR)).toBe(false);
});

test("the sketch of a huge page is short", () => {
  const words = Array.from({ length: 5_000 }, (_none, at) => `secret${at}`);
  expect(pageSketch(page(words.join(" "), words.join(" "), words), URL)).toHaveLength(199);
});

test("pages without a name in their titles are compared by their first words", () => {
  const home = (text: string) => pageSketch(`<title>Home</title><p>${text}</p>`, "https://club.example/");
  const before = home("Bexley Gardeners: annual meeting, treasurer elected, summer outing cancelled");
  expect(seemsReplaced(before, home("Bexley Gardeners: jubilee dinner tickets, raffle winners, council grant"))).toBe(
    false,
  );
  expect(seemsReplaced(before, home("Claim free spins, jackpots and roulette with instant payouts"))).toBe(true);
});
