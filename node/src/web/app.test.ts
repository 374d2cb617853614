import { pino } from "pino";
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { createApp } from "./app.ts";
import { createHttpMetrics } from "./metrics.ts";
import { HttpProblem } from "./responses/problem.ts";

test.each([
  ["an unknown error", 500, 1, new Error("bug")],
  ["an overload that an error caused", 503, 1, new HttpProblem("overloaded", "busy", { cause: new Error("why") })],
  ["an enforced limit", 503, 0, new HttpProblem("overloaded", "busy")],
  ["a missing feature", 501, 0, new HttpProblem("feature-unsupported", "coding", { cause: new Error("why") })],
  ["a forwarded query", 508, 0, new HttpProblem("loop-detected", "hops")],
  ["a mistake of the caller", 400, 0, new HttpProblem("bad-query", "size")],
])("%s has the status %i, and %i lines in the log", async (_, status, lines, error) => {
  const logged: string[] = [];
  const logger = pino({ level: "error" }, { write: (line) => logged.push(line) });
  await using app = createApp({ logger, metrics: createHttpMetrics(new Registry()), listener: "test" });
  app.get("/", () => Promise.reject(error));
  expect((await app.inject("/")).statusCode).toBe(status);
  expect(logged).toHaveLength(lines);
});
