/** Child processes of one program, with their environment, standard streams, signals and exit codes. */
import childProcess, { type SpawnOptions } from "node:child_process";
import { EventEmitter } from "node:events";
import { Readable, Writable } from "node:stream";
import { promisify } from "node:util";
import { currentThread, perSimulation, simulation } from "../core/simulation.ts";
import type { SimulatedProcess } from "../core/thread.ts";
import { type AnyFunction, notSimulated, refuse, replace, replaceValues, systemError } from "./replace.ts";

/** What `node PATH ARGUMENT...` does. */
export interface Program {
  readonly path: string;
  /** @returns the exit code */
  readonly run: (args: readonly string[]) => Promise<number>;
}

/** Node's exit code when the main module waits for something that cannot happen. */
const UNSETTLED = 13;

const running = perSimulation(() => new Map<number, ChildProcess>());

/** A one-way stream between two processes. */
function pipe(deliver: (task: () => void) => void): { readonly from: Writable; readonly to: Readable } {
  const to = new Readable({ read: () => {} });
  const send = (chunk: unknown, done: () => void): void => {
    deliver(() => to.push(chunk));
    done();
  };
  return {
    to,
    from: new Writable({ write: (chunk, _, done) => send(chunk, done), final: (done) => send(null, done) }),
  };
}

class ChildProcess extends EventEmitter {
  readonly pid: number;
  readonly stdin: Writable;
  readonly stdout: Readable;
  readonly stderr: Readable;
  exitCode: number | null = null;
  signalCode: string | null = null;
  readonly #process: SimulatedProcess;
  readonly #toParent = simulation().loop.channel("message", currentThread());
  readonly #disown = simulation().testThread.own(() => this.#process.mainThread.end());

  constructor({ run }: Program, args: readonly string[], env: NodeJS.ProcessEnv) {
    super();
    const dataDir = args.find((_, at) => args[at - 1] === "--data");
    const machine = dataDir === undefined ? currentThread().process.machine : simulation().machineOf(dataDir);
    this.#process = simulation().newProcess(machine, { ...env });
    const { mainThread, pid } = this.#process;
    const input = pipe(simulation().loop.channel("message", mainThread));
    const [output, errors] = [pipe(this.#toParent), pipe(this.#toParent)];
    this.#process.stdio = { stdin: input.to, stdout: output.from, stderr: errors.from };
    this.pid = pid;
    this.stdin = input.from;
    this.stdout = output.to;
    this.stderr = errors.to;
    running().set(pid, this);
    let exitCode = UNSETTLED;
    mainThread.onIdle = () => this.#exit(exitCode, null);
    const main = async (): Promise<void> => {
      exitCode = await run(args);
    };
    simulation().loop.soon("process", mainThread, () => void main());
  }

  kill(signal: string | 0 = "SIGTERM"): boolean {
    const { mainThread, events, missed = [] } = this.#process;
    if (mainThread.hasEnded) return false;
    if (signal === "SIGKILL") this.#exit(null, signal);
    else if (signal === "SIGSTOP") this.#process.missed = missed;
    else if (signal === "SIGCONT") {
      this.#process.missed = undefined;
      for (const schedule of missed) schedule();
    } else if (signal !== 0) {
      simulation().loop.soon("message", mainThread, () => events.emit(signal, signal) || this.#exit(null, signal));
    }
    return true;
  }

  #exit(code: number | null, signal: string | null): void {
    this.#process.mainThread.end();
    this.#process.events.removeAllListeners();
    this.#disown();
    running().delete(this.pid);
    this.#toParent(() => {
      this.exitCode = code;
      this.signalCode = signal;
      for (const stream of [this.stdout, this.stderr]) stream.push(null);
      this.emit("exit", code, signal);
    });
    this.#toParent(() => this.emit("close", code, signal));
  }
}

type Completion = (error: Error | null, stdout: string, stderr: string) => void;

function collectOutput(child: ChildProcess, done: Completion): void {
  const [stdout, stderr]: [Buffer[], Buffer[]] = [[], []];
  child.stdout.on("data", (chunk: Buffer) => stdout.push(chunk));
  child.stderr.on("data", (chunk: Buffer) => stderr.push(chunk));
  child.on("close", (code: number | null, signal: string | null) => {
    const output = { stdout: String(Buffer.concat(stdout)), stderr: String(Buffer.concat(stderr)) };
    const error = Object.assign(new Error(`Command failed: ${output.stderr}`), { code, signal, ...output });
    done(code === 0 ? null : error, output.stdout, output.stderr);
  });
}

export function simulateProcesses(program: Program): void {
  const spawn = (command: string, [path, ...args]: readonly string[], options: SpawnOptions = {}): ChildProcess => {
    const { env = process.env, timeout } = options;
    if (command !== process.execPath || path !== program.path) throw notSimulated(`the program ${command} ${path}`);
    if (env["NODE_OPTIONS"] !== process.env["NODE_OPTIONS"]) throw notSimulated("NODE_OPTIONS");
    const child = new ChildProcess(program, args, env);
    if (timeout !== undefined) setTimeout(() => child.kill(), timeout);
    return child;
  };
  const execFile = (
    command: string,
    args: readonly string[],
    options: SpawnOptions,
    done: Completion,
  ): ChildProcess => {
    const child = spawn(command, args, options);
    collectOutput(child, done);
    return child;
  };
  const promised = (command: string, args: readonly string[], options: SpawnOptions): Promise<object> =>
    new Promise((resolve, reject) => {
      execFile(command, args, options, (error, stdout, stderr) =>
        error ? reject(error) : resolve({ stdout, stderr }),
      );
    });
  replace(childProcess, { spawn, execFile: Object.assign(execFile, { [promisify.custom]: promised }) });
  // A synchronous child, such as a test's check for a tool, takes no virtual time.
  refuse(childProcess, ["exec", "fork"]);
  simulateOwnProcess();
}

function simulateOwnProcess(): void {
  replaceValues(process, {
    env: () => currentThread().env,
    pid: () => currentThread().process.pid,
    stdin: () => currentThread().process.stdio?.stdin,
    stdout: () => currentThread().process.stdio?.stdout,
    stderr: () => currentThread().process.stdio?.stderr,
  });
  replace(process, {
    kill: (pid: number, signal?: string) => {
      if (running().get(pid)?.kill(signal) !== true) throw systemError("kill", "ESRCH");
      return true;
    },
  });
  for (const name of ["on", "once", "off", "removeListener"]) {
    const method = Reflect.get(EventEmitter.prototype, name) as AnyFunction;
    const route = (...args: unknown[]): unknown => {
      const { stdio, events } = currentThread().process;
      return method.apply(stdio === undefined ? process : events, args);
    };
    replace(process, { [name]: route });
  }
}
