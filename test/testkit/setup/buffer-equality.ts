/** Makes `toEqual` compare equal buffers natively. By itself it takes more than a second for each megabyte. */
import { expect } from "vitest";

expect.addEqualityTesters([(a, b) => (Buffer.isBuffer(a) && Buffer.isBuffer(b) ? a.equals(b) : undefined)]);
