import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { world } from "../../../../test/testkit/simulation/world.ts";
import { background } from "../../platform/scheduling/background.ts";
import { followPlaces } from "./follow-places.ts";

test("one slow answer of the primary does not postpone the next comparison for minutes", async () => {
  using database = new DatabaseSync(":memory:");
  database.exec("CREATE TABLE places (hash BLOB); INSERT INTO places VALUES (x'ab')");
  let asked = 0;
  const places = async () => {
    asked += 1;
    if (asked === 1) await background.pause(3_000);
    return { places: {}, copied: [] };
  };
  const inPlace = { exists: true, database, onUnavailable: () => () => {} };
  const following = followPlaces({ primary: { places }, inPlace } as never);
  await following.start(new AbortController().signal);
  await world.pass("1m");
  await following.stop(new AbortController().signal);
  expect(asked).toBeGreaterThan(1);
});
