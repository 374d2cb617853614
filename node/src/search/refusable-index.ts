/** Refuses searches while the embedded index may still have the text of a withdrawn file. */
import type { FullTextEngine } from "./engine.ts";
import { FullTextError } from "./index/errors.ts";

type Index = FullTextEngine["index"];

/** @param refusal - the present reason, or `undefined` while searches are allowed */
export function refusable(index: Index, refusal: () => string | undefined): Index {
  const unlessRefused =
    <A extends unknown[], R>(call: (...input: A) => Promise<R>) =>
    (...input: A): Promise<R> => {
      const reason = refusal();
      return reason === undefined
        ? call(...input)
        : Promise.reject(new FullTextError("ENGINE_UNAVAILABLE", { reason }));
    };
  return {
    match: unlessRefused(index.match),
    candidates: unlessRefused(index.candidates),
    list: unlessRefused(index.list),
    profile: unlessRefused(index.profile),
    inventory: unlessRefused(index.inventory),
    titles: async (...input) => (refusal() === undefined ? index.titles(...input) : new Map()),
    close: index.close,
  };
}
