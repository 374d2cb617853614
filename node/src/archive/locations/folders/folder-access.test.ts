import { getEnvironmentData, MessageChannel, setEnvironmentData } from "node:worker_threads";
import { expect, test } from "vitest";
import { relayFolderCalls } from "./folder-access.ts";

const RELAY = "archive-node/folder-relay";

test("a worker has one relay, also after another copy of the module has announced its own", () => {
  relayFolderCalls();
  setEnvironmentData(RELAY, "another copy");
  relayFolderCalls();
  const { port1: port } = new MessageChannel();
  process.emit("workerMessage", { relayId: getEnvironmentData(RELAY), port }, 1);
  expect(port.listenerCount("message")).toBe(1);
  port.close();
});
