/** Declares commands that call the operations of an archive, in a data folder or on a server. */

import { resolve } from "node:path";
import type { CallOptions, Client } from "../client/client.ts";
import type { RemovedCopies } from "../client/effects.ts";
import type { Call, OperationInput, OperationName, OperationResult, Operations } from "../features/operations.ts";
import { commandVariables } from "../platform/config/env.ts";
import { badUsage } from "../platform/config/errors.ts";
import { callStrictly } from "../start/control/control-client.ts";
import { withCollectionAdvice } from "./collection-advice.ts";
import { type Io, warn } from "./command-io.ts";
import { askingFirst, namingRemoved, YES } from "./copy-removal.ts";
import { commandOn } from "./data-folder.ts";
import {
  type Command,
  type Declared,
  type Input,
  JSON_OUTPUT,
  type NoOptions,
  type Options,
  optionsOf,
  type TARGET_OPTIONS,
} from "./declaration.ts";
import { DRY_RUN, dryRun } from "./dry-run.ts";
import { namingLacking, warnOfLacking } from "./lacking-replicas.ts";
import type { Server } from "./server-client.ts";
import { type Columns, tableOf } from "./table.ts";

export type Target = { readonly dataDir: string } | Server;

export interface ArchiveIo extends Io {
  /** Runs an operation. In a folder without a running node, it opens the archive itself. */
  readonly call: Call;
  /** The same, but `undefined` in a folder without a running node. */
  readonly callIfRunning: <N extends OperationName>(
    name: N,
    input: OperationInput<N>,
  ) => Promise<{ readonly result: OperationResult<N> } | undefined>;
  /** @throws {StartError} `BAD_USAGE` if the user has named no archive */
  readonly target: () => Target;
}

type TargetInput = Input<{ options: typeof TARGET_OPTIONS }>;

/** Adds `--json` and the options that name the archive. They are not in the input of `run`. */
export function archiveCommand<const Operands extends readonly string[] = [], const Own extends Options = NoOptions>(
  declared: Declared<Operands, Own, ArchiveIo> & {
    /** Adds `--dry-run`. The command makes one change, by an operation that has a preview. */
    readonly hasPreview?: true;
    /** With `hasPreview`: its operation may delete stored files. Adds `--yes`, without which it asks in a terminal. */
    readonly removesCopies?: boolean;
  },
): Command {
  return {
    ...declared,
    options: {
      ...declared.options,
      ...(declared.removesCopies && YES),
      ...(declared.hasPreview && DRY_RUN),
      ...JSON_OUTPUT,
    },
    hasTarget: true,
    run: (
      all: TargetInput & { readonly json: boolean; readonly dryRun?: boolean; readonly yes?: boolean },
      io,
      named,
    ) => {
      const { data, server, tokenFile, caFile, allowHttp, json: _json, ...input } = all;
      const target = () => named ?? targetOf({ data, server, tokenFile, caFile, allowHttp });
      let removed: RemovedCopies | undefined;
      const lacking = new Set<string>();
      const calls = callsTo(target, {
        onRemovedCopies: (copies) => {
          removed = copies;
        },
        onLackingReplicas: (replicas) => {
          for (const replica of replicas) lacking.add(replica);
        },
      });
      const output = namingRemoved(namingLacking(io, lacking), () => removed);
      const run = async (given: object, used = calls) => {
        try {
          return await declared.run(given as never, { ...output, ...used, target });
        } finally {
          warnOfLacking(lacking);
        }
      };
      const advise = (error: unknown): never => {
        throw withCollectionAdvice(error, omitsCollection(declared, input));
      };
      if (declared.hasPreview !== true) return run(input).catch(advise);
      const { dryRun: isDryRun, yes, ...rest } = input;
      const asks = declared.removesCopies === true && yes !== true && process.stdin.isTTY;
      const confirmed = asks ? { ...calls, call: askingFirst(calls.call, calls.callIfRunning) } : calls;
      if (isDryRun !== true) return run(rest, confirmed).catch(advise);
      const runWith = (call: Call) =>
        run(rest, { call, callIfRunning: async (name, given) => ({ result: await call(name, given) }) });
      return dryRun(runWith, calls.callIfRunning, io).catch(advise);
    },
  };
}

