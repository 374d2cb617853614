import { expect, test } from "vitest";
import { keepFilePlaces, placeOfFile } from "./file-places.ts";
import { openWriter } from "./schema.ts";

test("files keep their places when they are renumbered, and later files come after them", () => {
  using database = openWriter(":memory:");
  const places = (...blobs: number[]) => blobs.map((blob) => placeOfFile(database, blob));
  keepFilePlaces(database, "SELECT 50 AS blob UNION SELECT 70");
  database.exec("UPDATE file_places SET blob = iif(blob = 50, 1, 2)");
  expect(places(0, 1, 2, 3)).toEqual([0, 50, 70, 73]);
  keepFilePlaces(database, "SELECT 2 AS blob UNION SELECT 3");
  database.exec("UPDATE file_places SET blob = blob - 1");
  expect(places(1, 2, 3)).toEqual([70, 73, 76]);
});
