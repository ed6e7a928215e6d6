// The dashboard's buttons that change the cluster. A refusal appears beside the button's group, above the page, so that it
// neither moves nor hides them. There is no message for success: the page shows the effect that the harness reports.
import { h } from "dom";

const bubble = h("p", { class: "refusal bad", popover: "auto", role: "alert" });
document.querySelector("main")?.append(bubble);

/**
 * @param {string} label
 * @param {() => Promise<unknown>} request rejects with the refusal
 */
export function actionButton(label, request) {
  const button = h("button", { type: "button", onclick: press }, label);
  async function press() {
    bubble.hidePopover();
    try {
      await request();
    } catch (error) {
      bubble.textContent = `✗ ${/** @type {Error} */ (error).message}`;
      document.querySelector(".refused")?.classList.remove("refused");
      button.parentElement?.querySelector("button:last-of-type")?.classList.add("refused");
      bubble.showPopover();
    }
  }
  return button;
}
