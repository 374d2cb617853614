/** An extra thread that prepares pages while the indexing thread has a backlog. It writes nothing. */

import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { claim, type PageCalls } from "./page-thread.ts";
import { loadPreparation, type StoreKind } from "./prepare-page.ts";
import { threadCpuMs } from "./thread-time.ts";

export const main = await threadMain(async (store: StoreKind) => {
  const prepare = await loadPreparation(store, threadCpuMs);
  const calls: PageCalls = { prepare: (batch) => (claim(batch) ? batch.pages.map(prepare) : undefined) };

  handleCalls(() => calls, { name: "page reader" });
});
