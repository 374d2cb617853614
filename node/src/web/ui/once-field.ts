/** Marks a form whose response shows a new secret, so that reloading that response creates no second one. */
import { randomUUID } from "node:crypto";
import { hiddenField } from "./form-controls.ts";
import type { Html } from "./html.ts";

export const onceField = (): Html => hiddenField("once", `${Date.now()} ${randomUUID()}`);
