import { expect, test } from "vitest";
import { parseHash } from "./hash-input.ts";

const ID = "0123456789abcdef".repeat(4);

test.each([
  ID.toUpperCase(),
  ` ${ID}\r\n`,
  `\uFEFF${ID}\u200B`,
  `“${ID}”,`,
  `nodeID: "${ID}"`,
  `SHA256:${ID}`,
  ID.toUpperCase().replace(/..(?!$)/g, "$&:"),
  ID.replace(/.{8}/g, "$& "),
])("%j is the id", (typed) => expect(parseHash(typed)).toBe(ID));

test.each(["", `${ID.slice(0, 12)}…`, `${ID}0`, `${ID} ${ID}`, ID.replace("0", "O")])("%j is refused", (typed) =>
  expect(parseHash(typed)).toBeUndefined(),
);
