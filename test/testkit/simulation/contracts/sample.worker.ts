/** Locks the database that it is given, and counts its messages. */
import { DatabaseSync } from "node:sqlite";
import { perThread, threadMain } from "../../../../node/src/platform/threads/this-thread.ts";

const received = perThread((): string[] => []);

export const main = await threadMain(async (file: string, port) => {
  const database = new DatabaseSync(file);
  database.exec("BEGIN EXCLUSIVE");
  process.env["ARCHIVE_TEST_SAMPLE"] = "set";
  setInterval(() => {}, 5).unref();
  port.on("message", (message: string) => {
    if (message === "throw") throw new RangeError("thrown");
    if (message !== "close") return port.postMessage(received().push(message));
    port.close();
    setTimeout(() => database.exec("PRAGMA user_version = 7; COMMIT"), 20);
  });
});
