/** Rules for the feature `read`. They need no captures at the node. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import Value from "typebox/value";
import { FEDERATION_PATH } from "../../node/src/contract/identity/federation-url.ts";
import { LineReader } from "../../node/src/federation/captures/line-reader.ts";
import { LookupHeadSchema, READ, VersionLineSchema } from "../../node/src/protocol/read-messages.ts";
import { must, mustBeProblem, NotApplicable, type Rule, type Visit } from "./rule.ts";

const LOOKUP = `${READ.paths.captures}?url=http%3A%2F%2Fconformance.invalid%2F&near=2020&content=1024`;
const UNKNOWN = "conformance-unknown";
const WAIT_MS = 30_000;

async function authorized(visit: Visit): Promise<{ readonly authorization: string }> {
  const { features, capabilities } = (await visit.session()).answer.record.record;
  if (!features.includes(READ.feature) || !capabilities.includes("search")) {
    throw new NotApplicable("the node has no such feature");
  }
  return visit.authorization();
}

export const READ_RULES: readonly Rule[] = [
  {
    id: "read-lookup",
    says: "A look-up without a capture is one line of JSON with a version, and no body",
    check: async (visit) => {
      const headers = await authorized(visit);
      const { status, body, text } = await (await visit.connect()).get(LOOKUP, headers);
      must(status === 200, `it is answered with ${status} instead of 200`);
      must(Value.Check(LookupHeadSchema, body), "the line is not valid");
      must(body.captures.length === 0 && body.content === undefined, "it has a capture of another URL");
      must(text.indexOf("\n") === text.length - 1, "the response is not exactly one line");
    },
  },
  {
    id: "read-unknown-collection",
    says: "A look-up and a range of the index in an unknown collection are refused, so that they do not look complete",
    check: async (visit) => {
      const headers = await authorized(visit);
      const connection = await visit.connect();
      mustBeProblem(await connection.get(`${LOOKUP}&collection=${UNKNOWN}`, headers), [404]);
      const range = { collection: UNKNOWN, key_from: "invalid,conformance)/", limit: 1 };
      mustBeProblem(await connection.post(READ.paths.index, range, headers), [404]);
    },
  },
  {
    id: "read-version",
    says: "The version is sent at once, and again while the response stays open",
    check: async (visit) => {
      const headers = await authorized(visit);
      const options = { headers, rejectUnauthorized: false, agent: false, signal: AbortSignal.timeout(WAIT_MS) };
      const request = get(`${visit.subject.url}${FEDERATION_PATH}${READ.paths.version}`, options);
      const [response] = (await once(request, "response")) as [IncomingMessage];
      for (const end of [request, response]) end.on("error", () => undefined);
      try {
        must(response.statusCode === 200, `it is answered with ${response.statusCode} instead of 200`);
        const lines = new LineReader(response);
        for (const which of ["first", "second"]) {
          must(Value.Check(VersionLineSchema, await lines.json(1_024)), `the ${which} line is missing or invalid`);
        }
      } finally {
        request.destroy();
      }
    },
  },
];
