/**
 * Runs simulated tests again with real threads, processes and TLS, for features that have no other real test.
 *
 * @module-tag system
 */
import { describe } from "vitest";

describe("reaching-members", async () => void (await import("./reaching-members.sim.test.ts")));
