/** Rules for the call that counts the pages of many sites. */
import { randomBytes } from "node:crypto";
import Value from "typebox/value";
import { COVERAGE, CoverageResponseSchema } from "../../node/src/protocol/coverage-messages.ts";
import type { ScriptedResponse } from "../testkit/federation/scripted-peer.ts";
import { must, mustBeProblem, NotApplicable, type Rule, type Visit } from "./rule.ts";

const unknownSites = (length: number) => Array.from({ length }, () => `invalid,${randomBytes(12).toString("hex")})/`);

async function ask(visit: Visit, sites: readonly string[]): Promise<ScriptedResponse> {
  const headers = await visit.authorization();
  const { features, capabilities } = (await visit.session()).answer.record.record;
  if (!features.includes(COVERAGE.feature) || !capabilities.includes("search")) {
    throw new NotApplicable("the node does not summarise sites");
  }
  return (await visit.connect()).post(COVERAGE.path, { sites }, headers);
}

export const COVERAGE_RULES: readonly Rule[] = [
  {
    id: "coverage-unknown-sites",
    says: "Sites that the node does not hold have no pages, and the response has no more sites than the request",
    check: async (visit) => {
      const { status, body } = await ask(visit, unknownSites(3));
      must(status === 200, `it is answered with ${status} instead of 200`);
      must(Value.Check(CoverageResponseSchema, body), "the response does not have the form of site summaries");
      must(body.sites.length <= 3, "it has more sites than the request");
      must(
        body.sites.every(({ pages, newest }) => pages === 0 && newest === undefined),
        "it reports pages of a site that does not exist",
      );
    },
  },
  {
    id: "coverage-invalid",
    says: "A request for more than 500 sites, or with a URL in place of a key, is refused",
    check: async (visit) => {
      mustBeProblem(await ask(visit, unknownSites(COVERAGE.sites + 1)), [400, 422]);
      mustBeProblem(await ask(visit, ["https://example.org/"]), [400, 422]);
    },
  },
];
