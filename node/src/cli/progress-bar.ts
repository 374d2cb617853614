/** A one-line progress bar for terminals; silent elsewhere. */
import { type CommandOutput, redrawLine } from "./command-io.ts";

const WIDTH = 30;

export interface ProgressBar {
  /** Draws at most once per percent. */
  update(bytes: number): void;
  /** Removes the bar from the screen. */
  clear(): void;
}

export function progressBar(output: CommandOutput, label: string, totalBytes: number): ProgressBar {
  let shown = -1;
  return {
    update(bytes) {
      const percent = totalBytes === 0 ? 100 : Math.floor((Math.min(bytes, totalBytes) / totalBytes) * 100);
      if (percent === shown) return;
      shown = percent;
      const filled = Math.round((percent / 100) * WIDTH);
      redrawLine(output, `[${"#".repeat(filled)}${"-".repeat(WIDTH - filled)}] ${percent} % ${label}`);
    },
    clear() {
      if (shown !== -1) redrawLine(output, "");
    },
  };
}
