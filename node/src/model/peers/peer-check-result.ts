/** The result of `archive-node peer check`. */
import Type from "typebox";
import { PeerRouteSchema } from "../../contract/reports/federation-reports.ts";
import { text, type ValueOf } from "../../contract/schemas/schema-fields.ts";
import { CHECK_REMEDIES, CHECK_SIDES, CHECK_STEPS } from "./peer-check.ts";

const keysOf = <Key extends string>(texts: Readonly<Record<Key, string>>, description: string) =>
  Type.Unsafe<Key>({ type: "string", enum: Object.keys(texts), description });

const STEP = {
  step: keysOf(CHECK_STEPS, "What was tested"),
  detail: text("In English. It may quote the peer, without control characters"),
};
const Problem = Type.Object({
  ...STEP,
  result: Type.Enum(["failed", "warning"], { description: "A warning does not prevent calls to the peer" }),
  code: keysOf(CHECK_REMEDIES, "The cause"),
  side: keysOf(CHECK_SIDES, "Who has to act"),
  remedy: Type.String(),
});
export type CheckProblem = ValueOf<typeof Problem>;

const Step = Type.Union([Type.Object({ ...STEP, result: Type.Literal("ok") }), Problem]);
export type StepResult = ValueOf<typeof Step>;

const Route = Type.Object({
  route: PeerRouteSchema,
  endpoint: Type.Optional(text("Absent for the reverse direction and relays")),
  steps: Type.Array(Step, { description: "Up to the first that failed" }),
});
export type RouteCheck = ValueOf<typeof Route>;

export const PeerCheckSchema = Type.Object({
  node_id: Type.Union([Type.String(), Type.Null()], { description: "Null if no archive was identified" }),
  name: Type.String(),
  ok: Type.Boolean({ description: "Whether this archive can call the peer" }),
  /** The best route that works. */
  route: Type.Optional(PeerRouteSchema),
  problems: Type.Array(Problem, { description: "The failure that prevents calls, or the warnings" }),
  routes: Type.Array(Route),
  steps: Type.Array(Step, { description: "Those that do not depend on the route" }),
});
export type PeerCheck = ValueOf<typeof PeerCheckSchema>;
