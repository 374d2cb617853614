/** Validators that are compiled at first use. Compiling one takes milliseconds, and most nodes need only a few of them. */
import type { Static, TSchema } from "typebox";
import { Compile, type Validator } from "typebox/compile";

export function lazyValidator<S extends TSchema>(schema: S): (value: unknown) => value is Static<S> {
  let compiled: Validator | undefined;
  return (value): value is Static<S> => {
    compiled ??= Compile(schema as TSchema);
    return compiled.Check(value);
  };
}
