import { expect, test } from "vitest";
import { redisProblem } from "./redis-problem.ts";

test.each([
  ["WRONGPASS invalid username-password pair or user is disabled.", "password"],
  ["NOPERM this user has no permissions to run the 'set' command", "SET and GET"],
  ["OOM command not allowed when used memory > 'maxmemory'.", "memory"],
  ["self-signed certificate in certificate chain", "CA"],
  ["connect ECONNREFUSED 127.0.0.1:6379", "running"],
])("%s: the next step names %s", (message, next) => {
  expect(redisProblem(new Error(message))).toMatch(new RegExp(`^.+; .*${next}`));
});

test("the error for a name with several addresses covers each of them", () => {
  expect(redisProblem(new AggregateError([new Error("a"), new Error("b")]))).toMatch(/^a, b; /);
});
