/** Replaces members of Node's modules for the times in which a simulation runs. Modules may keep references to them. */
import { promisify } from "node:util";
import { isSimulated, simulation } from "../core/simulation.ts";

export type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;
type Replacement = ((...args: never[]) => unknown) | (new (...args: never[]) => object);

/** For functions, methods and classes. */
export function replace(owner: object, replacements: Readonly<Record<string, Replacement>>): void {
  for (const [name, simulated] of Object.entries(replacements)) {
    const real = Reflect.get(owner, name) as AnyFunction;
    function either(this: unknown, ...args: unknown[]): unknown {
      const chosen = (isSimulated() ? simulated : real) as AnyFunction;
      return new.target === undefined ? chosen.apply(this, args) : Reflect.construct(chosen, args);
    }
    Object.assign(either, real, { prototype: real.prototype as unknown });
    if (promisify.custom in simulated) Reflect.set(either, promisify.custom, simulated[promisify.custom]);
    Object.defineProperty(owner, name, { value: either, writable: true, configurable: true });
  }
}

/** For other properties. A getter returns `undefined` where the real value applies. */
export function replaceValues(owner: object, getters: Readonly<Record<string, () => unknown>>): void {
  for (const [name, simulated] of Object.entries(getters)) {
    let real: unknown = Reflect.get(owner, name);
    Object.defineProperty(owner, name, {
      configurable: true,
      get: () => (isSimulated() ? (simulated() ?? real) : real),
      set: (value: unknown) => {
        real = value;
      },
    });
  }
}

/** What is not simulated must fail, instead of reaching the machine. */
export function refuse(owner: object, names: readonly string[]): void {
  for (const name of names) {
    replace(owner, {
      [name]: () => {
        throw notSimulated(name);
      },
    });
  }
}

export function notSimulated(what: string): Error {
  const error = new Error(`${what} is not simulated: move the test to a file whose name does not end in .sim.test.ts`);
  simulation().refusals.push(error);
  return error;
}

export const systemError = (syscall: string, code: string, subject = ""): Error =>
  Object.assign(new Error(`${syscall} ${code} ${subject}`.trim()), { syscall, code });
