/** A worker thread that rewrites large pages one at a time, so that they do not block the main thread. */
import { handleCalls } from "../platform/threads/worker-calls.ts";
import type { RewriteCalls } from "./page-rewriter.ts";
import { rewriteBody } from "./rewriting/rewrite.ts";

const calls: RewriteCalls = { rewrite: rewriteBody };

handleCalls(() => calls, { name: "page rewriter" });
