import { expect, test } from "vitest";
import { linkedPage } from "./capture-link.ts";

const PAGE = "https://town.example/a?b=1&c=2";
const TIME = "20240506070809";
const read = (link: string) => linkedPage(link, ["archive.example"]);

test.each([
  [`https://web.archive.org/web/${TIME}/${PAGE}`, TIME],
  [`http://web.archive.org/web/${TIME}if_/${PAGE}#part`, TIME],
  [`web.archive.org/web/2014/${PAGE}`, "2014"],
  [`https://web.archive.org/web/2/${PAGE}`, "2"],
  [`https://web.archive.org/web/*/${PAGE}`, undefined],
  [`https://web.archive.org/web/${PAGE}`, undefined],
  [`https://web.archive.org/web/${TIME}/${PAGE.replace("//", "/")}`, TIME],
  [`https://web.archive.org/web/${TIME}/${encodeURIComponent(PAGE)}`, TIME],
  [`https://wayback.archive-it.org/1234/${TIME}/${PAGE}`, TIME],
  [`https://archive.example/default/${PAGE}`, undefined],
  [`https://archive.example/wayback/default/2024*/${PAGE}`, "2024"],
  [`https://former-name.example/~ticket/${TIME}mp_/${PAGE}`, TIME],
  [`https://replay.example/.archivestream/open/default/${TIME}/${PAGE}`, TIME],
  [`https://${TIME}---town-example.sites.example/a?b=1&c=2`, TIME],
  [`https://partner.example/_cite?url=${encodeURIComponent(PAGE)}&time=${TIME}&digest=sha256:0`, TIME],
  [`https://archive.example/_compare?collection=default&url=${encodeURIComponent(PAGE)}`, undefined],
])("%s", (link, timestamp) => {
  expect(read(link)).toEqual({ url: PAGE, timestamp });
});

test("a known archive needs no scheme", () => {
  expect(read("https://web.archive.org/web/2014/town.example/a")?.url).toBe("http://town.example/a");
  expect(read("https://archive.example/default/*/town.example/people*")?.url).toBe("http://town.example/people*");
});

test.each([
  PAGE,
  "town.example/people*",
  "*.town.example",
  "site://town.example/club/*",
  "https://blog.example/2014/index.html",
  `https://blog.example/share/${PAGE}`,
  `https://blog.example/out?to=/2014/${PAGE}`,
  "https://archive.org/details/town.example",
  "https://archive.example/",
  "https://archive.example/default/",
  "https://archive.example/docs/annual.pdf",
  "https://archive.example/news/2014/report.html",
  "https://archive.example/search?q=a/town.example",
  "",
])("%s is an ordinary address", (link) => {
  expect(read(link)).toBeUndefined();
});
