/** What the staff do with the content after a loss. Each move checks that the restriction has followed it. */
import { expect } from "vitest";
import type { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import type { Move } from "./combinations.ts";
import { isServed, KEPT_PAGE, PAGE, RESTRICTED } from "./readers.ts";
import type { Stage } from "./stage.ts";

interface Place {
  readonly at: MirrorArchive;
  readonly collection: string;
}

const untilServed = ({ at, collection }: Place, url: string, isWanted = true) =>
  at.until(`${url} in ${collection}`, async () => (await isServed(at, `/${collection}/2030id_/${url}`)) === isWanted);

async function moveFile({ at }: Place): Promise<void> {
  await at.place.ask("collection-add", { name: "other", access: "Public" });
  await at.upload("other", RESTRICTED);
  await untilServed({ at, collection: "other" }, RESTRICTED.urls[1] ?? "");
}

async function moveSite(owner: Place, holders: readonly Place[]): Promise<void> {
  const { at, collection } = owner;
  const [address, to] = [new URL("/", PAGE).href, "https://moved.example/"];
  await at.place.ask("site-record-change", { collection, sites: [{ address }] });
  await at.place.ask("site-change-address", { collection, address, to });
  const [page, other] = [PAGE.replace(address, to), `${to}other`];
  await at.api.upload(gzipEach([pageRecord(page, "<p>Moved")]), collection);
  await at.api.upload(gzipEach([pageRecord(other, "<p>Other")]), collection);
  for (const place of [owner, ...holders]) {
    await untilServed(place, other);
    expect(await place.at.shows(place.collection, page), "at the new address").toBe(false);
  }
}

async function moveDeclaration(owner: Place, holders: readonly Place[], stage: Stage): Promise<void> {
  try {
    await owner.at.undeclare(owner.collection);
    for (const { at, collection } of holders)
      await at.untilMirror(collection, { state: "Closed", reason: "undeclared" });
    for (const place of [owner, ...holders]) await untilServed(place, KEPT_PAGE, false);
  } finally {
    await stage.declare();
  }
  for (const place of [owner, ...holders]) await untilServed(place, KEPT_PAGE);
}

export const MOVES: Readonly<Record<Move, typeof moveDeclaration>> = {
  file: moveFile,
  site: moveSite,
  declaration: moveDeclaration,
};
