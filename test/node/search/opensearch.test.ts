/** Full text in a real OpenSearch. All cases are in this one file, because they share a server and some of them break it. */
import { randomBytes } from "node:crypto";
import { afterAll, beforeAll, describe } from "vitest";
import { fullTextDatesCompliance } from "../../compliance/full-text-dates.ts";
import { fullTextIndexCompliance } from "../../compliance/full-text-index.ts";
import { temporaryFullTextArchive } from "../../testkit/full-text-archive.ts";
import { hasOpenSearch, type OpenSearchServer, startOpenSearch } from "../../testkit/opensearch-server.ts";
import { failureCases } from "./opensearch/failures.ts";
import { migrationCases } from "./opensearch/migration.ts";
import { sameResultsCases } from "./opensearch/same-results.ts";
import { IS_FULL, type OpenSearchUnderTest } from "./opensearch/searching-node.ts";
import { sharingCases } from "./opensearch/sharing.ts";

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

    fullTextIndexCompliance("index", (rules) =>
      temporaryFullTextArchive({ ...rules, openSearch: openSearch.newIndex() }),
    );
    fullTextDatesCompliance("dates", (rules) =>
      temporaryFullTextArchive({ ...rules, openSearch: openSearch.newIndex() }),
    );
    sameResultsCases(openSearch);
    failureCases(openSearch);
    describe("long scenarios", { tags: "full" }, () => {
      migrationCases(openSearch);
      sharingCases(openSearch);
    });
  });
}
