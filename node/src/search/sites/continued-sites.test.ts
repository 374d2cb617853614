import { expect, test } from "vitest";
import { continuedSites } from "./continued-sites.ts";

test.each([
  ["a chain", "ab bc", "abc", "ab"],
  ["a chain whose end is not listed", "ab bc", "ab", "a"],
  ["a chain whose middle is not listed", "ab bc", "ac", "ab"],
  ["a loop from a peer, and a site that leads into it", "ab bc cb", "abc", ""],
  ["a site that continues at itself", "aa", "a", ""],
])("%s", (_name, links, listed, withoutCard) => {
  const notes = new Map(
    links.split(" ").map(([from, to]) => [`test,${from})`, { continuesAt: { address: `${to}.test` } }]),
  );
  const letterOf = (key: string) => key.charAt("test,".length);
  expect(
    continuedSites(notes, (key) => listed.includes(letterOf(key)))
      .map(letterOf)
      .join(""),
  ).toBe(withoutCard);
});
