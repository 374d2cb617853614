/** Keeps the stored forms in this folder. Dependency rules cannot do that alone, because they see imports and not names. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const SOURCES = join(import.meta.dirname, "../..");
const outside = globSync("**/*.ts", { cwd: SOURCES })
  .filter((path) => !path.endsWith(".test.ts") && !path.startsWith("archive/lifecycle/"))
  .sort()
  .map((path) => ({ path, text: readFileSync(join(SOURCES, path), "utf8") }));

test.each<[string, RegExp, string[]]>([
  [
    "the form of a deleted entry",
    /\b(DELETED_COLLECTION|isDeletedCollection|trashedCollection|trashedIn|COLLECTIONS\.tombstone)\b/,
    ["contract/collections/collection-rules.ts", "contract/settings/collections.ts"],
  ],
  [
    "the embargo that closes",
    /\b365_?000\b|CLOSED_RULES\.embargoSeconds/,
    ["contract/collections/collection-rules.ts"],
  ],
  [
    "the kinds of marks, handovers and mirror states",
    /"(collection-rollback|collection-failover|collection-lost-record|collection-handover|mirror-state)"/,
    ["archive/edits/edit-states.ts"],
  ],
  [
    "the flags that hide a mirror",
    /\b(isParted|isOfMember|isHiding|isOvertaken)\b/,
    // These two files decide when the flags are set.
    ["federation/mirrors/follow/apply-record.ts", "federation/mirrors/follow/mirror-keeper.ts"],
  ],
])("outside archive/lifecycle, only the listed files name %s", (_what, names, allowed) => {
  expect(outside.filter(({ text }) => names.test(text)).map(({ path }) => path)).toEqual(allowed);
});
