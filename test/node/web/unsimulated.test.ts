/**
 * Runs simulated tests again with real threads, processes and TLS, for features that have no other real test.
 *
 * @module-tag system
 */
import { describe } from "vitest";

describe("compare", async () => void (await import("./compare.sim.test.ts")));
