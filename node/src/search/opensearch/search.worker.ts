/**
 * A thread that runs queries against OpenSearch, one at a time. Parsing the texts of large pages must not block the
 * node's main thread.
 */
import { tuneEngineForSearch } from "../../platform/lifecycle/engine-flags.ts";
import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import type { ReaderCalls } from "../query/reader-pool.ts";
import { OpenSearchClient } from "./client.ts";
import { SearchSession, searchAlias } from "./requests.ts";
import type { SearchThreadData } from "./search-pool.ts";
import { Searcher } from "./searcher.ts";

export const main = await threadMain(({ config, hardMs }: SearchThreadData) => {
  const client = new OpenSearchClient(config);
  const searcher = new Searcher();
  const session = (softMs = hardMs): SearchSession =>
    new SearchSession(client, searchAlias(config), { softMs, hardMs });

  const calls = {
    match: ({ query, range, softMs }) => searcher.match(session(softMs), query, range),
    candidates: ({ query, range, softMs }) => searcher.candidates(session(softMs), query, range),
    list: ({ query, after, softMs }) => searcher.list(session(softMs), query, after),
    profile: ({ scopes, known }) => searcher.profile(session(), scopes, known),
    // OpenSearch cannot list the captures of each file cheaply, so the parts stay unknown.
    inventory: async ({ scope }) => ({ epoch: "", inventory: { name: scope.name, documents: 0 } }),
    titles: (input) => searcher.titles(session(), input),
  } satisfies {
    [Name in keyof ReaderCalls]: (...input: Parameters<ReaderCalls[Name]>) => Promise<ReturnType<ReaderCalls[Name]>>;
  };

  tuneEngineForSearch();
  handleCalls(() => calls, { name: "OpenSearch reader", close: () => void client[Symbol.asyncDispose]() });
});
