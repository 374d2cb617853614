import { expect, test } from "vitest";
import { type Hiding, hidingOf } from "../../archive/withdrawals/hidden-captures.ts";
import { frontPageOf } from "./front-page.ts";
import { HostTally } from "./host-tally.ts";
import { openSiteDatabase } from "./schema.ts";
import { listedSite, storeSummary, summaryOf } from "./site-rows.ts";

const ID = { collection: "web", site: "example,choir)" };
const timeOf = (year: number): string => `${year}0101000000`;
const hiding = (from: number, to: number) =>
  hidingOf([{ keyFrom: "", keyTo: "~", timeFrom: timeOf(from), timeTo: timeOf(to) }]);

/** @param titles - of the front page in the years from 2020 on. A repeated title is a revisit. */
async function cardOf(titles: readonly string[], goodYear?: number, hidings: readonly Hiding[] = []): Promise<string> {
  const record = { host: "choir.example", ...(goodYear && { goodUntil: timeOf(goodYear) }) };
  const host = new HostTally(ID.site, [record], { name: "web", cutoff: undefined, hidings }, () => ({
    day: "",
    bytesPerCapture: 1,
  }));
  const place = { urlkey: `${ID.site}/`, url: "http://choir.example/", file: 1, bytes: 1 };
  for (const [id, digest] of titles.entries())
    host.add({
      ...place,
      id,
      digest,
      time: Number(timeOf(2020 + id)),
      kind: titles.indexOf(digest) < id ? "revisit" : "html",
    });
  using database = openSiteDatabase(":memory:", () => true);
  for (const site of host.finish()) {
    const frontPage = await frontPageOf(site, undefined, async ({ digest }) => ({
      title: digest,
      hasText: true,
      isRedirect: false,
    }));
    storeSummary(database, { ...site, id: ID, frontPage }, undefined);
  }
  const summary = summaryOf(database, ID) ?? expect.unreachable();
  const { title, front, frontState = "latest", captures } = listedSite(summary);
  return `"${title}" ${front.timestamp.slice(0, 4)} ${frontState}, ${captures} captures`;
}

test.each([
  ['"Casino" 2022 latest, 3 captures', undefined, []],
  ['"Choir" 2021 kept, 3 captures', 2021, []],
  ['"Singers" 2020 kept, 2 captures', 2021, [hiding(2021, 2021)]],
  ['"" 2022 doubtful, 1 captures', 2021, [hiding(2020, 2021)]],
  ['"Choir" 2021 latest, 2 captures', 2021, [hiding(2022, 2022)]],
])("the card of a site that was taken over is %s", async (card, goodYear, hidings) => {
  expect(await cardOf(["Singers", "Choir", "Casino"], goodYear, hidings)).toBe(card);
});

test("a site that comes back unchanged gets its title back", async () => {
  expect(await cardOf(["Choir", "Maintenance", "Choir"])).toBe('"Choir" 2020 latest, 3 captures');
});
