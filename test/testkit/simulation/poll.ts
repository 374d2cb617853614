/** `expect.poll` in virtual time. That of Vitest uses the real timers. */
import { setTimeout as delay } from "node:timers/promises";
import { expect } from "vitest";
import { unlessAborted } from "../../../node/src/platform/lifecycle/unless-aborted.ts";
import type { AnyFunction } from "./builtins/replace.ts";

type PollOptions = NonNullable<Parameters<typeof expect.poll>[1]>;

export function poll(read: () => unknown, options: PollOptions = {}, isNegated = false): object {
  const { timeout = 30_000, interval = 200, message } = options;
  const untilMatched = async (matcher: string | symbol, args: readonly unknown[]): Promise<unknown> => {
    const endMs = performance.now() + timeout;
    for (; ; await delay(interval)) {
      try {
        const assertion = expect(await unlessAborted(Promise.resolve(read()), AbortSignal.timeout(timeout)), message);
        const subject = isNegated ? assertion.not : assertion;
        return (Reflect.get(subject, matcher) as AnyFunction).call(subject, ...args);
      } catch (error) {
        if (performance.now() >= endMs) throw error;
      }
    }
  };
  return new Proxy(
    {},
    {
      get: (_, name) => (name === "not" ? poll(read, options, true) : (...args: unknown[]) => untilMatched(name, args)),
    },
  );
}
