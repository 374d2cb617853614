/**
 * How a primary tells the operator that it was told to stop. A pod cannot call the operator, so the operator keeps a request
 * open, and the pod responds when the signal arrives. Kubernetes does not show this moment: when a machine shuts down, or a
 * liveness probe fails, the kubelet stops the process without deleting its pod.
 */
import Type, { type Static } from "typebox";

/** A pod that is not told to stop responds after this time, and the operator asks again. */
export const STOP_QUESTION_MS = 30_000;

export const StopQuestionSchema = Type.Object({
  /** The pod is being deleted, so its process has the whole termination grace period. */
  isPodDeleted: Type.Boolean(),
});
export type StopQuestion = Static<typeof StopQuestionSchema>;

export const StopResponseSchema = Type.Object({ isStopping: Type.Boolean() });
export type StopResponse = Static<typeof StopResponseSchema>;
