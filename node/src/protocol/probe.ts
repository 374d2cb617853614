/** `POST /probe`, feature `probe`: a node asks another one whether it reaches a third. */
import Type from "typebox";
import { NodeIdSchema } from "../contract/documents/documents.ts";

export const PROBE = {
  feature: "probe",
  path: "/probe",
  responseBytes: 1024,
  /** Number of nodes asked to probe an unresponsive peer. */
  helpers: 3,
} as const;

export const ProbeRequestSchema = Type.Object({ node_id: NodeIdSchema });

export const ProbeResponseSchema = Type.Object({
  node_id: NodeIdSchema,
  /** Whether the third node responded to the probe. */
  reached: Type.Boolean(),
});
