/** The thread of one scope preview. It parses untrusted pages, so its memory is limited. */

import { threadMain } from "../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import { previewScope } from "./scope-preview.ts";
import type { PreviewCalls } from "./scope-previews.ts";

const calls: PreviewCalls = { preview: previewScope };

export const main = await threadMain(() => {
  handleCalls(() => calls, { name: "scope preview" });
});
