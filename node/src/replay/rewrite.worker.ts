/** A worker thread that rewrites large pages one at a time, so that they do not block the main thread. */

import { threadMain } from "../platform/threads/this-thread.ts";
import { handleCalls } from "../platform/threads/worker-calls.ts";
import type { RewriteCalls } from "./page-rewriter.ts";
import { rewriteBody } from "./rewriting/rewrite.ts";

const calls: RewriteCalls = { rewrite: rewriteBody };

export const main = await threadMain(() => {
  handleCalls(() => calls, { name: "page rewriter" });
});
