/** Draws Mermaid diagrams in the browser. Without scripts, their source is shown. */
import { withBase } from "vitepress";

let loaded;
let drawnCount = 0;

/** The library has 3 MB, so only pages with a diagram load it. */
function loadMermaid() {
  loaded ??= new Promise((resolve, reject) => {
    const script = document.createElement("script");
    script.src = withBase("/mermaid.js");
    script.onload = () => resolve(globalThis.mermaid);
    script.onerror = () => {
      loaded = undefined;
      reject(new Error(`Cannot load ${script.src}`));
    };
    document.head.append(script);
  });
  return loaded;
}

export async function drawDiagrams(isDark) {
  for (const element of document.querySelectorAll("main .diagram")) {
    element.dataset.source ??= element.textContent;
    const mermaid = await loadMermaid();
    mermaid.initialize({ startOnLoad: false, theme: isDark ? "dark" : "neutral" });
    drawnCount += 1;
    element.innerHTML = (await mermaid.render(`diagram-${drawnCount}`, element.dataset.source)).svg;
  }
}
