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
