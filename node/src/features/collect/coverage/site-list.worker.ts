/** The thread that reads lists of sites. A long one takes seconds. */

import { threadMain } from "../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import { readSiteList } from "./site-list.ts";

const calls = { read: readSiteList };

export const main = await threadMain(() => {
  handleCalls(() => calls, { name: "site list" });
});