function omitsCollection(declared: { readonly options?: Options }, input: object): boolean {
  const { collection = [] } = input as { readonly collection?: string | readonly string[] };
  return collection.length === 0 && optionsOf(declared).some(({ term }) => term.startsWith("--collection "));
}

type RowOf<N extends OperationName> = OperationResult<N> extends readonly (infer Row)[] ? Row : never;
type Run<N extends OperationName> = (input: OperationInput<N>, io: ArchiveIo) => Promise<number>;

/** The `run` of a command whose operands and options are the input of an operation. It prints the result. */
export function showing<N extends OperationName>(name: N, textOf: (result: OperationResult<N>) => string): Run<N> {
  return async (input, { call, show }) => {
    const result = await call(name, input);
    return show(result, textOf(result));
  };
}

/** The same for a list, which it prints as a table. */
export function listing<N extends OperationName>(name: N, columns: Columns<RowOf<N>>): Run<N> {
  return showing(name, (rows) => tableOf(rows as readonly never[], columns as never));
}

/** The same for a change, which it confirms. The result `false` means that there was nothing to change. */
export function changing<N extends OperationName>(name: N, messageOf: (input: OperationInput<N>) => string): Run<N> {
  return async (input, { call, say }) => {
    const result: unknown = await call(name, input);
    if (result === false) warn("archive-node: nothing was changed, because this was already the case");
    return say(messageOf(input));
  };
}

/** For `catch`, after a lookup without which a command can still do what the token may. */
export function unlessRoleTooLow(error: unknown): undefined {
  if ((error as { readonly code?: unknown }).code !== "role-too-low") throw error;
}

/** Reads a report that another operation has opened. */
export async function* partsOf(
  { call, signal }: ArchiveIo,
  name: "campaign-seeds-read" | "copies-report-read" | "export-read" | "wacz-read",
  id: string,
) {
  for (;;) {
    signal.throwIfAborted();
    const part = await call(name, { id });
    if (part === null) return;
    yield part;
  }
}

/** An option replaces both variables. */
function targetOf({ data, server, ...access }: TargetInput): Target {
  const isExplicit = (data ?? server) !== undefined;
  const named = isExplicit ? { data, server } : commandVariables();
  if (named.server === undefined) {
    if (named.data !== undefined) return { dataDir: resolve(named.data) };
    throw badUsage("--data DIR is missing; or give --server URL, or set ARCHIVE_DATA or ARCHIVE_SERVER");
  }
  if (named.data === undefined) return { url: named.server, ...access };
  const both = isExplicit ? "" : "ARCHIVE_DATA and ARCHIVE_SERVER are both set: ";
  throw badUsage(`${both}give either --data or --server`);
}

function callsTo(target: () => Target, options: CallOptions): Pick<ArchiveIo, "call" | "callIfRunning"> {
  let client: Promise<Client<Operations>> | undefined;
  const call: Call = async <N extends OperationName>(
    name: N,
    input: OperationInput<N>,
  ): Promise<OperationResult<N>> => {
    const named = target();
    if ("dataDir" in named) return commandOn(named.dataDir, name, input, options);
    client ??= import("./server-client.ts").then(({ clientFor }) => clientFor(named));
    return (await client).call(name, input, options) as Promise<OperationResult<N>>;
  };
  return {
    call,
    callIfRunning: async (name, input) => {
      const named = target();
      if (!("dataDir" in named)) return { result: await call(name, input) };
      const response = await callStrictly(named.dataDir, name, input);
      if (response?.lackingReplicas !== undefined) options.onLackingReplicas?.(response.lackingReplicas);
      return response;
    },
  };
}
