import { once } from "node:events";
import { request } from "node:http";
import { expect, onTestFinished, test, vi } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { CommandResponse } from "../../contract/member-api.ts";
import { createLogger } from "../../platform/observability/logging.ts";
import { ControlServer } from "./control-server.ts";
import { socketFile } from "./socket-path.ts";

test("a long command shows that it is still running", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  await using folder = await tempDir("control");
  const result = Promise.withResolvers<CommandResponse>();
  const handle = () => {
    vi.advanceTimersByTime(10_000);
    return result.promise;
  };
  const server = new ControlServer(folder.path, handle, createLogger("error", "test"));
  await server.start();
  onTestFinished(() => server.stop());
  const call = request({ socketPath: socketFile(folder.path), path: "/verify", method: "POST" }).end("{}");
  expect(await once(call, "information")).toMatchObject([{ statusCode: 102 }]);
  result.resolve({ status: 200, body: { result: null } });
  expect(await once(call, "response")).toMatchObject([{ statusCode: 200 }]);
});
