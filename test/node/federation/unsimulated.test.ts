/**
 * Runs simulated tests again with real threads, processes and TLS, for features that have no other real test.
 *
 * @module-tag system
 */
import { describe } from "vitest";

describe("coverage", async () => void (await import("./coverage.sim.test.ts")));
describe("invitations", async () => void (await import("./invitations.sim.test.ts")));
describe("peer-check", async () => void (await import("./peer-check.sim.test.ts")));
describe("withdrawal-requests", async () => void (await import("./withdrawal-requests.sim.test.ts")));
