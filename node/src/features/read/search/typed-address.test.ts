import { expect, test } from "vitest";
import { filterOfPrefix } from "./typed-address.ts";

test.for([
  [" HTTPS://ferns.example/* ", "site:ferns.example/"],
  ["ferns.example/wiki/Fern_(*", "site:ferns.example/wiki/Fern_%28"],
  ["https://ferns.ex*", undefined],
  ["ferns.example/*/a*", undefined],
  ["node.js*", undefined],
  ["and/or*", undefined],
  ["ferns ferns.example/*", undefined],
])("the prefix %s is the filter %s", ([typed = "", filter]) => {
  expect(filterOfPrefix(typed)).toBe(filter);
});
