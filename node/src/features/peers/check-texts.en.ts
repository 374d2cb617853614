import {
  CHECK_REMEDIES,
  CHECK_SIDES,
  CHECK_STEPS,
  type CheckProblemCode,
  type CheckSide,
  type CheckStep,
} from "../../contract/peer-check.ts";

const steps: Readonly<Record<CheckStep, string>> = CHECK_STEPS;
const sides: Readonly<Record<CheckSide, string>> = CHECK_SIDES;
const remedies: Readonly<Record<CheckProblemCode, string>> = CHECK_REMEDIES;

export const en = {
  heading: "Connection test",
  hint: "Tests each step of the connection, and shows which one fails. It takes up to half a minute.",
  start: "Test the connection",
  again: "Test again",
  connected: (route: string) => `The connection works. Route: ${route}.`,
  notConnected: "The connection does not work.",
  routes: { direct: "Direct", tunnel: "Tunnel", reverse: "Reverse direction", relay: "Relay" },
  allRoutes: "All routes",
  results: { ok: "OK", warning: "Warning", failed: "Failed" },
  steps,
  sides,
  remedies,
};
