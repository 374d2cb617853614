import { expect, test } from "vitest";
import { expectedReplicas } from "./expected-replicas.ts";

const [named, unnamed] = ["https://a-1.example.org:8443", "https://10.0.0.2:8443"];

test.each([
  ["one pod", {}, [], []],
  ["the operator's list, heard or not", { members: ["a-0", "a-1", "a-reader-0"] }, [], ["a-1", "a-reader-0"]],
  ["a pod that was scaled away", { members: ["a-0", "a-1"] }, ["a-1", "a-2"], ["a-1"]],
  ["no list", { successor: "a-2" }, ["a-1"], ["a-1", "a-2"]],
  ["configured, none heard", { urls: [named, unnamed] }, [], [named, unnamed]],
  ["configured, one heard", { urls: [named, unnamed] }, ["a-1"], ["a-1", unnamed]],
  ["configured, all heard", { urls: [named, unnamed] }, ["a-2", "a-1"], ["a-1", "a-2"]],
])("%s", (_name, facts, heard, expected) => {
  expect(expectedReplicas({ self: "a-0", ...facts }, heard)).toEqual(expected);
});
