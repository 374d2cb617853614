// Runs the buttons that copy a text. Where the clipboard is not available, the text is selected instead.
for (const button of Array.from(document.querySelectorAll("button"))) {
  const text = button.dataset["copy"] === undefined ? null : document.getElementById(button.dataset["copy"]);
  const label = button.firstChild;
  if (text === null || label === null) continue;
  const idle = label.textContent;
  button.hidden = false;
  button.addEventListener("click", () => {
    getSelection()?.selectAllChildren(text);
    if (!isSecureContext) return;
    navigator.clipboard.writeText(text.textContent ?? "").then(
      () => {
        label.textContent = button.dataset["done"] ?? idle;
      },
      () => undefined,
    );
  });
  button.addEventListener("blur", () => {
    label.textContent = idle;
  });
}
