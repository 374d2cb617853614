/** The thread that reads lists of sites. A long one takes seconds. */
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { readSiteList } from "./site-list.ts";

const calls = { read: readSiteList };

handleCalls(() => calls, { name: "site list" });
