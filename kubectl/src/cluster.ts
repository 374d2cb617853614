/**
 * Talks to a cluster by calling `kubectl`, so that contexts, logins and proxies work as they do for everything else.
 */
import { spawn } from "node:child_process";
import { open } from "node:fs/promises";
import { text } from "node:stream/consumers";

/** An error that the user can act on; printed without a stack trace. */
export class UserError extends Error {
  override name = "UserError";
}

/** Whether the user may not see a kind, or the cluster lacks it. */
export function isOutOfReach(error: unknown): boolean {
  return error instanceof UserError && /\(Forbidden\)|doesn't have a resource type/.test(error.message);
}

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface KubeObject {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly generation?: number;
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
  readonly #options: readonly string[];

  /** @param options - passed to every call, such as `--namespace=archives` */
  constructor(options: readonly string[]) {
    this.#options = options;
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
    const child = spawn("kubectl", [...this.#options, ...args]);
    // The exit code says why it has not read its input.
    child.stdin.on("error", () => undefined).end(input);
    const ended = new Promise<number | null>((resolve, reject) => {
      child.once("error", () => reject(new UserError("kubectl cannot be started: it is not on the PATH")));
      child.once("close", resolve);
    });
    const [code, out, errors] = await Promise.all([ended, text(child.stdout), text(child.stderr)]);
    return { code, out, errors };
  }

  /** Runs a command that is attached to the terminal. @returns its exit code */
  show(...args: readonly string[]): Promise<number> {
    return this.#show(args, "inherit");
  }

  /** As `show`, with a file as standard input. @param file - `-` is the input of this process */
  async showReading(file: string, ...args: readonly string[]): Promise<number> {
    if (file === "-") return this.show(...args);
    const opened = await open(file).catch((error: NodeJS.ErrnoException) => {
      throw new UserError(`${file} cannot be read: ${error.code}`);
    });
    try {
      return await this.#show(args, opened.fd);
    } finally {
      await opened.close();
    }
  }

  /** As `show`, with a text as standard input. */
  showSending(input: string, ...args: readonly string[]): Promise<number> {
    return this.#show(args, "pipe", input);
  }

  #show(args: readonly string[], input: "inherit" | "pipe" | number, sent = ""): Promise<number> {
    const child = spawn("kubectl", [...this.#options, ...args], { stdio: [input, "inherit", "inherit"] });
    child.stdin?.on("error", () => undefined).end(sent);
    return new Promise((resolve, reject) => {
      child.once("error", () => reject(new UserError("kubectl cannot be started: it is not on the PATH")));
      child.once("exit", (code) => resolve(code ?? 1));
    });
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

  /** Calls `work` with a local URL that is forwarded to a Service. */
  async forwarded(service: string, port: number, work: (url: string) => Promise<void>): Promise<void> {
    const args = [...this.#options, "port-forward", `service/${service}`, `:${port}`];
    const child = spawn("kubectl", args, { stdio: ["ignore", "pipe", "pipe"] });
    let errors = "";
    child.stderr.setEncoding("utf8").on("data", (chunk: string) => {
      errors += chunk;
    });
    try {
      const url = await new Promise<string>((resolve, reject) => {
        child.once("error", () => reject(new UserError("kubectl cannot be started: it is not on the PATH")));
        child.once("exit", () => reject(new UserError(errors.trim() || "the port cannot be forwarded")));
        child.stdout.setEncoding("utf8").on("data", (chunk: string) => {
          const [, address] = /Forwarding from (127\.0\.0\.1:\d+)/.exec(chunk) ?? [];
          if (address !== undefined) resolve(`http://${address}`);
        });
      });
      await work(url);
    } finally {
      child.kill();
    }
  }
}
