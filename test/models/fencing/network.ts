/** Processes that can be killed and frozen, and the calls between them, for the model of fencing. */
import type { Clock } from "@archivestream/kube-runtime/client/clock.ts";
import { AdminError } from "../../../operator/src/documents/delivery/errors.ts";

const TIMEOUT_MS = 5_000;

export class Process implements Clock {
  readonly host: string;
  readonly #rate: number;
  isAlive = true;
  /** It opens its data, and refuses connections until then. */
  isOpening = false;
  /** It was told to stop. */
  isStopping = false;
  frozenUntilMs = 0;

  /** @param rate - of its monotonic clock */
  constructor(host: string, rate = 1) {
    this.host = host;
    this.#rate = rate;
  }

  get isRunning(): boolean {
    return this.isAlive && this.frozenUntilMs <= Date.now();
  }

  get isListening(): boolean {
    return this.isAlive && !this.isOpening;
  }

  readonly now = (): number => Date.now();
  readonly monotonicMs = (): number => performance.now() * this.#rate;

  readonly after = (delayMs: number, callback: () => void): (() => void) => {
    const fire = (): void => {
      if (this.isRunning) callback();
      else if (this.isAlive) timer = setTimeout(fire, this.frozenUntilMs - Date.now());
    };
    let timer = setTimeout(fire, delayMs);
    return () => clearTimeout(timer);
  };

  every(periodMs: number, callback: () => void): void {
    this.after(periodMs, () => {
      callback();
      this.every(periodMs, callback);
    });
  }
}

export class Network {
  /** Hosts without power. */
  readonly off = new Set<string>();
  /** Each says whether it separates two hosts. */
  readonly cuts = new Set<(one: string, other: string) => boolean>();
  /** The longest delay of messages to and from a host. */
  readonly delaysMs = new Map<string, number>();
  readonly #random: () => number;

  constructor(random: () => number) {
    this.#random = random;
  }

  connects(one: string, other: string): boolean {
    return !this.off.has(one) && !this.off.has(other) && ![...this.cuts].some((cut) => cut(one, other));
  }

  /** A request still takes effect when it arrives after its caller has given up. */
  call<T>(from: Process, to: Process, handle: () => T | AdminError): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const pod = to.host;
    const cancel = from.after(TIMEOUT_MS, () => reject(new AdminError("TIMEOUT", { pod, afterMs: TIMEOUT_MS })));
    const respond = (result: T | AdminError): void =>
      this.#send(to, from, () => {
        cancel();
        if (result instanceof AdminError) reject(result);
        else resolve(result as T);
      });
    if (to.isListening) this.#send(from, to, () => respond(handle()));
    else respond(new AdminError("UNREACHABLE", { pod, reason: "ECONNREFUSED" }));
    return promise;
  }

  #send(from: Process, to: Process, arrive: () => void): void {
    const longestMs = this.delaysMs.get(from.host) ?? this.delaysMs.get(to.host) ?? 20;
    if (this.connects(from.host, to.host)) to.after(longestMs * this.#random() ** 2, arrive);
  }
}
