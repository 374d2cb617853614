import { expect, test } from "vitest";
import { FeedState } from "./feed-state.ts";

const file = "a".repeat(64);

test.each([
  [{ cause: "trashed" }, "trashed"],
  [{ cause: "deleted" }, "deleted"],
  [{}, "takedown"],
  [{ cause: "freed" }, "takedown"],
  [{ cause: ["trashed"] }, "takedown"],
  [{ cause: null }, "takedown"],
  [{ cause: "trashed", withdrawn: false }, undefined],
])("a withdrawal with %j has the cause %s", (members, cause) => {
  const feed = new FeedState();
  feed.append("first", { changes: [{ type: "files", files: [file] }] });
  feed.append("second", { changes: [{ type: "file-withdrawal", file, withdrawn: true, ...members }] });
  expect([feed.causeOf(file), feed.isCurrent(file)]).toEqual([cause, cause === undefined]);
});
