import { expect, test } from "vitest";
import { sitePage } from "./site-page.ts";

const TIME = "20200101000000";

test.each([
  [40, false],
  [41, true],
])("the chart of a site with captures in %i years says whether it leaves some out", (length, isCut) => {
  const site = {
    ...{ host: "a.example", title: "A", description: "", first: TIME, last: TIME, pages: 1, captures: length },
    ...{ front: { url: "https://a.example/", timestamp: TIME }, versions: [], mainPages: [] },
    years: Array.from({ length }, (_none, at) => ({ year: 1980 + at, captures: 1 })),
  };
  const page = { collection: "web", site } as unknown as Parameters<typeof sitePage>[0];
  expect(sitePage(page, "en").includes("Only the latest 40 years")).toBe(isCut);
});

test.each([
  [undefined, 'href="/web/https://a.example/">Open the latest capture'],
  ["kept", `href="/web/${TIME}/https://a.example/">Open the capture of`],
])("the label and the target of the button agree if the front page's state is %s", (frontState, link) => {
  const site = {
    ...{ host: "a.example", title: "A", description: "", first: TIME, last: "20210101000000", pages: 1, captures: 2 },
    ...{ front: { url: "https://a.example/", timestamp: TIME }, frontState, versions: [], mainPages: [], years: [] },
  };
  expect(sitePage({ collection: "web", site } as unknown as Parameters<typeof sitePage>[0], "en")).toContain(link);
});
