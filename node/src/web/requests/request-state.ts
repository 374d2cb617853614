/**
 * Attaches a value to a request or a response. A `WeakMap` would do the same, but minor garbage collections keep all
 * its values. One that refers to the request would keep it and its buffers until the next full collection.
 */

export interface RequestState<Owner extends object, Value> {
  get(owner: Owner): Value | undefined;
  set(owner: Owner, value: Value): void;
}

export function requestState<Owner extends object, Value>(): RequestState<Owner, Value> {
  const key = Symbol("request state");
  const slotsOf = (owner: Owner) => owner as Record<symbol, Value | undefined>;
  return {
    get: (owner) => slotsOf(owner)[key],
    set: (owner, value) => {
      slotsOf(owner)[key] = value;
    },
  };
}
