/** The operations of all features. Their names, inputs and results are the wire format of the control socket and of the client. */

import { PREVIEW_SUFFIX, STRICT_SUFFIX } from "../contract/operation-calls.ts";
import { type AnyOperation, type InputOf, type ResultOf, timeoutOf } from "../operations/operation.ts";
import { operationIn } from "../operations/preview.ts";
import type { FEATURES } from "./features.ts";
import { partsOf } from "./parts.ts";
import type { FoundOperation } from "./primary-services.ts";
import { givenTo, type NodeServices, type Services } from "./services.ts";

type Loaded<Loader> = Loader extends () => Promise<infer List> ? List : never;
type ListsOf<Feature> = Feature extends { readonly operations?: infer Lists } ? Loaded<Lists[keyof Lists]> : never;
type Merged<Lists> = (Lists extends unknown ? (list: Lists) => void : never) extends (list: infer All) => void
  ? { readonly [Name in keyof All]: All[Name] }
  : never;

const lists = await Promise.all(
  partsOf("operations").map(async ({ part, feature }) => ({ list: await part(), feature })),
);

export const OPERATIONS = Object.assign({}, ...lists.map(({ list }) => list)) as Merged<
  ListsOf<(typeof FEATURES)[number]>
>;

export type OperationName = keyof typeof OPERATIONS;
export type OperationInput<N extends OperationName> = InputOf<(typeof OPERATIONS)[N]>;
export type OperationResult<N extends OperationName> = ResultOf<(typeof OPERATIONS)[N]>;
export type Operations = {
  readonly [N in OperationName]: { readonly input: OperationInput<N>; readonly result: OperationResult<N> };
};
export type Call = <N extends OperationName>(name: N, input: OperationInput<N>) => Promise<OperationResult<N>>;

export function operationNamed(name: string): AnyOperation<Services> | undefined {
  return operationIn<Services>(OPERATIONS, name);
}

export const timeoutOfNamed = (name: string): number => timeoutOf(operationNamed(name.replace(STRICT_SUFFIX, "")));

/** The services of the feature that has an operation. @param name - of the operation, or of its preview */
export function needsOfOperation(name: string, node: NodeServices): never {
  const key = name.endsWith(PREVIEW_SUFFIX) ? name.slice(0, -PREVIEW_SUFFIX.length) : name;
  return givenTo(lists.find(({ list }) => Object.hasOwn(list, key))?.feature ?? { needs: [] }, node);
}

export function findOperation(name: string, node: NodeServices): FoundOperation | undefined {
  const operation = operationNamed(name) as FoundOperation["operation"] | undefined;
  return operation && { operation, needs: needsOfOperation(name, node) };
}
