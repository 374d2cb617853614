import { decode } from "jpeg-js";
import { PNG } from "pngjs";
import { expect, test } from "vitest";
import { withoutMetadata } from "./image-metadata.ts";

/** Written by Pillow, with a place, an orientation, and the author SECRET in each kind of metadata. */
const SAMPLES = {
  "image/jpeg":
    "/9j/4AAQSkZJRgABAQAAAQABAAD/4QBsRXhpZgAATU0AKgAAAAgAAwESAAMAAAABAAYAAAE7AAIAAAAHAAAAMoglAAQAAAABAAAAOgAAAABTRUNSRVQAAAABAAIABQAAAAMAAABMAAAAAAAAADQAAAABAAAAAQAAAAEAAAACAAAAAf/hACxodHRwOi8vbnMuYWRvYmUuY29tL3hhcC8xLjAvADx4PlNFQ1JFVDwveD7//gAIU0VDUkVU/9sAQwAIBgYHBgUIBwcHCQkICgwUDQwLCwwZEhMPFB0aHx4dGhwcICQuJyAiLCMcHCg3KSwwMTQ0NB8nOT04MjwuMzQy/9sAQwEJCQkMCwwYDQ0YMiEcITIyMjIyMjIyMjIyMjIyMjIyMjIyMjIyMjIyMjIyMjIyMjIyMjIyMjIyMjIyMjIyMjIy/8AAEQgAAgAEAwEiAAIRAQMRAf/EABUAAQEAAAAAAAAAAAAAAAAAAAAG/8QAHRAAAQIHAAAAAAAAAAAAAAAAAAIFAwQGFSWU0f/EABQBAQAAAAAAAAAAAAAAAAAAAAP/xAAUEQEAAAAAAAAAAAAAAAAAAAAA/9oADAMBAAIRAxEAPwC1ppjabJBxclro4ABhP//ZU0VDUkVU",
  "image/png":
    "iVBORw0KGgoAAAANSUhEUgAAAAQAAAACCAIAAADwyuo0AAAADXRFWHRBdXRob3IAU0VDUkVUGKmqYQAAAGRlWElmTU0AKgAAAAgAAwESAAMAAAABAAYAAAE7AAIAAAAHAAAAMoglAAQAAAABAAAAOgAAAABTRUNSRVQAAAABAAIABQAAAAMAAABMAAAAAAAAADQAAAABAAAAAQAAAAEAAAACAAAAAbVHc40AAAAUSURBVHicY2TgEpGDAZaKigo4BwAq3gOofYZvmwAAAABJRU5ErkJggg==",
  "image/webp":
    "UklGRsoAAABXRUJQVlA4WAoAAAAMAAAAAwAAAQAAVlA4ICoAAACwAQCdASoEAAIAAUAmJZQCdAEO/gLsAP4L7/yb8k9n9PI8pty9cHxXwABFWElGZAAAAE1NACoAAAAIAAMBEgADAAAAAQAGAAABOwACAAAABwAAADKIJQAEAAAAAQAAADoAAAAAU0VDUkVUAAAAAQACAAUAAAADAAAATAAAAAAAAAA0AAAAAQAAAAEAAAABAAAAAgAAAAFYTVAgDQAAADx4PlNFQ1JFVDwveD4A",
};

function beforeAndAfter(type: keyof typeof SAMPLES) {
  const before = Buffer.from(SAMPLES[type], "base64");
  return [before, withoutMetadata(type, before)] as const;
}

test.each(["image/jpeg", "image/png", "image/webp"] as const)("%s loses its metadata, and only once", (type) => {
  const [before, after] = beforeAndAfter(type);
  expect([before.includes("SECRET"), after.includes("SECRET")]).toEqual([true, false]);
  expect(withoutMetadata(type, after)).toEqual(after);
});

test("the pixels stay, and so does the orientation of a photo", () => {
  const [photo, bare] = beforeAndAfter("image/jpeg");
  expect(decode(bare).data).toEqual(decode(photo).data);
  expect(bare.toString("hex")).toContain("0112000300000001" + "0006");
  const [one, other] = beforeAndAfter("image/png").map((bytes) => PNG.sync.read(bytes).data);
  expect(other).toEqual(one);
  const [, webp] = beforeAndAfter("image/webp");
  expect([webp.readUInt32LE(4), webp.includes("VP8 ")]).toEqual([webp.length - 8, true]);
});
