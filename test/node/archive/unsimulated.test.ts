/**
 * Runs these simulated tests again with real threads, processes and TLS.
 *
 * @module-tag system
 */
import { describe } from "vitest";

describe("file-versions", async () => void (await import("./file-versions.sim.test.ts")));
describe("promotion", async () => void (await import("./promotion.sim.test.ts")));
