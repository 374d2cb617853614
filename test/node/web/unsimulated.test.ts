/**
 * Runs these simulated tests again with real threads, processes and TLS.
 *
 * @module-tag system
 */
import { describe } from "vitest";

describe("compare", async () => void (await import("./compare.sim.test.ts")));
describe("watches", async () => void (await import("./watches.sim.test.ts")));
