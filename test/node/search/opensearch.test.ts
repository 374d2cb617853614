/**
 * Full text in a real OpenSearch. All cases are in this one file, because they share a server and some of them break it.
 *
 * @module-tag system
 */

import { randomBytes } from "node:crypto";
import { afterAll, beforeAll, describe, test } from "vitest";
import { fullTextDatesCompliance } from "../../compliance/full-text-dates.ts";
import { fullTextIndexCompliance, type Rules } from "../../compliance/full-text-index.ts";
import { fullTextOperatorsCompliance } from "../../compliance/full-text-operators.ts";
import { fullTextVersionsCompliance } from "../../compliance/full-text-versions.ts";
import { fullTextWordsCompliance } from "../../compliance/full-text-words.ts";
import { temporaryFullTextArchive } from "../../testkit/search/full-text-archive.ts";
import { hasOpenSearch, type OpenSearchServer, startOpenSearch } from "../../testkit/servers/opensearch-server.ts";
import { indexBacklogLate } from "./backlog-feeds.ts";
import { upgradeClasses } from "./class-upgrade.ts";
import { upgradeForms } from "./forms-upgrade.ts";
import { failureCases } from "./opensearch/failures.ts";
import { migrationCases } from "./opensearch/migration.ts";
import { referenceCases } from "./opensearch/reference.ts";
import { releasedIndexCases } from "./opensearch/released-index.ts";
import { reusedArchive } from "./opensearch/reused-archive.ts";
import { sameResultsCases } from "./opensearch/same-results.ts";
import { IS_FULL, type OpenSearchUnderTest } from "./opensearch/searching-node.ts";
import { sharingCases } from "./opensearch/sharing.ts";
import { upgradeTexts } from "./text-upgrade.ts";

const VERSIONS = IS_FULL ? ([2, 3] as const) : ([2] as const);

for (const major of VERSIONS) {
  describe.skipIf(!(await hasOpenSearch(major)))(`OpenSearch ${major}`, () => {
    let server: OpenSearchServer;
    beforeAll(async () => {
      server = await startOpenSearch(major, { isShortLived: true });
    });
    afterAll(() => server?.[Symbol.asyncDispose]());
    const openSearch: OpenSearchUnderTest = {
      server: () => server,
      newIndex: () => ({ endpoints: [server.url], index: `test-${randomBytes(6).toString("hex")}` }),
    };

    describe("compliance", () => {
      const open = (rules?: Rules) => temporaryFullTextArchive({ ...rules, openSearch: openSearch.newIndex() });
      const reused = reusedArchive(open);
      afterAll(() => reused[Symbol.asyncDispose]());
      fullTextIndexCompliance("index", reused.borrow, open);
      fullTextOperatorsCompliance("operators", reused.borrow);
      fullTextWordsCompliance("words", reused.borrow);
      fullTextVersionsCompliance("versions", reused.borrow);
      fullTextDatesCompliance("dates", reused.borrow);
    });
    sameResultsCases(openSearch);
    referenceCases(openSearch);
    releasedIndexCases(openSearch);
    test(
      "files that are indexed late displace no newer page, and each page is reported once",
      { timeout: 600_000 },
      () => indexBacklogLate({ ...openSearch.newIndex(), embeddedIndex: "Delete" }),
    );
    failureCases(openSearch);
    describe("long scenarios", { tags: "full" }, () => {
      migrationCases(openSearch);
      sharingCases(openSearch);
      test("after an upgrade, pages rank first and notes are no hits", () =>
        upgradeClasses({ ...openSearch.newIndex(), embeddedIndex: "Delete" }));
      test("the index of a release ends like a new one, also without one of its files", { timeout: 900_000 }, () =>
        upgradeForms(() => ({ ...openSearch.newIndex(), embeddedIndex: "Delete" })),
      );
      test("after an upgrade, stored captures get their new text", () =>
        upgradeTexts({ ...openSearch.newIndex(), embeddedIndex: "Delete" }));
    });
  });
}
