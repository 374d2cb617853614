import { expect, test } from "vitest";
import { ArchiveError } from "../client/errors.ts";
import type { Call } from "../features/operations.ts";
import { OperationError } from "../operations/errors.ts";
import { askingFirst } from "./copy-removal.ts";

const LAST = { promised: 0, last: 1, isCut: false, files: [{ collection: "news", hash: "abc", isLast: true }] };

test.for([
  ["is made after a yes", LAST, "y", ["asked", "mirror-remove"]],
  ["is not made by default", LAST, "", ["asked", "refused"]],
  ["of spare copies needs no question", undefined, "", ["mirror-remove"]],
] as const)("a removal %s", async ([, removedCopies, answer, expected]) => {
  const events: string[] = [];
  const call = (async (name: string) => void events.push(name)) as Call;
  const ask = async (question: string) => {
    events.push(/last known copy.*abc/s.test(question) ? "asked" : question);
    return answer;
  };
  const asking = askingFirst(call, async () => ({ result: { removedCopies } }), ask);
  await asking("mirror-remove", { name: "news", files: "delete" }).catch(() => events.push("refused"));
  expect(events).toEqual(expected);
});

test.for([
  ["mirror-remove", "timed out", true],
  ["withdraw", "the node is stopped", true],
  ["mirror-remove", "the node is stopped", false],
  ["token-list", "no preview", false],
] as const)("%s without a check (%s) asks: %s", { timeout: 60_000 }, async ([name, reason, asks]) => {
  const events: string[] = [];
  const call = (async (called: string) => void events.push(called)) as Call;
  const send = async (): Promise<undefined> => {
    if (reason !== "the node is stopped") throw new Error(reason);
  };
  const ask = async (question: string) => {
    events.push(question);
    return "";
  };
  await askingFirst(call, send, ask)(name, {} as never).catch(() => events.push("refused"));
  expect(events).toEqual(asks ? [expect.stringContaining(reason), "refused"] : [name]);
});

const MISTYPED = "there is no mirror nwes";

test.for([
  [new OperationError("REFUSED", { message: MISTYPED }, { cause: { problem: { code: "not-found" } } }), MISTYPED],
  [new ArchiveError(MISTYPED, { code: "not-found", status: 404 }), MISTYPED],
  [new OperationError("NO_PREVIEW", {}), "changed"],
] as const)("a preview that is refused with %s ends in: %s", { timeout: 60_000 }, async ([error, outcome]) => {
  const endWith = (message: string) => (): Promise<never> => Promise.reject(new Error(message));
  const asking = askingFirst(endWith("changed"), () => Promise.reject(error), endWith("asked"));
  await expect(asking("mirror-remove", { name: "nwes", files: "delete" })).rejects.toHaveProperty("message", outcome);
});
