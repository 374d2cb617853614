import { expect, test } from "vitest";
import type { ListedSite } from "../../archive/services/site-list.ts";
import { bestSites } from "./best-sites.ts";

const site = { host: "choir.example", title: "Choir" } as ListedSite;

test.each([
  [{ collection: "broken" }, true],
  [{ collection: "updating" }, true],
  [{ collection: "empty" }, false],
  [{ collection: "broken", unlisted: true }, false],
])("beside a match in %j, the other matches stay, and isIncomplete is %s", async (other, isIncomplete) => {
  const notes = [other, { collection: "sound" }].map((note) => ({ ...site, ...note }));
  const found = await bestSites(notes, "choir", 30, async (collection) => {
    if (collection === "broken") throw new Error("timed out");
    return { sites: collection === "sound" ? [{ at: 0, site }] : [], isPending: collection === "updating" };
  });
  expect(found).toEqual({ sites: [{ ...site, collection: "sound" }], isIncomplete });
});
