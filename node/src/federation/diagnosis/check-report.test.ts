/** Failures that need a broken network, a relay or several peers. The others are in test/node/federation. */
import { expect, test } from "vitest";
import { PeerError } from "../../platform/outgoing/errors.ts";
import type { Route } from "../peers/routes.ts";
import { checkReport, incomingSteps, type Observations } from "./check-report.ts";
import { clockStep } from "./clock-step.ts";
import type { Attempt } from "./route-steps.ts";

const endpoint = "https://peer.example/api/v1/federation";
const DIRECT: Route = { kind: "direct", endpoint };
const HOUR_MS = 3_600_000;
const indirect = (kind: Route["kind"]): Route => ({
  kind,
  endpoint,
  stream: () => Promise.reject(new Error("unused")),
});

const unreachable = (reason: string, step?: "resolve" | "tcp") =>
  new PeerError("UNREACHABLE", { endpoint, reason, ...(step && { step }) });
/** The system's error for each address of the host. */
function refusedBy(step: "resolve" | "tcp", ...codes: readonly string[]): PeerError {
  const errors = codes.map((code) => Object.assign(new Error("failed"), { code }));
  const cause = errors.length > 1 ? new AggregateError(errors) : errors[0];
  return new PeerError("UNREACHABLE", { endpoint, reason: "failed", step }, { cause });
}
const before = (error: unknown, route = DIRECT): Attempt => ({ route, error, wasConnected: false, wasSecured: false });
const after = (error: unknown, route = DIRECT): Attempt => ({ route, error, wasConnected: true, wasSecured: true });
const works = (route: Route): Attempt => ({ ...after(undefined, route), proven: { nodeId: "a", clockAheadMs: 0 } });
const reportOf = (attempts: readonly Attempt[], more: Partial<Observations> = {}) =>
  checkReport({
    nodeId: "a",
    name: "A",
    attempts,
    relays: [],
    steps: [],
    othersAheadMs: [],
    wasNotAdmitted: false,
    ...more,
  });
const problemsOf = (...args: Parameters<typeof reportOf>) =>
  reportOf(...args).problems.map(({ step, side, code }) => `${step} ${side} ${code}`);

test.each<[string, Attempt]>([
  ["resolve peer name-unknown", before(refusedBy("resolve", "ENOTFOUND"))],
  ["resolve peer name-unknown", before(refusedBy("resolve"))],
  ["resolve here resolver-silent", before(refusedBy("resolve", "EAI_AGAIN"))],
  ["resolve peer address-forbidden", before(new PeerError("ADDRESS_FORBIDDEN", { endpoint, reason: "", remedy: "" }))],
  ["tcp here no-network", before(refusedBy("tcp", "ENETUNREACH"))],
  ["tcp peer port-closed", before(refusedBy("tcp", "ENETUNREACH", "ECONNREFUSED"))],
  ["tcp unknown no-response", before(refusedBy("tcp", "ENETUNREACH", "ETIMEDOUT"))],
  ["reverse peer reverse-failed", before(unreachable("no call"), indirect("reverse"))],
  ["relay relay relay-failed", before(unreachable("too many calls"), indirect("relay"))],
  ["identity here pin-mismatch", after(new PeerError("PIN_MISMATCH", { endpoint, actual: "sha256:0" }))],
  [
    "identity unknown tls-intercepted",
    after(new PeerError("IDENTITY_MISMATCH", { endpoint, expected: "a", actual: "a", lacksProof: true })),
  ],
  ["identity unknown version", after(new PeerError("VERSION_UNSUPPORTED", { versions: ["2.0"] }))],
  ["trust peer certificate-refused", after(new PeerError("CERTIFICATE_REFUSED", { endpoint }))],
  ["trust peer rate-limited", after(new PeerError("TOO_MANY", { retryAfterMs: 1 }))],
])("%s", (expected, attempt) => {
  expect(problemsOf([attempt])).toEqual([expected]);
});

test("a peer without an address needs a reverse connection or a relay", () => {
  expect(problemsOf([])).toEqual(["reverse peer reverse-absent", "relay unknown relay-absent"]);
});

const LOOPBACK = "https://127.0.0.1:8443/api/v1/federation";
const forbidden = new PeerError("ADDRESS_FORBIDDEN", { endpoint: LOOPBACK, reason: "", remedy: "" });
const filtered = before(forbidden, { kind: "direct", endpoint: LOOPBACK });
const TUNNEL: Route = { kind: "tunnel", endpoint };

test("an address that the filter refuses is not the conclusion if there is another route", () => {
  const password = new PeerError("UNREACHABLE", { endpoint, reason: "", step: "proxy-credentials" });
  expect(problemsOf([before(password), filtered])).toEqual(["proxy here proxy-credentials"]);
  expect(problemsOf([filtered, before(password, TUNNEL)])).toEqual(["proxy here proxy-credentials"]);
});

test("an address that the filter refuses is not listed if another route works, unless it is configured", () => {
  expect(reportOf([filtered, works(TUNNEL)]).routes).toMatchObject([{ route: "tunnel" }]);
  const configured = before(forbidden, { ...filtered.route, isAuthored: true });
  expect(reportOf([configured, works(TUNNEL)]).routes).toHaveLength(2);
});

const silent = before(unreachable("no response", "tcp"));

test.each<[string, readonly Attempt[], Route["kind"] | undefined, boolean]>([
  ["reverse-absent relay-down", [], undefined, true],
  ["relay-down", [], "relay", true],
  ["relay-down", [filtered], "relay", true],
  ["address-forbidden relay-down", [filtered], undefined, true],
  ["relay-down relay-failed", [filtered, before(unreachable("refused"), indirect("relay"))], "relay", true],
  ["relay-down no-response", [silent], "relay", true],
  ["no-response", [silent], "direct", true],
  ["relay-unused", [filtered], "relay", false],
  ["reverse-absent relay-unused", [filtered], "reverse", false],
])("with a relay: %s (%#)", (codes, attempts, route, isDown) => {
  const entry = route && { signed: undefined, lastWorked: undefined, route };
  const { problems } = reportOf(attempts, { entry, relays: [{ name: "Town", isDown }] });
  expect(problems.map(({ code }) => code).join(" ")).toBe(codes);
  for (const { code, detail } of problems) expect(detail.includes("Town")).toBe(/down|unused/.test(code));
});

test("a failed route is listed, but is no problem if another works", () => {
  const report = reportOf([before(unreachable("no response", "tcp")), works(indirect("relay"))]);
  expect(report).toMatchObject({ ok: true, route: "relay", problems: [], routes: [{ route: "direct" }, {}] });
});

test("the direct handshake with a load balancer is not listed", () => {
  const report = reportOf([after(new PeerError("BAD_ANSWER", { reason: "" })), works({ kind: "tunnel", endpoint })]);
  expect(report.routes.map(({ route }) => route)).toEqual(["tunnel"]);
});

test.each([
  [[], "unknown"],
  [[0, 500], "peer"],
  [[HOUR_MS + 500], "here"],
])("with other peers ahead by %j ms, the wrong clock is: %s", (others, side) => {
  expect(clockStep(HOUR_MS, others)).toMatchObject({ result: "warning", side });
});

test("a peer that cannot call back is a warning, and its text loses its control characters", () => {
  const steps = incomingSteps(422, { detail: "closed\n\u001b[2J" });
  expect(reportOf([works(DIRECT)], { steps })).toMatchObject({
    ok: true,
    problems: [{ step: "incoming", result: "warning", side: "here", detail: "the peer reports: closed??[2J" }],
  });
});
