/** One archive for many tests in turn, because starting its threads takes much more processor time than a test. */
import type { Rules } from "../../../compliance/full-text-index.ts";
import type { FullTextArchive } from "../../../testkit/search/full-text-archive.ts";

export interface ReusedArchive extends AsyncDisposable {
  /** Its files are numbered from 1, as in a new archive. Disposing of it withdraws them. */
  readonly borrow: (rules?: Rules) => Promise<FullTextArchive>;
}

export function reusedArchive(open: (rules: Rules) => Promise<FullTextArchive>): ReusedArchive {
  let opened: FullTextArchive | undefined;
  let current: Rules = {};
  return {
    borrow: async (rules = {}) => {
      current = rules;
      opened ??= await open({
        scopeOf: (name) => (current.scopeOf ? current.scopeOf(name) : { name, cutoff: undefined }),
        taggedKeys: (...args) => current.taggedKeys?.(...args) ?? [],
      });
      return borrowed(opened);
    },
    [Symbol.asyncDispose]: async () => opened?.[Symbol.asyncDispose](),
  };
}

function borrowed(archive: FullTextArchive): FullTextArchive {
  const stored = new Set<number>();
  let offset: number | undefined;
  return {
    ...archive,
    add: async (captures, collection) => {
      const sequence = await archive.append(captures, collection);
      offset ??= sequence - 1;
      stored.add(sequence);
      await archive.indexed(sequence);
    },
    withdraw: async (blob) => {
      const sequence = (offset ?? 0) + blob;
      stored.delete(sequence);
      await archive.withdraw(sequence);
    },
    [Symbol.asyncDispose]: async () => {
      for (const sequence of stored) await archive.withdraw(sequence);
    },
  };
}
