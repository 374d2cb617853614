/** The thread that checks a whole journal, which takes seconds in an old archive. */
import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { storageErrorOf } from "../storage/errors.ts";
import { inspectJournal } from "./inspect-journal.ts";

export const main = await threadMain(() => {
  handleCalls(() => ({ inspectJournal }), { name: "journal check", errorOf: (error) => storageErrorOf(error, "") });
});
