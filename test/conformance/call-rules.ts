/** Rules for all calls: body parsing, limits, errors, sessions, files and queries. */
import { randomBytes } from "node:crypto";
import { ASFP_LIMITS } from "../../node/src/protocol/limits.ts";
import { type ScriptedResponse, scriptedPeer } from "../testkit/federation/scripted-peer.ts";
import { must, mustBeProblem, NotApplicable, type Rule, Visit } from "./rule.ts";

/** A first round with a raw body. */
async function shakeWith(visit: Visit, change: (body: string) => string): Promise<ScriptedResponse> {
  return visit.shake(await visit.connect(), change(JSON.stringify(visit.peer.firstRound(null))));
}

async function mustHave(visit: Visit, capability: string): Promise<void> {
  const { answer } = await visit.session();
  const { capabilities } = answer.record.record;
  if (!capabilities.includes(capability))
    throw new NotApplicable(`the node does not have the capability ${capability}`);
}

export const CALL_RULES: readonly Rule[] = [
  {
    id: "no-json",
    says: "A body that is no JSON is refused with a problem document",
    check: async (visit) => mustBeProblem(await visit.shake(await visit.connect(), "{"), [400]),
  },
  {
    id: "named-twice",
    says: "A body that names a member twice is refused, for programs differ in which one they take",
    check: async (visit) =>
      mustBeProblem(await shakeWith(visit, (body) => `${body.slice(0, -1)},"version":"1.0"}`), [400]),
  },
  {
    id: "nested-deep",
    says: "A body that is nested more than 16 deep is refused",
    check: async (visit) => {
      const deep = `"further":${"[".repeat(17)}${"]".repeat(17)}`;
      mustBeProblem(await shakeWith(visit, (body) => `${body.slice(0, -1)},${deep}}`), [400]);
    },
  },
  {
    id: "large-handshake",
    says: "A handshake of more than 8 KiB is refused",
    check: async (visit) => {
      const first = visit.peer.firstRound(null, { padding: "x".repeat(9 * 1024) } as object);
      mustBeProblem(await visit.shake(await visit.connect(), first), [413]);
    },
  },
  {
    id: "request-id",
    says: "A caller's `ASFP-Request-Id` comes back",
    check: async (visit) => {
      const id = randomBytes(8).toString("hex");
      const { headers } = await (await visit.connect()).get("/peers", { "asfp-request-id": id });
      must(headers["asfp-request-id"] === id, `it came back as ${String(headers["asfp-request-id"])}`);
    },
  },
  {
    id: "request-id-made",
    says: "A call without `ASFP-Request-Id` is given one",
    check: async (visit) => {
      const { headers } = await (await visit.connect()).get("/peers");
      must(typeof headers["asfp-request-id"] === "string", "the answer has none");
    },
  },
  {
    id: "unknown-session",
    says: "A session token that the node did not give is refused",
    check: async (visit) => {
      const authorization = `ASFP ${randomBytes(92).toString("base64url")}`;
      mustBeProblem(await (await visit.connect()).get("/peers", { authorization }), [401]);
    },
  },
  {
    id: "file-names",
    says: "Whatever is not 64 hexadecimal digits names no file",
    check: async (visit) => {
      const connection = await visit.connect();
      for (const name of ["..%2f..%2fetc%2fpasswd", "A".repeat(64), "ab", `${"a".repeat(64)}.warc`]) {
        const { status } = await connection.get(`/blob/${name}`);
        must([400, 404].includes(status), `/blob/${name} is answered with ${status}`);
      }
    },
  },
  {
    id: "unknown-file",
    says: "A file that the node does not hold is answered with 404",
    check: async (visit) => {
      const headers = await visit.authorization();
      const answer = await (await visit.connect()).get(`/blob/${randomBytes(32).toString("hex")}`, headers);
      mustBeProblem(answer, [404]);
    },
  },
  {
    id: "trust-too-low",
    says: "Who proved its key and asks for what is for trusted peers gets 403 with `required` and `have`, for 401 would have it prove its key again",
    check: async (visit) => {
      await using peer = await scriptedPeer();
      const unknownPeer = new Visit(visit.subject, peer, visit.wait);
      const headers = await unknownPeer.authorization();
      await mustHave(unknownPeer, "store");
      const path = `/blob/${randomBytes(32).toString("hex")}/retain`;
      const answer = await (await unknownPeer.connect()).post(path, { until_days: 1 }, headers);
      mustBeProblem(answer, [403]);
      const { required, have } = answer.body;
      must(typeof required === "string" && typeof have === "string", "the problem lacks `required` or `have`");
    },
  },
  {
    id: "old-challenge",
    says: "A challenge that is older than a minute is refused as `challenge-expired`, with a fresh one",
    check: async (visit) => {
      const { first, answer } = await visit.oldMeeting(ASFP_LIMITS.challengeLifetimeMs + 1_000);
      // The earlier connection may be closed by now; a challenge is not bound to a connection.
      const connection = await visit.connect();
      const refusal = await visit.shake(connection, visit.peer.secondRound(first, answer, connection));
      mustBeProblem(refusal, [401]);
      must(refusal.body["code"] === "challenge-expired", `it is refused as ${String(refusal.body["code"])}`);
      must(typeof refusal.body["challenge"] === "string", "the refusal brings no fresh challenge");
    },
  },
  {
    id: "says-when",
    says: "Who asks too often is told with 429 when to come again",
    check: async ({ askedToWait }) => {
      if (askedToWait === undefined) throw new NotApplicable("the node never asked this visitor to wait");
      mustBeProblem(askedToWait, [429]);
      must(Number(askedToWait.headers["retry-after"]) > 0, "there is no `Retry-After`");
      must(Number(askedToWait.body["retry_after_ms"]) > 0, "the problem has no `retry_after_ms`");
    },
  },
  {
    id: "no-loops",
    says: "A question that was sent on by another node is answered with 508",
    check: async (visit) => {
      const headers = await visit.authorization();
      await mustHave(visit, "search");
      const question = { query: "archive", timeout_ms: 1000, hops: 1 };
      const answer = await (await visit.connect()).post("/search", question, headers);
      mustBeProblem(answer, [508]);
    },
  },
];
