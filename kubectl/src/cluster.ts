/**
 * Talks to a cluster by calling `kubectl`, so that contexts, logins and proxies work as they do for everything else.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { addAbortListener } from "node:events";
import { text } from "node:stream/consumers";

export const NO_KUBECTL = "kubectl cannot be started: it is not on the PATH";

/** An error that the user can act on; printed without a stack trace. */
export class UserError extends Error {
  override name = "UserError";
  /** For `--json`, like `field`. */
  readonly code: string = "FAILED";
  readonly field: unknown;
  readonly exitCode: number = 1;
  /** Precedes the message, except in JSON. */
  readonly prefix: string = "";

  constructor(message: string, facts: Partial<Pick<UserError, "code" | "field" | "exitCode" | "prefix">> = {}) {
    super(message);
    Object.assign(this, facts);
  }
}

/** Why a kind cannot be read. kubectl has no codes, so this reads its message. */
export function outOfReachReason(error: unknown): "Forbidden" | "NotInstalled" | undefined {
  if (!(error instanceof UserError)) return undefined;
  if (error.message.includes("(Forbidden)")) return "Forbidden";
  return error.message.includes("doesn't have a resource type") ? "NotInstalled" : undefined;
}

/** Whether the user may not see a kind, or the cluster lacks it. */
export function isOutOfReach(error: unknown): boolean {
  return outOfReachReason(error) !== undefined;
}

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string;
}

export interface KubeObject {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly generation?: number;
    readonly creationTimestamp?: string;
    readonly deletionTimestamp?: string;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly labels?: Readonly<Record<string, string>>;
  };
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly status?: Readonly<Record<string, unknown>> & { readonly conditions?: readonly Condition[] };
  readonly data?: Readonly<Record<string, string>>;
}

interface Outcome {
  readonly code: number | null;
  readonly out: string;
  readonly errors: string;
}

export class Cluster {
  /** Passed to every call, such as `--namespace=archives`. */
  readonly options: readonly string[];
  /** The user's token for its archives. */
  readonly tokenFile: string | undefined;
  readonly #signal: AbortSignal | undefined;

  /** @param signal - ends the calls whose output is returned, which then throw */
  constructor(options: readonly string[], tokenFile?: string, signal?: AbortSignal) {
    this.options = options;
    this.tokenFile = tokenFile;
    this.#signal = signal;
  }

  /** Returns the output of a command. @throws {UserError} with kubectl's error message */
  run(...args: readonly string[]): Promise<string> {
    return this.#output(args);
  }

  /** The object goes to standard input, because it may be secret. @returns it as it was stored */
  async create(object: object): Promise<KubeObject> {
    const args = ["create", "--filename=-", "--output=json"];
    return JSON.parse(await this.#output(args, JSON.stringify(object))) as KubeObject;
  }

  async #output(args: readonly string[], input?: string): Promise<string> {
    const { code, out, errors } = await this.#outcome(args, input);
    if (code !== 0) throw new UserError(errors.trim() || `kubectl exited with code ${code}`);
    return out;
  }

  /** Runs a command, and returns its exit code and both outputs. */
  outcome(...args: readonly string[]): Promise<Outcome> {
    return this.#outcome(args);
  }

  async #outcome(args: readonly string[], input = ""): Promise<Outcome> {
    const child = spawn("kubectl", [...this.options, ...args]);
    // A login program that kubectl has started can outlive it, and keep these streams open.
    if (this.#signal !== undefined)
      addAbortListener(this.#signal, () => {
        child.kill("SIGKILL");
        child.stdout.destroy();
        child.stderr.destroy();
      });
    // The exit code says why it has not read its input.
    child.stdin.on("error", () => undefined).end(input);
    const [code, out, errors] = await Promise.all([exitCodeOf(child), text(child.stdout), text(child.stderr)]);
    return { code, out, errors };
  }

  /**
   * Runs a command that prints to the terminal.
   *
   * @param input - default: the standard input of this process
   * @param isCaptured - it returns the output instead
   */
  async attached(args: readonly string[], input?: string | Buffer, isCaptured = false): Promise<Outcome> {
    const child = spawn("kubectl", [...this.options, ...args], {
      stdio: [input === undefined ? "inherit" : "pipe", isCaptured ? "pipe" : "inherit", "pipe"],
    });
    child.stdin?.on("error", () => undefined).end(input);
    let errors = "";
    child.stderr?.setEncoding("utf8").on("data", (chunk: string) => {
      // It would follow the JSON of an error.
      const own = chunk.replace(/^command terminated with exit code \d+\n/m, "");
      if (isCaptured) errors += own;
      else process.stderr.write(own);
    });
    const [code, out] = await Promise.all([exitCodeOf(child), child.stdout === null ? "" : text(child.stdout)]);
    return { code, out, errors };
  }

  /** @param kinds - as kubectl names them @param options - such as `--selector=…` or `--all-namespaces` */
  async list(kinds: string, ...options: readonly string[]): Promise<readonly KubeObject[]> {
    const found = JSON.parse(await this.run("get", kinds, ...options, "--output=json")) as {
      readonly items: readonly KubeObject[];
    };
    return found.items;
  }

  async get(kind: string, name: string): Promise<KubeObject> {
    return JSON.parse(await this.run("get", kind, name, "--output=json")) as KubeObject;
  }

  async find(kind: string, name: string): Promise<KubeObject | undefined> {
    const text = await this.run("get", kind, name, "--ignore-not-found", "--output=json");
    return text.trim() === "" ? undefined : (JSON.parse(text) as KubeObject);
  }
}

function exitCodeOf(child: ChildProcess): Promise<number | null> {
  return new Promise((resolve, reject) => {
    child.once("error", () => reject(new UserError(NO_KUBECTL)));
    child.once("close", resolve);
  });
}
