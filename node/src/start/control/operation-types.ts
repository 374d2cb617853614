/** The names, inputs and results of operations, for those who call them without loading them. */
import type { OperationInput, OperationName, OperationResult } from "../../features/operations.ts";

export type Name = OperationName;
export type Params<N extends Name> = OperationInput<N>;
export type Result<N extends Name> = OperationResult<N>;
export type Operations = { readonly [N in Name]: { readonly input: Params<N>; readonly result: Result<N> } };
export type Call = <N extends Name>(name: N, input: Params<N>) => Promise<Result<N>>;
