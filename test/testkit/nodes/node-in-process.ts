/**
 * A whole node in the test's process: the serve loop of `archive-node serve`, with its threads and listeners. Such nodes
 * share the environment, the `outgoing` settings and the metrics of the process, and cannot respond while the test blocks.
 */
import type { ServeOptions } from "../../../node/src/platform/config/config.ts";
import { isSimulated } from "../simulation/core/simulation.ts";
import { startArchiveNode } from "./archive-node-process.ts";
import { watchLog } from "./malformed-requests.ts";
import { nodeProgram } from "./node-program.ts";
import { prepareNode, type TestNode, type TestNodeOptions } from "./test-node.ts";
import { checkDeclared } from "./undeclared-files.ts";

/** Starts a node and waits until it is ready. @throws {Error} with the cause and the log if it does not start */
export async function startTestNode(options: TestNodeOptions = {}, memberName?: string): Promise<TestNode> {
  if (isSimulated()) return startSimulatedNode(options, memberName);
  const { parseArguments, serveUntilStopped } = await nodeProgram();
  const { args, temporary, describe } = await prepareNode(options);
  const stopping = new AbortController();
  const ready = Promise.withResolvers<string>();
  let log = "";
  const watch = watchLog();
  const write = (line: string): void => {
    log += line;
    watch(line);
  };
  const serve = async (): Promise<number> => {
    try {
      const input = parseArguments(args).input as ServeOptions;
      await serveUntilStopped(input, { stop: stopping.signal, ready: ready.resolve, log: { write }, memberName });
      // Tests put files of their own into the folders that they provide.
      if (temporary !== undefined) await checkDeclared(temporary.path);
      return 0;
    } catch (error) {
      throw new Error(`archive-node failed: ${String(error)}\n${log}`, { cause: error });
    } finally {
      await temporary?.remove();
    }
  };
  const ended = serve();
  // A failure after the start is reported by `stop`.
  ended.catch(ready.reject);
  const stop = (): Promise<number> => {
    stopping.abort();
    return ended;
  };
  const described = await describe(await ready.promise);
  return { ...described, log: () => log, stop, [Symbol.asyncDispose]: async () => void (await stop()) };
}

/** A simulated process costs no more, and has a clock of its own. */
async function startSimulatedNode(options: TestNodeOptions, memberName: string | undefined): Promise<TestNode> {
  const node = await startArchiveNode({ ...options, env: memberName ? { ARCHIVE_MEMBER: memberName } : {} });
  const stopAndCheck = async (): Promise<number> => {
    if (options.dataDir === undefined) await checkDeclared(node.dataDir);
    const code = await node.stop();
    if (code !== 0) throw new Error(`archive-node ended with ${code}:\n${node.log()}`);
    return code;
  };
  let stopped: Promise<number> | undefined;
  const stop = (): Promise<number> => (stopped ??= stopAndCheck());
  return { ...node, stop, [Symbol.asyncDispose]: async () => void (await stop()) };
}
